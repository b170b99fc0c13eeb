/** FileStreamSource: sends each line of a file as a string, with Java's offsets. */
import { basename, dirname } from 'node:path';
import { KtsError } from '../../../base/kts-error.ts';
import { causeText } from '../../../base/logger.ts';
import { isTopicName } from '../../../client/topic-name.ts';
import { waitAtMost } from '../../../client/wait-at-most.ts';
import { nodeFollowedFiles } from '../../../runtime/files/followed-files.ts';
import { compressionOf } from '../../../sources/tail/rotated-names.ts';
import type { SourcePosition, SourceRecord } from '../../data/record.ts';
import { REQUIRED } from '../../data/schema-builders.ts';
import { atLeast, getNumber, getString } from '../../plugin/config.ts';
import type { Properties, SourceConnector, SourceContext, SourceTask } from '../../plugin/plugin.ts';
import { FollowedLines } from './followed-lines.ts';

/** The interval for file systems that report no changes. */
const POLL_MS = 250;

function positionOf(offset: SourcePosition | null): number {
  if (offset === null) return 0;
  const { position } = offset;
  if (typeof position === 'bigint' && position >= 0n && position <= Number.MAX_SAFE_INTEGER) return Number(position);
  throw new KtsError("the offset must be null, or have the field 'position' with an integer that is not negative");
}

function checkFile(path: string): string | undefined {
  if (path === '') return 'kts does not read standard input here; name a file, or use kts console-producer';
  return compressionOf(path) === undefined ? undefined : 'the file is compressed; send it with kts tail-source';
}

async function start(config: Properties, { runtime, logger, signal, offset }: SourceContext): Promise<SourceTask> {
  const [path, topic, maxLines] = [
    getString(config, 'file'),
    getString(config, 'topic'),
    getNumber(config, 'batch.size'),
  ];
  const sourcePartition = { filename: path };
  const file = new FollowedLines(nodeFollowedFiles, path, positionOf(await offset(sourcePartition)), (line) =>
    logger.warn(line),
  );
  let change = Promise.withResolvers<void>();
  let hasWarned = false;
  const unwatch = nodeFollowedFiles.watch(dirname(path), (name) => name === basename(path) && change.resolve());
  signal.addEventListener('abort', () => change.resolve());

  const checkMissing = () => {
    const stat = runtime.files.statSync(path);
    if (stat?.isDirectory || stat?.isSpecial)
      throw new KtsError(`${path} is not a regular file`, { hint: "check the key 'file'" });
    if (!hasWarned) logger.warn(`${path} does not exist; waiting for it`);
    hasWarned = true;
  };
  return {
    async poll() {
      change = Promise.withResolvers();
      const before = file.position;
      const lines = await file.read(maxLines).catch((error) => {
        throw error instanceof KtsError
          ? error
          : new KtsError(`cannot read ${path}: ${causeText(error)}`, { hint: "check the key 'file'" });
      });
      if (!file.isOpen) checkMissing();
      // The offset of a truncated file must not outlive it, or a restart would skip the start of its new content.
      if (lines.length === 0 && file.position !== before) {
        return { records: [], offsets: [{ partition: sourcePartition, offset: { position: file.position } }] };
      }
      if (lines.length === 0 && !signal.aborted) await waitAtMost(runtime.timers, POLL_MS, change.promise);
      const timestampMs = runtime.clock.nowMs();
      const records = lines.map(
        ({ text, end }): SourceRecord => ({
          sourcePartition,
          sourceOffset: { position: end },
          topic,
          partition: null,
          keySchema: null,
          key: null,
          valueSchema: REQUIRED.string,
          value: text,
          timestampMs,
          headers: [],
        }),
      );
      return { records };
    },
    async stop() {
      unwatch();
      file.close();
    },
  };
}

export const fileSource: SourceConnector = {
  type: 'source',
  className: 'org.apache.kafka.connect.file.FileStreamSourceConnector',
  config: [
    { name: 'file', type: 'string', documentation: 'The file to read.', check: checkFile },
    {
      name: 'topic',
      type: 'string',
      documentation: 'The topic that receives the lines.',
      check: (topic) =>
        isTopicName(topic) ? undefined : "a topic name has 1 to 249 letters, digits, '.', '_' and '-'",
    },
    {
      name: 'batch.size',
      type: 'int',
      defaultValue: '2000',
      documentation: 'The maximum number of lines per poll.',
      check: atLeast(1),
    },
  ],
  supportsExactlyOnce: () => true,
  checkOffset(_config, partition, offset) {
    // Any offset may be deleted.
    if (offset === null) return;
    if (typeof partition.filename !== 'string') throw new KtsError("the partition must have the field 'filename'");
    positionOf(offset);
  },
  start,
};
