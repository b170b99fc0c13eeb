/** Formats share groups in the columns of kafka-share-groups.sh, and as data. */
import type { ShareGroup } from '../../admin/groups/share-groups.ts';
import { type PartTable, partSheet, partText } from '../../cli/groups/columns.ts';
import { assignmentText } from '../../cli/groups/describe.ts';
import type { Cell, Shown } from '../../cli/show/shown.ts';
import type { ShareGroupMember } from '../../client/admin/share-groups.ts';

export type ShareGroupPart = 'offsets' | 'members' | 'state';

export interface DescribedShareGroups {
  readonly part: ShareGroupPart;
  readonly isVerbose: boolean;
  /** Each group includes the address of its coordinator. */
  readonly groups: readonly (ShareGroup & { readonly address: string })[];
}

type Described = DescribedShareGroups['groups'][number];

function offsetsTable({ id, offsets = [] }: Described, isVerbose: boolean): PartTable {
  const epoch = isVerbose ? ['LEADER-EPOCH'] : [];
  return {
    heads: ['GROUP', 'TOPIC', 'PARTITION', ...epoch, 'START-OFFSET', 'LAG'],
    minWidths: [15, 15, 10, ...epoch.map(() => 13), 13, 0],
    rows: offsets.map(({ topic, partition, leaderEpoch, offset, lag }) => {
      // Brokers send leader epoch 0 for a partition without a start offset. Kafka's tool shows neither.
      const known = (value: number | undefined) => (offset === undefined ? null : (value ?? null));
      return [id, topic, partition, ...(isVerbose ? [known(leaderEpoch)] : []), known(offset), known(lag)];
    }),
  };
}

function memberCells(id: string, member: ShareGroupMember, isVerbose: boolean): Cell[] {
  const { memberId, host, clientId, assignment, epoch } = member;
  const epochs = isVerbose ? [epoch] : [];
  return [id, memberId, host, clientId, assignment.length, ...epochs, assignmentText(assignment)];
}

function membersTable({ id, members }: Described, isVerbose: boolean): PartTable {
  const epoch = isVerbose ? ['MEMBER-EPOCH'] : [];
  const sorted = members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1));
  return {
    heads: ['GROUP', 'CONSUMER-ID', 'HOST', 'CLIENT-ID', '#PARTITIONS', ...epoch, 'ASSIGNMENT'],
    minWidths: [15, 15, 15, 15, 12, ...epoch.map(() => 13), 0],
    rows: sorted.map((member) => memberCells(id, member, isVerbose)),
  };
}

function stateTable(
  { id, address, state, groupEpoch, assignmentEpoch, members }: Described,
  isVerbose: boolean,
): PartTable {
  const epochs = isVerbose ? ['GROUP-EPOCH', 'ASSIGNMENT-EPOCH'] : [];
  return {
    heads: ['GROUP', 'COORDINATOR (ID)', 'STATE', ...epochs, '#MEMBERS'],
    minWidths: [15, 25, 15, ...(isVerbose ? [12, 17] : []), 0],
    rows: [[id, address, state, ...(isVerbose ? [groupEpoch, assignmentEpoch] : []), members.length]],
  };
}

const TABLES = { offsets: offsetsTable, members: membersTable, state: stateTable };

/** Returns the text for stdout and the notes for stderr, for each group. */
export function shareGroupTexts({ part, isVerbose, groups }: DescribedShareGroups) {
  return groups.map((group) => {
    const table = TABLES[part](group, isVerbose);
    if (part === 'offsets' && table.rows.length === 0) {
      return { err: '', out: `\nShare group '${group.id}' has no offset information.\n` };
    }
    const isIdle = part !== 'offsets' && group.state === 'Empty';
    return {
      err: isIdle ? `\nShare group '${group.id}' has no active members.\n` : '',
      out: part === 'members' && table.rows.length === 0 ? '' : `\n${partText(table)}`,
    };
  });
}

export function showShareGroups({ part, isVerbose, groups }: DescribedShareGroups): Shown {
  const sheet = partSheet(groups.map((group) => TABLES[part](group, isVerbose)));
  return {
    data: groups.map(({ id, ...group }) => ({ group: id, ...group })),
    sheets: [sheet],
    empty: 'nothing to show',
  };
}
