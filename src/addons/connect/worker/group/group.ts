/** What a worker needs of its group, and the group of a standalone worker. */
import type { Job } from '../job.ts';
import { planAssignment } from './assignment.ts';

export interface Assignment {
  readonly jobs: readonly Job[];
  /** The connectors whose tasks any worker may be running. */
  readonly active: readonly string[];
  readonly generation: number;
  /** The number that `beforeJoin` returned. */
  readonly round: number;
}

/** The worker's side. */
export interface GroupListener {
  /** Reads the config topic to its end and stops the removed jobs. Returns a number that grows with each call. */
  beforeJoin(): Promise<number>;
  allJobs(): readonly Job[];
  /** The jobs that the worker runs, may start, or is stopping. */
  ownedJobs(): readonly Job[];
  /** Resolves when the jobs that are no longer assigned have stopped. */
  onAssigned(assignment: Assignment): Promise<void>;
  /** The jobs may belong to other workers by now. Resolves when they have stopped. */
  onLost(): Promise<void>;
  /** The worker cannot take part in the group. */
  onFailure(error: Error): void;
}

export interface Group {
  /** Starts a rebalance. */
  rejoin(): void;
  /** Why the worker is not a working member. */
  readonly problem: string | undefined;
  /** Asks the coordinator whether the worker is still a member. False also means that there was no response. */
  confirm(): Promise<boolean>;
  leave(): Promise<void>;
}

export function soloGroup(listener: GroupListener): Group {
  let last = Promise.resolve();
  const assign = async (): Promise<void> => {
    const round = await listener.beforeJoin();
    const jobs = listener.allJobs();
    const { active } = planAssignment([{ id: '', owned: listener.ownedJobs() }], jobs);
    await listener.onAssigned({ jobs, active, generation: 0, round });
  };
  return {
    rejoin() {
      last = last.then(assign).catch((error: Error) => listener.onFailure(error));
    },
    problem: undefined,
    confirm: async () => true,
    async leave() {},
  };
}
