/** `cluster memory`: what holds each broker's memory, and the commands that delete idle groups and transactional ids. */
import { type BrokerMemory, brokerMemory } from '../../admin/cluster/broker-memory.ts';
import { gapError } from '../../admin/completeness/gap-summary.ts';
import { type IdlePreview, previewIdle } from '../../admin/idle-state.ts';
import { countText } from '../../base/plural.ts';
import { shellQuoted } from '../../base/shell-words.ts';
import { sizeText } from '../../base/size-text.ts';
import type { CommandContext } from '../../cli/command.ts';
import { connectAdmin } from '../../cli/connection/connect.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { withProgress } from '../../cli/progress.ts';
import { tablesText } from '../../cli/show/print.ts';
import { type Column, Formatted, type Sheet } from '../../cli/show/shown.ts';
import { IDLE_KINDS } from '../../protocol/extensions/delete-idle-state.ts';
import { connectionArguments } from './connection-arguments.ts';
import type { ClusterResult } from './node-commands.ts';

const SHOWN_SHAPES = 5;
const DELETE_COMMANDS = { groups: 'kts consumer-groups --delete', transactionalIds: 'kts transactions delete' };
const LABELS = {
  process: 'process',
  state: 'pool',
  producers: 'producers',
  groups: 'groups',
  transactionalIds: 'transactional ids',
};

const column = (head: string, key = head.toLowerCase()): Column => ({ head, key });
const size = (head: string, key: string): Column => ({ head, key, right: true, format: sizeText });
const COUNT: Column = { ...column('COUNT'), right: true, format: countText };

/** A shape is a guess, so its command has no --force, and shows what it selects before it asks. */
function shapesOf({ selection: { kind }, shapes }: IdlePreview, connection: readonly string[]) {
  const repeated = shapes.filter(({ count }) => count > 1).slice(0, SHOWN_SHAPES);
  return repeated.map(({ shape, count }) => {
    // Clients choose the names, and a leading dash would make one an option.
    const pattern = shellQuoted(shape.replace(/^-/, '*'));
    return {
      kind,
      shape,
      count,
      command: [DELETE_COMMANDS[kind], pattern, '--older-than 1d', ...connection.map(shellQuoted)].join(' '),
    };
  });
}

function useSheet(brokers: readonly BrokerMemory[]): Sheet {
  return {
    columns: [
      ...[column('BROKER'), column('USE'), COUNT, size('USED', 'usedBytes'), size('LIMIT', 'limitBytes')],
      { ...column('STATE'), mark: (cell) => (cell === 'ok' ? undefined : 'warn') },
    ],
    rows: brokers.flatMap(({ broker, memory }) =>
      memory.map(({ use, count = null, usedBytes, limitBytes, isTight }) => {
        const row = [broker, new Formatted(use, LABELS[use]), count, usedBytes];
        if (use !== 'process' && use !== 'state') return [...row, null, null];
        const state = !isTight ? 'ok' : usedBytes < limitBytes ? 'nearly full' : 'full';
        return [...row, limitBytes || new Formatted(0, 'none'), state];
      }),
    ),
    legend: 'Producers, groups and transactional ids share the pool. A producer counts once for each partition.',
  };
}

function ownerSheet(brokers: readonly BrokerMemory[]): Sheet {
  const isHidden = brokers.some(({ owners }) => owners === undefined);
  return {
    columns: [
      column('BROKER'),
      column('LARGEST OWNERS', 'owner'),
      size('HELD', 'heldBytes'),
      column('WAITS', 'isDelayed'),
    ],
    rows: brokers.flatMap(({ broker, owners = [] }) =>
      owners.map(({ owner, heldBytes, isDelayed }) => [
        broker,
        owner,
        heldBytes,
        new Formatted(isDelayed, isDelayed ? 'yes' : 'no'),
      ]),
    ),
    legend: isHidden ? 'The largest owners are shown only with the Describe permission on the cluster.' : undefined,
  };
}

export async function clusterMemory(context: CommandContext, options: ParsedOptions): Promise<ClusterResult> {
  const cluster = await connectAdmin(context, options, '');
  try {
    const reading = Promise.all([
      brokerMemory(cluster),
      ...IDLE_KINDS.map((kind) => previewIdle(cluster, { kind, names: [], patterns: ['*'], olderThanMs: 0 })),
    ]);
    const [{ found: brokers, gaps }, ...results] = await withProgress(context, () => 'counting idle state', reading);
    const [gap] = gaps;
    if (gap !== undefined && brokers.length === 0) {
      const hint = "read Apache Kafka's heap through JMX, and list its state with kts groups and kts transactions";
      throw gapError(gap, gap.reason === 'not-recorded' ? hint : undefined);
    }
    const previews = results.filter((preview) => preview !== null);
    const idle = previews.flatMap((preview) => shapesOf(preview, connectionArguments(options)));
    const idleSheet: Sheet = {
      columns: [column('IDLE', 'kind'), column('NAMES', 'shape'), COUNT],
      rows: idle.map(({ kind, shape, count }) => [LABELS[kind], shape, count]),
    };
    const title = 'To preview and delete those that have been idle for a day:';
    const commandSheet: Sheet = { title, summary: idle.map(({ command }) => command), columns: [], rows: [] };
    const sheets = [useSheet(brokers), ownerSheet(brokers), ...(idle.length > 0 ? [idleSheet, commandSheet] : [])];
    return {
      gaps: [...gaps, ...previews.flatMap((preview) => preview.gaps)],
      text: await tablesText(context, sheets),
      shown: { data: { brokers, idle }, sheets },
    };
  } finally {
    cluster.close();
  }
}
