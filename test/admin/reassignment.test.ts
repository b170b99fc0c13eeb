/** Reassignment plans: validation, execution steps and progress. */
import { beforeEach, describe, expect, it } from 'vitest';
import { cancelReassignment } from '../../src/admin/reassignment/cancel.ts';
import { planFault, type ReassignmentPlan, repeated } from '../../src/admin/reassignment/plan.ts';
import { planFile } from '../../src/admin/reassignment/plan-file.ts';
import { reassignmentProgress } from '../../src/admin/reassignment/progress.ts';
import { proposeReassignment } from '../../src/admin/reassignment/propose.ts';
import { type ReassignOptions, reassignPartitions } from '../../src/admin/reassignment/reassign.ts';
import type { ReassignmentStep } from '../../src/admin/reassignment/steps.ts';
import { clearThrottles } from '../../src/admin/reassignment/throttles.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { AdminCluster } from './support/admin-cluster.ts';

const to = (...replicas: number[]) => ({ topic: 'a', partition: 0, replicas });
const planOf = (...partitions: ReassignmentPlan['partitions']): ReassignmentPlan => ({ partitions, moves: [] });
const ON_ITS_WAY = { partitionIndex: 0, replicas: [3, 1, 2], addingReplicas: [3], removingReplicas: [1] };

let cluster: AdminCluster;

beforeEach(() => {
  cluster = new AdminCluster();
  cluster.place('a', [{ replicas: [1, 2] }, { replicas: [2, 3] }]);
  for (const replica of ['1 a 0', '2 a 0', '2 a 1', '3 a 1']) cluster.directories.set(replica, ['/d1']);
});

const start = (plan: ReassignmentPlan, options?: ReassignOptions) =>
  cluster.until(reassignPartitions(cluster.admin, plan, options));

describe('a plan', () => {
  it.each([
    ['without partitions', [], { fault: 'no partitions' }],
    ['without replicas', [to(1), { ...to(), partition: 1 }], { fault: 'no replicas', partition: { partition: 1 } }],
    ['with a partition twice', [to(1), to(2)], { fault: 'repeated partitions', partitions: [to(2)] }],
    ['with a broker twice', [to(1, 2, 1)], { fault: 'repeated replicas', partitions: [to(1)] }],
  ])('is rejected: %s', (_, partitions, fault) => {
    expect(planFault({ partitions })).toMatchObject(fault);
  });

  it('is valid with one partition on one broker', () => expect(planFault({ partitions: [to(0)] })).toBeNull());

  it('reports each duplicate once', () => {
    expect(repeated([1, 2, 1, 3, 1, 2])).toEqual([1, 2]);
    expect(repeated([])).toEqual([]);
  });

  it('lets the broker choose the directory if none is named', () => {
    const moves = [{ topic: 'a', partition: 0, brokerId: 2, directory: '/d2' }];
    const partitions = [{ ...to(3), partition: 1 }, to(1, 2)];
    expect(planFile({ partitions, moves })).toEqual({
      version: 1,
      partitions: [
        { ...to(1, 2), log_dirs: ['any', '/d2'] },
        { ...to(3), partition: 1, log_dirs: ['any'] },
      ],
    });
  });
});

describe('a proposal', () => {
  const propose = (options: object = {}) =>
    cluster.until(proposeReassignment(cluster.admin, { topics: ['a'], ...options }));

  it('keeps the replication factor, and includes a rollback plan with directories', async () => {
    const found = await propose({ brokers: [1, 3, 9] });
    if (found.outcome !== 'proposed') throw new Error(found.outcome);
    expect(found.proposed.partitions.map(({ replicas }) => replicas.toSorted())).toEqual([
      [1, 3],
      [1, 3],
    ]);
    expect(found.unknownBrokers).toEqual([9]);
    expect(found.current.partitions).toEqual([to(1, 2), { ...to(2, 3), partition: 1 }]);
    expect(found.current.moves).toContainEqual({ topic: 'a', partition: 1, brokerId: 3, directory: '/d1' });
  });

  it('is rejected for unknown topics and for too few brokers', async () => {
    expect(await propose({ topics: ['a', 'b'] })).toEqual({ outcome: 'unknown topics', topics: ['b'] });
    const few = { outcome: 'too few brokers', topic: 'a', replicationFactor: 2 };
    expect(await propose({ brokers: [3] })).toMatchObject(few);
  });

  it('requires racks on all brokers or on none, unless rackAware is off', async () => {
    cluster.racks.set(1, 'r1');
    expect(await propose()).toMatchObject({ outcome: 'racks in part' });
    expect(await propose({ rackAware: false })).toMatchObject({ outcome: 'proposed' });
    expect(await propose({ rackAware: false })).toMatchObject({ outcome: 'proposed' });
    expect(await propose({ brokers: [2, 3] })).toMatchObject({ outcome: 'proposed' });
  });
});

