/** `kts diff`: lists the differences between two clusters. */
import { compareClusters, type Difference, isReplicationFactor } from '../../admin/cluster/compare-clusters.ts';
import { anyTopicMatcher, topicMatcher, topicWords } from '../../admin/topics/topic-arguments.ts';
import { withUnit } from '../../base/config-units.ts';
import { EXIT } from '../../base/kts-error.ts';
import { Command } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { connectAdmin } from '../../cli/connection/connect.ts';
import { type Cell, type Column, Formatted, type Shown } from '../../cli/show/shown.ts';
import { noSuchTopic } from '../../cli/topics/select.ts';
import { listTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { connectTarget } from '../shared/target-cluster.ts';
import { diffTable } from './options.ts';

const NOUNS = { topic: 'topics', broker: 'broker configs', acl: 'ACLs', quota: 'quotas' } as const;
const TARGET_HINT = 'add --to-profile NAME or --to-bootstrap-server HOST:PORT; the arguments name topics';
const valueMark: Column['mark'] = (cell) => (cell === 'no' ? 'bad' : undefined);
const COLUMNS: readonly Column[] = [
  { head: 'KIND', key: 'kind' },
  { head: 'NAME', key: 'name', mark: () => 'name' },
  { head: 'SETTING', key: 'setting' },
  { head: 'SOURCE', key: 'source', mark: valueMark },
  { head: 'TARGET', key: 'target', mark: valueMark },
];

function valueCell(setting: string, value: Difference['source']): Cell {
  if (typeof value === 'boolean') return new Formatted(value, value ? 'yes' : 'no');
  return typeof value === 'string' ? new Formatted(value, withUnit(setting, value) || '""') : value;
}

/** A misspelled name must not look like a topic without differences. */
async function requireTopics(words: readonly string[], clusters: readonly ClusterClient[]): Promise<void> {
  if (words.length === 0) return;
  const names = (await Promise.all(clusters.map((cluster) => listTopics(cluster)))).flat().map(({ name }) => name);
  const missing = words.find((word) => !names.some(topicMatcher(word)));
  if (missing !== undefined) throw noSuchTopic(missing, names);
}

export default class Diff extends Command<readonly Difference[]> {
  static readonly table = diffTable;
  static readonly isReadOnly = true;

  async run(): Promise<readonly Difference[]> {
    const { context, options } = this;
    const words = topicWords(options.words);
    const isSelected = words.length === 0 ? undefined : anyTopicMatcher(words);
    const target = (await connectTarget(context, options, 'kts-diff'))?.cluster;
    if (target === undefined) throw usageError('missing target cluster', TARGET_HINT);
    let source: ClusterClient | undefined;
    try {
      source = await connectAdmin(context, options, '');
      await requireTopics(words, [source, target]);
      const { differences: all, unread } = await compareClusters(source, target, isSelected);
      const differences = options.has('ignore-replication-factor')
        ? all.filter((row) => !isReplicationFactor(row))
        : all;
      for (const { kind, side, error } of unread)
        this.report(`cannot compare ${NOUNS[kind]}, because the ${side} cluster responded: ${error.message}`);
      if (unread.length > 0) this.exitCode = EXIT.partial;
      else if (differences.length > 0) this.exitCode = EXIT.failed;
      return differences;
    } finally {
      source?.close();
      target.close();
    }
  }

  render(): void {}

  override async show(differences: readonly Difference[]): Promise<Shown> {
    const rows = differences.map(({ kind, name, setting, source, target }) => [
      kind,
      name,
      setting,
      valueCell(setting, source),
      valueCell(setting, target),
    ]);
    // The names of broker configs are long. In a table of their own, they need not share the width with topic names.
    const tables = Map.groupBy(rows, ([kind]) => kind === 'broker').values();
    const csv = { columns: COLUMNS, rows };
    const sheets =
      rows.length === 0 || this.options.has('sort') ? [csv] : [...tables].map((part) => ({ ...csv, rows: part }));
    return { data: differences, sheets, csv, empty: 'no differences' };
  }
}
