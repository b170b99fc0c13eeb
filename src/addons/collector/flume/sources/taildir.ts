/**
 * The TAILDIR source. The interceptors and the selector run inside the file collector's transaction, so a line is
 * stored exactly once whichever channels it passes through.
 */
import { basename, dirname, join, resolve } from 'node:path';
import { ConfigError } from '../../../../config/config-error.ts';
import { nodeFollowedFiles } from '../../../../runtime/files/followed-files.ts';
import { startCollector } from '../../tail/collector.ts';
import type { Collector, DirectoryGroup, Route, RoutedRecord } from '../../tail/options.ts';
import {
  type AgentHost,
  InvalidEventError,
  type KafkaSink,
  type LocalWriter,
  type Pipeline,
  type Sink,
  type Source,
} from '../components.ts';
import { newEvent } from '../event.ts';
import { isSameCluster, openCluster } from '../kafka-clients.ts';
import type { Section } from '../section.ts';

/** Kafka sinks that one transaction can write to. The producer properties of the first apply. */
type SinkGroup = [KafkaSink, ...KafkaSink[]];

function groupByCluster(sinks: readonly Sink[]): SinkGroup[] {
  const groups: SinkGroup[] = [];
  for (const sink of sinks) {
    if (sink.kind !== 'kafka') continue;
    const group = groups.find(
      ([{ client }]) => isSameCluster(client, sink.client) && client.identity === sink.client.identity,
    );
    if (group === undefined) groups.push([sink]);
    else group.push(sink);
  }
  return groups;
}

