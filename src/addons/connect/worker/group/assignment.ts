/**
 * Distributes jobs among workers. A job stays with its owner unless the load is uneven. A job that has to move is
 * assigned to nobody until its owner has stopped it and joined again, so no job runs on two members.
 */
import { CONNECTOR, type Job, jobKey } from '../job.ts';

export interface Member {
  readonly id: string;
  readonly owned: readonly Job[];
}

export interface AssignmentPlan {
  readonly jobs: ReadonlyMap<string, readonly Job[]>;
  /** The connectors that have tasks, including removed tasks that a member still runs. */
  readonly active: readonly string[];
}

/** Returns the jobs of each member, in the order of `members`. */
function balance(members: readonly Member[], jobs: readonly Job[]): Job[][] {
  const byKey = new Map(jobs.map((job) => [jobKey(job), job]));
  const claims = Map.groupBy(
    members.flatMap(({ owned }) => owned),
    jobKey,
  );
  // A job that two members claim is taken from both.
  const shares = members.map(({ owned }) =>
    owned.filter((job) => byKey.has(jobKey(job)) && claims.get(jobKey(job))?.length === 1),
  );
  const fullestFirst = shares.toSorted((a, b) => b.length - a.length);
  const quota = (rank: number): number =>
    Math.floor(jobs.length / members.length) + (rank < jobs.length % members.length ? 1 : 0);
  for (const [rank, share] of fullestFirst.entries()) share.splice(quota(rank));
  for (const job of jobs.filter((each) => !claims.has(jobKey(each)))) {
    shares.reduce((emptiest, share) => (share.length < emptiest.length ? share : emptiest)).push(job);
  }
  return shares;
}

export function planAssignment(members: readonly Member[], jobs: readonly Job[]): AssignmentPlan {
  // Instances do almost no work, so they do not count towards a member's share of the tasks.
  const instances = balance(
    members,
    jobs.filter(({ task }) => task === CONNECTOR),
  );
  const tasks = balance(
    members,
    jobs.filter(({ task }) => task !== CONNECTOR),
  );
  const activeTasks = [...jobs, ...members.flatMap(({ owned }) => owned)].filter(({ task }) => task !== CONNECTOR);
  return {
    jobs: new Map(members.map(({ id }, at) => [id, [...(instances[at] ?? []), ...(tasks[at] ?? [])]])),
    active: [...new Set(activeTasks.map(({ connector }) => connector))],
  };
}
