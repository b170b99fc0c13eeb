/** Formats reassignments as data, tables and CSV. */

import { type PlanFile, toPlanFilePartitions } from '../../admin/reassignment/plan-file.ts';
import { partitionText } from '../../admin/topics/partition-list.ts';
import type { Cell, Mark, Sheet, Shown } from '../../cli/show/shown.ts';
import type { OngoingReassignment } from '../../client/admin/partitions.ts';
import type { Cancellation } from './cancel.ts';
import type { Execution } from './execute.ts';
import type { ProposalFiles } from './generate.ts';
import type { Verification } from './verify.ts';

const TOPIC = { head: 'TOPIC', key: 'topic', mark: (): Mark => 'name' } as const;
const PARTITION = { head: 'PARTITION', key: 'partition', right: true } as const;

export function showOngoing(list: readonly OngoingReassignment[]): Shown {
  const sheet: Sheet = {
    columns: [
      TOPIC,
      PARTITION,
      { head: 'REPLICAS', key: 'replicas' },
      { head: 'ADDING', key: 'adding' },
      { head: 'REMOVING', key: 'removing' },
    ],
    rows: list.map((reassignment) => [
      reassignment.topic,
      reassignment.partition,
      reassignment.replicas,
      reassignment.adding,
      reassignment.removing,
    ]),
  };
  return { data: list, sheets: [sheet], empty: 'no reassignments in progress' };
}

/** Shows the current and the planned assignment side by side. Directories are included if the plan specifies any. */
function planSheet(current: PlanFile, proposed: PlanFile['partitions']): Sheet {
  const target = new Map(proposed.map((partition) => [partitionText(partition), partition]));
  const named = proposed.some(({ log_dirs }) => log_dirs.some((directory) => directory !== 'any'));
  const rows = current.partitions.map((partition): Cell[] => {
    const other = target.get(partitionText(partition));
    const cells: Cell[] = [partition.topic, partition.partition, partition.replicas, other?.replicas ?? null];
    return named ? [...cells, partition.log_dirs, other?.log_dirs ?? null] : cells;
  });
  const columns = [TOPIC, PARTITION, { head: 'CURRENT', key: 'replicas' }, { head: 'TARGET', key: 'target' }];
  const more = [
    { head: 'CURRENT DIRECTORIES', key: 'log_dirs' },
    { head: 'TARGET DIRECTORIES', key: 'target_log_dirs' },
  ];
  return { columns: named ? [...columns, ...more] : columns, rows };
}

/** A proposal is printed as JSON even on a terminal, because the user needs to save it. Only CSV uses a table. */
export function showProposal({ current, proposed }: ProposalFiles, isCsv: boolean): Shown {
  return { data: { current, proposed }, sheets: isCsv ? [planSheet(current, proposed.partitions)] : [] };
}

export function showExecution(execution: Execution, isCsv: boolean): Shown {
  const { dryRun, rollback } = execution;
  const partitions = toPlanFilePartitions(execution);
  return {
    data: { ...(dryRun ? { dryRun } : {}), rollback, partitions },
    sheets: isCsv ? [planSheet(rollback, partitions)] : [],
  };
}

function stateMark(cell: Cell): Mark {
  return cell === 'complete' ? 'good' : cell === 'in progress' ? 'warn' : 'bad';
}

export function showVerification(verification: Verification): Shown {
  const { partitions, moves, throttles, anyInProgress } = verification;
  const count = (state: string) => [...partitions, ...moves].filter((partition) => partition.state === state).length;
  const left = count('in progress');
  const others = anyInProgress ? { note: 'other reassignments are in progress; the throttles remain' } : {};
  const note = left > 0 ? { note: `${left} still in progress; the throttles remain` } : others;
  const states: Sheet = {
    columns: [
      TOPIC,
      PARTITION,
      { head: 'STATE', key: 'state', mark: stateMark },
      { head: 'REPLICAS', key: 'replicas' },
      { head: 'TARGET', key: 'target' },
    ],
    rows: partitions.map((partition) => [
      partition.topic,
      partition.partition,
      partition.state,
      partition.replicas,
      partition.target,
    ]),
    ...(moves.length === 0 ? note : {}),
  };
  const directories: Sheet = {
    columns: [
      TOPIC,
      PARTITION,
      { head: 'BROKER', key: 'broker', right: true },
      { head: 'STATE', key: 'state', mark: stateMark },
      { head: 'DIRECTORY', key: 'log_dir' },
      { head: 'TARGET', key: 'target' },
    ],
    rows: moves.map((move) => [move.topic, move.partition, move.brokerId, move.state, move.current, move.directory]),
    ...note,
  };
  return {
    data: { partitions: partitions.map(({ partitionCount, ...progress }) => progress), moves, throttles },
    sheets: moves.length === 0 ? [states] : [states, directories],
    csv: states,
  };
}

export function showCancellation({ dryRun, partitions, moves }: Cancellation): Shown {
  return { data: { ...(dryRun ? { dryRun } : {}), partitions, moves }, sheets: [] };
}
