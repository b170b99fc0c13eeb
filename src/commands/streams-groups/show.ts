/** Formats streams groups in the columns of kafka-streams-groups.sh, and as data. */
import type { StreamsLag } from '../../admin/groups/streams-groups.ts';
import { partitionsInSetOrder } from '../../base/java/order.ts';
import { type PartTable, partSheet, partText } from '../../cli/groups/columns.ts';
import type { Cell, Shown } from '../../cli/show/shown.ts';
import type { StreamsGroupDescription, StreamsMember, StreamsTasks } from '../../client/admin/streams-group-types.ts';

export type StreamsPart = 'offsets' | 'members' | 'state';

export interface DescribedStreamsGroup extends StreamsGroupDescription {
  /** The coordinator's address and id. */
  readonly address: string;
  /** Empty unless offsets are being described. */
  readonly offsets: readonly StreamsLag[];
}

function offsetsTable({ groupId, offsets }: DescribedStreamsGroup, isVerbose: boolean): PartTable {
  const more = ['CURRENT-OFFSET', 'LEADER-EPOCH', 'LOG-END-OFFSET'];
  const epoch = (number: number | undefined) => (number === undefined || number < 0 ? null : number);
  return {
    heads: ['GROUP', 'TOPIC', 'PARTITION', ...(isVerbose ? more : []), 'OFFSET-LAG'],
    minWidths: [15, 15, 10, ...(isVerbose ? [15, 15, 15, 15] : [0])],
    rows: partitionsInSetOrder(offsets).map((lag) => [
      ...[groupId, lag.topic, lag.partition],
      ...(isVerbose ? [lag.currentOffset ?? null, epoch(lag.leaderEpoch), lag.logEndOffset] : []),
      lag.lag,
    ]),
  };
}

function tasksText(tasks: StreamsTasks, prefix = ''): string {
  const kinds = { ACTIVE: tasks.activeTasks, STANDBY: tasks.standbyTasks, WARMUP: tasks.warmupTasks };
  return Object.entries(kinds)
    .filter(([, list]) => list.length > 0)
    .map(([kind, list]) => {
      const texts = list.map(({ subtopologyId, partitions }) => `${subtopologyId}:[${partitions.join(',')}]`);
      return `${prefix}${kind}: ${texts.join('; ')}; `;
    })
    .join('');
}

function memberCells(group: DescribedStreamsGroup, member: StreamsMember, isVerbose: boolean): Cell[] {
  const { memberId, processId, clientId, assignment, targetAssignment, isClassic, memberEpoch } = member;
  const work = tasksText(assignment);
  if (!isVerbose) return [group.groupId, memberId, processId, clientId, work];
  const epochs = [group.assignmentEpoch, group.topology?.epoch ?? 0];
  const protocol = isClassic ? 'classic' : 'streams';
  const all = `${work}${tasksText(targetAssignment, 'TARGET-')}`;
  return [group.groupId, ...epochs, memberId, protocol, memberEpoch, processId, clientId, all];
}

function membersTable(group: DescribedStreamsGroup, isVerbose: boolean): PartTable {
  const rows = group.members.map((member) => memberCells(group, member, isVerbose));
  if (!isVerbose) {
    return { heads: ['GROUP', 'MEMBER', 'PROCESS', 'CLIENT-ID', 'ASSIGNMENTS'], minWidths: [15, 15, 15, 15, 0], rows };
  }
  const epochs = ['TARGET-ASSIGNMENT-EPOCH', 'TOPOLOGY-EPOCH'];
  const heads = [
    'GROUP',
    ...epochs,
    'MEMBER',
    'MEMBER-PROTOCOL',
    'MEMBER-EPOCH',
    'PROCESS',
    'CLIENT-ID',
    'ASSIGNMENTS',
  ];
  return { heads, minWidths: [15, 25, 14, 15, 15, 15, 15, 15, 0], rows };
}

function stateTable(group: DescribedStreamsGroup, isVerbose: boolean): PartTable {
  const { groupId, address, assignorName, groupState, groupEpoch, assignmentEpoch, members } = group;
  const epochs = isVerbose ? ['GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH'] : [];
  return {
    heads: ['GROUP', 'COORDINATOR (ID)', 'ASSIGNOR', 'STATE', ...epochs, '#MEMBERS'],
    minWidths: [15, 25, 15, 25, ...(isVerbose ? [15, 25] : []), 0],
    rows: [
      [groupId, address, assignorName, groupState, ...(isVerbose ? [groupEpoch, assignmentEpoch] : []), members.length],
    ],
  };
}

const TABLES = { offsets: offsetsTable, members: membersTable, state: stateTable };

/** If the table has no rows, only the note about the group's state is printed. */
export function streamsGroupText(group: DescribedStreamsGroup, part: StreamsPart, isVerbose: boolean): string {
  const table = TABLES[part](group, isVerbose);
  const isIdle = part === 'state' && group.groupState === 'Empty';
  const note = isIdle ? `\nError: Streams group '${group.groupId}' has no active members.\n` : '';
  if (table.rows.length === 0) return note;
  return `${note}${partText(table)}`;
}

export function showStreamsGroups(
  groups: readonly DescribedStreamsGroup[],
  part: StreamsPart,
  isVerbose: boolean,
): Shown {
  const sheet = partSheet(groups.map((group) => TABLES[part](group, isVerbose)));
  return {
    data: groups.map(({ groupId, ...group }) => ({ group: groupId, ...group })),
    sheets: [sheet],
    empty: 'nothing to show: no group has members',
  };
}