/** As in Flume, only the file name is a regex. */
function fileGroups(section: Section, { workingDirectory }: AgentHost): (DirectoryGroup & { readonly path: string })[] {
  section.required('filegroups');
  const groups = section.list('filegroups').flatMap((name) => {
    const key = `filegroups.${name}`;
    const path = section.text(key);
    if (path === undefined) {
      section.warn(`the file group ${name} is ignored, because ${section.path}.${key} is not set`);
      return [];
    }
    if (/\s#/.test(path) || basename(path).startsWith('*'))
      throw section.invalid(key, 'the file name is a regex; write .* for *');
    const regex = section.regex(key, 'whole', basename(path));
    const headers = Object.fromEntries(section.child(`headers.${name}`).entries());
    return [
      {
        path,
        directory: resolve(workingDirectory, dirname(path)),
        matches: (file: string) => regex.test(file),
        headers,
      },
    ];
  });
  if (groups.length === 0)
    throw new ConfigError(`${section.path}.filegroups.${section.list('filegroups')[0]} is not set`);
  return groups;
}

/** Returns the topic if a line without headers is stored unchanged in one topic, which needs no work per line. */
function plainTopic({ hasInterceptors, sinks, select }: Pipeline): string | undefined {
  const [sink] = sinks;
  const probe = newEvent(Buffer.alloc(0));
  if (hasInterceptors || sinks.length > 1 || sink?.kind !== 'kafka' || select(probe).length === 0) return undefined;
  try {
    const { topic, value, partition } = sink.toRecord(probe);
    return value === probe.body && partition === undefined ? topic : undefined;
  } catch {
    return undefined;
  }
}

/** Routes lines to those of the pipeline's sinks that are in `sinks` or `writers`. */
function routeTo(
  sinks: readonly KafkaSink[],
  writers: ReadonlyMap<Sink, LocalWriter>,
  pipeline: Pipeline,
  report: (problem: string) => void,
): Route {
  return (line, context) => {
    const event = pipeline.intercept(newEvent(line, context.headers()));
    if (event === null) return null;
    const records: RoutedRecord[] = [];
    for (const { sink } of pipeline.select(event)) {
      writers.get(sink)?.write(event);
      if (sink.kind === 'local' || !sinks.includes(sink)) continue;
      try {
        records.push(sink.toRecord(event));
      } catch (error) {
        if (!(error instanceof InvalidEventError)) throw error;
        report(`skipped the line at offset ${context.offset} of ${context.file}: ${error.message}`);
      }
    }
    return records;
  };
}

/** The collector's options that Flume lacks. Flume ignores these keys, so the file still works with it. */
function extensions(section: Section) {
  return {
    spread: section.boolean('spread', false),
    exclude: section.list('exclude'),
    encoding: section.text('encoding'),
    containerLogs: section.boolean('containerLogs', false),
    multilineStart:
      section.text('multilineStart') === undefined ? undefined : section.regex('multilineStart', 'search'),
    longLines: section.choice('longLines', ['split', 'truncate', 'skip']),
    delivery:
      section.text('delivery') === undefined
        ? undefined
        : section.choice('delivery', ['exactly-once', 'at-least-once']),
    positionTopic: section.text('positionTopic'),
  };
}

export function planTaildir(section: Section, host: AgentHost, pipeline: Pipeline): Source {
  section.accept('batchSize', 'maxBatchCount', 'writePosInterval', 'cachePatternMatching');
  section.accept('backoffSleepIncrement', 'maxBackoffSleep');
  const { log, runtime } = host;
  const name = section.path;
  const files = fileGroups(section, host);
  const given = section.text('positionFile');
  const positionFile =
    given === undefined
      ? join(host.homeDirectory, '.flume', 'taildir_position.json')
      : resolve(host.workingDirectory, given);
  const fileHeaderKey = section.text('fileHeaderKey') ?? 'file';
  const options = {
    ...extensions(section.child('kts')),
    files,
    // As in Flume, only the position file says what has been sent.
    fromBeginning: true,
    skipToEnd: section.boolean('skipToEnd', false),
    idleTimeoutMs: section.integer('idleTimeout', 1),
    fileHeader: section.boolean('fileHeader', false) ? fileHeaderKey : undefined,
    offsetHeader: section.boolean('byteOffsetHeader', false) ? 'byteoffset' : undefined,
    warn: (message: string) => log.warn(`${name}: ${message}`),
    info: (message: string) => log.info(`${name}: ${message}`),
  };
  const clusters = groupByCluster(pipeline.sinks);
  // An agent with only local sinks still needs one collector.
  const groups: readonly (readonly KafkaSink[])[] = clusters.length === 0 ? [[]] : clusters;
  const hasHeaders =
    options.containerLogs ||
    options.fileHeader ||
    options.offsetHeader ||
    files.some(({ headers = {} }) => Object.keys(headers).length > 0);
  const topic = hasHeaders ? undefined : plainTopic(pipeline);

  /** A transaction cannot span clusters, so each further cluster has a position file that starts as a copy. */
  function positionFileOf([first]: readonly KafkaSink[], index: number): string {
    if (index === 0 || first === undefined) return positionFile;
    const path = `${positionFile}.${first.name}`;
    if (runtime.files.statSync(positionFile) === null) runtime.files.removeSync(path);
    else if (runtime.files.statSync(path) === null)
      runtime.files.replaceFileSync(path, runtime.files.readFileSync(positionFile));
    return path;
  }

  return {
    description: `lines of ${files.map(({ path }) => path).join(', ')}`,
    positionFile,
    async start({ fail }) {
      const paths = groups.map(positionFileOf);
      const report = (problem: string) => log.error(`${name}: ${problem}`);
      const collectors: Collector[] = [];
      const stop = async () => void (await Promise.all(collectors.map((collector) => collector.stop())));
      try {
        for (const [index, group] of groups.entries()) {
          const local = index === 0 ? pipeline.sinks.filter((sink) => sink.kind === 'local') : [];
          const writers = new Map(local.map((sink) => [sink, sink.newWriter()]));
          const client = group[0]?.client;
          const destination = topic === undefined ? { route: routeTo(group, writers, pipeline, report) } : { topic };
          const collector = startCollector(
            { ...options, ...destination, positionFile: paths[index] as string },
            {
              runtime,
              files: nodeFollowedFiles,
              connect: client && (() => openCluster(client, host)),
              producer: client?.producer ?? {},
              beforeCommit: () => {
                for (const writer of writers.values()) writer.flush?.();
              },
            },
          );
          collector.done.catch(fail);
          collectors.push(collector);
        }
      } catch (error) {
        await stop();
        throw error;
      }
      return { stop };
    },
  };
}
