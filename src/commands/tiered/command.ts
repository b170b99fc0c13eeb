/** `kts tiered`: lists and restores the topics in the store of a lost cluster's tiered storage. */

import { listStoredTopics } from '../../addons/backup/tiered/catalog.ts';
import { restoreTiered } from '../../addons/backup/tiered/restore.ts';
import type { RestoredTieredPartition } from '../../addons/backup/tiered/types.ts';
import { counted } from '../../base/plural.ts';
import { printable } from '../../base/printable.ts';
import { sizeText } from '../../base/size-text.ts';
import { Command } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { selectNamed } from '../../cli/show/name-filter.ts';
import type { Column, Shown } from '../../cli/show/shown.ts';
import { runWithCluster } from '../shared/backup-run.ts';
import { pairsOption, timeOption } from '../shared/restore-options.ts';
import { tieredTable } from './options.ts';

interface Result {
  readonly lines: readonly string[];
  readonly shown: Shown;
}

const COLUMNS: readonly Column[] = [
  { head: 'TOPIC', key: 'name', mark: () => 'name' },
  { head: 'ID', key: 'topicId' },
  { head: 'PARTITIONS', key: 'partitions', right: true },
  { head: 'SEGMENTS', key: 'segments', right: true },
  { head: 'SIZE', key: 'bytes', right: true, format: sizeText },
  { head: 'LAST UPLOAD', key: 'lastUpload' },
  { head: 'FOLDER', key: 'folder' },
];

/** A record's timestamp may be beyond the range of dates. */
const timeText = (ms: number | null): string => new Date(ms ?? Number.NaN).toJSON() ?? 'unknown';

function lineOf({ topic, source, partition, records, firstOffset, lastOffset, newestMs }: RestoredTieredPartition) {
  const label = `  ${topic}-${partition}${topic === source ? '' : ` (from ${source})`}`;
  if (firstOffset === null) return `${label}: no records in the store`;
  return `${label}: ${counted(records, 'record')} from offsets ${firstOffset} to ${lastOffset}, newest ${timeText(newestMs)}`;
}

export default class TieredCommand extends Command<Result> {
  static readonly table = tieredTable;

  run(): Promise<Result> {
    const [store] = this.options.words;
    if (!store) throw usageError('missing store', "name the brokers' kts.remote.storage.url as the argument");
    return this.options.subcommand === 'list' ? this.#list(store) : this.#restore(store);
  }

  async #list(store: string): Promise<Result> {
    const stored = await listStoredTopics(this.context.runtime, store);
    const topics = selectNamed(stored, this.options.words.slice(1), 'topic', ({ name }) => name);
    const rows = topics.map((topic) => [
      topic.name,
      topic.topicId,
      topic.partitions,
      topic.segments,
      topic.bytes,
      timeText(topic.lastUploadMs),
      printable(topic.folder) || '.',
    ]);
    const lines = [COLUMNS.map(({ head }) => head), ...rows].map((row) => row.join('\t'));
    return { lines, shown: { data: { topics }, sheets: [{ columns: COLUMNS, rows }] } };
  }

  async #restore(store: string): Promise<Result> {
    const { context, options } = this;
    const dryRun = options.has('dry-run');
    const own = {
      store,
      dryRun,
      resume: options.has('resume'),
      topicIds: options.values('topic-id'),
      uploadedBeforeMs: timeOption(options, 'uploaded-before', context.runtime.clock.nowMs()),
      rename: pairsOption(options, 'rename', 'OLD=NEW'),
      prefix: options.value('prefix'),
      configs: pairsOption(options, 'config', 'KEY=VALUE'),
      partitions: options.integer('partitions'),
      replicationFactor: options.integer('replication-factor'),
    };
    if ((own.replicationFactor ?? 1) < 1) throw usageError('--replication-factor must be 1 or greater');
    const result = await runWithCluster(this, 'kts-restore', (cluster, shared) =>
      restoreTiered(cluster, { ...shared, ...own }),
    );
    const { partitions, resumedRecords, missing } = result;
    const topics = counted(new Set(partitions.map(({ topic }) => topic)).size, 'topic');
    const lines = [
      `${dryRun ? 'Would restore' : 'Restored'} ${topics}${missing.length > 0 ? ' (incomplete)' : ''}.`,
      ...partitions.map(lineOf),
      ...(resumedRecords > 0 ? [`An earlier attempt had written ${counted(resumedRecords, 'record')}.`] : []),
    ];
    return { lines, shown: { data: { dryRun, complete: missing.length === 0, ...result }, sheets: [] } };
  }

  render({ lines }: Result): void {
    for (const line of lines) this.print(line);
  }

  override async show({ shown }: Result): Promise<Shown> {
    return shown;
  }
}