describe('a reassignment', () => {
  it('is rejected before anything is changed', async () => {
    expect(await start(planOf())).toEqual({ outcome: 'invalid plan', fault: { fault: 'no partitions' } });
    expect(await start(planOf(to(1, 8, 9)))).toMatchObject({ outcome: 'unknown brokers', brokers: [8, 9] });
    expect(await start(planOf({ ...to(1), topic: 'b' }))).toEqual({ outcome: 'unknown topics', topics: ['b'] });
    const beyond = { ...to(1), partition: 2 };
    expect(await start(planOf(beyond))).toEqual({ outcome: 'unknown partitions', partitions: [beyond] });
    expect(cluster.count('AlterPartitionReassignments')).toBe(0);
    expect(cluster.count('IncrementalAlterConfigs')).toBe(0);
  });

  it('starts beside an ongoing reassignment only with the additional option', async () => {
    cluster.moving = [{ name: 'a', partitions: [ON_ITS_WAY] }];
    expect(await start(planOf(to(1, 3)))).toMatchObject({
      outcome: 'already under way',
      reassignments: [{ partition: 0, adding: [3], removing: [1] }],
    });
    expect(await start(planOf(to(1, 3)), { additional: true })).toEqual({ outcome: 'started' });
  });

  it('changes nothing in a dry run, and reports the rollback plan', async () => {
    const steps: ReassignmentStep[] = [];
    const options = { validateOnly: true, throttle: 5, onStep: (step: ReassignmentStep) => steps.push(step) };
    expect(await start(planOf(to(3, 1)), options)).toEqual({ outcome: 'possible' });
    expect(steps).toMatchObject([{ step: 'checked', rollback: { partitions: [to(1, 2)] } }]);
    expect(cluster.configs.size).toBe(0);
  });

  it('throttles the moving replicas until the throttles are cleared', async () => {
    const plan = planOf(to(3, 1));
    expect(await start(plan, { throttle: 0 })).toEqual({ outcome: 'started' });
    expect(Object.fromEntries(cluster.configs.get('2 a') ?? [])).toEqual({
      'leader.replication.throttled.replicas': '0:1,0:2',
      'follower.replication.throttled.replicas': '0:3',
    });
    const rates = { 'leader.replication.throttled.rate': '0', 'follower.replication.throttled.rate': '0' };
    for (const id of [1, 2, 3]) expect(Object.fromEntries(cluster.configs.get(`4 ${id}`) ?? [])).toEqual(rates);
    expect(await cluster.until(clearThrottles(cluster.admin, plan))).toEqual([]);
    expect([...cluster.configs.values()].every((configs) => configs.size === 0)).toBe(true);
  });

  it('sets the throttles of many topics in one request', async () => {
    const names = Array.from({ length: 3_000 }, (_, i) => `many-${i}`);
    for (const name of names) cluster.place(name, [{ replicas: [1] }]);
    const plan = planOf(...names.map((topic) => ({ topic, partition: 0, replicas: [2] })));
    expect(await start(plan, { throttle: 1_000 })).toEqual({ outcome: 'started' });
    await cluster.until(clearThrottles(cluster.admin, plan));
    expect(cluster.configs.has('2 many-2999')).toBe(true);
    expect(cluster.count('IncrementalAlterConfigs')).toBeLessThan(12);
  });

  it('reports the partitions that the controller rejected', async () => {
    cluster.refusals.set('a-1', ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    const refused = await start(planOf(to(3), { ...to(3), partition: 1 }));
    expect(refused).toMatchObject({ outcome: 'refused', partitions: [{ topic: 'a', partition: 1 }] });
  });
});

describe('the move of a replica to another directory', () => {
  const move = { topic: 'a', partition: 0, brokerId: 1, directory: '/d2' };
  const plan: ReassignmentPlan = { partitions: [to(1, 2)], moves: [move] };
  let codes: number[];

  beforeEach(() => {
    codes = [];
    cluster.answers.set('AlterReplicaLogDirs', () => {
      const partitions = [{ partitionIndex: 0, errorCode: codes.shift() ?? 0 }];
      return { results: [{ topicName: 'a', partitions }] };
    });
  });

  it('waits until the replica exists', async () => {
    codes = [ErrorCode.REPLICA_NOT_AVAILABLE, ErrorCode.REPLICA_NOT_AVAILABLE];
    expect(await start(plan)).toEqual({ outcome: 'started' });
    expect(cluster.count('AlterReplicaLogDirs')).toBe(3);
  });

  it('fails at the timeout, and immediately if it is rejected', async () => {
    codes = Array.from({ length: 100 }, () => ErrorCode.REPLICA_NOT_AVAILABLE);
    expect(await start(plan, { timeoutMs: 200 })).toEqual({ outcome: 'moves timed out', moves: [move] });
    codes = [ErrorCode.LOG_DIR_NOT_FOUND];
    expect(await start(plan)).toMatchObject({ outcome: 'move refused', move });
  });

  it.each([
    ['complete', ['/d2']],
    ['cancelled', ['/d1']],
    ['in progress', ['/d1', '/d2']],
    ['elsewhere', ['/d1', '/d3']],
    ['missing', undefined],
  ] as const)('is %s with the replica in %s', async (state, paths) => {
    if (paths === undefined) cluster.directories.delete('1 a 0');
    else cluster.directories.set('1 a 0', paths as unknown as readonly [string, string?]);
    const progress = await cluster.until(reassignmentProgress(cluster.admin, plan));
    expect(progress.moves).toMatchObject([{ state }]);
    expect(progress.anyInProgress).toBe(state === 'in progress' || state === 'elsewhere');
  });

  it('has an unknown state while its broker is down', async () => {
    cluster.kill(3);
    const away = { ...plan, moves: [{ ...move, brokerId: 3 }] };
    const progress = await cluster.until(reassignmentProgress(cluster.admin, away));
    expect(progress.moves).toMatchObject([{ state: 'away', current: null }]);
  });
});

describe('the progress of a partition', () => {
  const stateOf = async (plan: ReassignmentPlan) =>
    (await cluster.until(reassignmentProgress(cluster.admin, plan))).partitions.map(({ state }) => state);

  it('is derived from ongoing reassignments, then from the replicas and their order', async () => {
    expect(await stateOf(planOf(to(1, 2)))).toEqual(['complete']);
    expect(await stateOf(planOf(to(2, 1)))).toEqual(['differs']);
    expect(await stateOf(planOf({ ...to(1), topic: 'gone' }))).toEqual(['differs']);
    cluster.moving = [{ name: 'a', partitions: [ON_ITS_WAY] }];
    expect(await stateOf(planOf(to(1, 2), { ...to(2, 3), partition: 1 }))).toEqual(['in progress', 'complete']);
  });
});

describe('a cancelled reassignment', () => {
  it('lists only the partitions that were moving', async () => {
    const steps: ReassignmentStep[] = [];
    cluster.moving = [{ name: 'a', partitions: [ON_ITS_WAY] }];
    const plan = planOf(to(3, 2), { ...to(1, 2), partition: 1 });
    const options = { onStep: (step: ReassignmentStep) => steps.push(step) };
    expect(await cluster.until(cancelReassignment(cluster.admin, plan, options))).toEqual({ outcome: 'cancelled' });
    expect(steps[0]).toEqual({ step: 'partitions cancelled', partitions: [{ topic: 'a', partition: 0 }] });
    const asked = cluster.requests.find(({ name }) => name === 'AlterPartitionReassignments');
    expect(asked?.body.topics).toMatchObject([{ partitions: [{ partitionIndex: 0, replicas: null }] }]);
  });

  it('reports the rejected partitions and the total count', async () => {
    cluster.moving = [{ name: 'a', partitions: [ON_ITS_WAY] }];
    cluster.refusals.set('a-0', ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
    expect(await cluster.until(cancelReassignment(cluster.admin, planOf(to(3, 2))))).toMatchObject({
      outcome: 'refused',
      count: 1,
      partitions: [{ partition: 0 }],
    });
  });
});
