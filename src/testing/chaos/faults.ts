/** The faults of a chaos run. Each leaves the cluster whole again, and says what it did or why it could do nothing. */
import { counted } from '../../base/plural.ts';
import { listGroups } from '../../client/admin/groups.ts';
import { Deadline, pause } from '../../runtime/scheduling/deadline.ts';
import type { ChaosFault } from '../api/chaos-types.ts';
import type { Member } from '../api/cluster-types.ts';
import type { FaultRule } from '../api/request-types.ts';
import { type GroupView, viewGroup } from '../assertions/group-view.ts';
import type { Cluster } from '../cluster.ts';
import * as brokers from '../events/brokers.ts';
import { removeMember, startRebalance } from '../events/groups.ts';
import { coordinatorPartition, leaderOf, moveLeader } from '../events/leaders.ts';
import { isKitTransaction } from '../events/topics.ts';
import { abortAsTimedOut, openTransactions } from '../events/transactions.ts';
import type { TestNodes } from '../nodes/test-nodes.ts';
import type { LiveIds } from '../requests/live-ids.ts';
import type { Application } from './application.ts';
import type { Step } from './schedule.ts';

/** Longer than the usual interval of automatic commits. */
const MATCH_MS = 7_000;
const TRANSACTION_SEARCH_MS = 1_000;
const POLL_MS = 5;
const SLOW_WRITE_MS = 50;
const COMMITS = ['OffsetCommit', 'EndTxn'];

export interface FaultContext {
  readonly cluster: Cluster;
  readonly input: string;
  readonly output: string;
  readonly application: Application | null;
}

/** The result of a fault that found nothing to affect. */
export class Skipped {
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

type Fault = (context: FaultContext, step: Step) => Promise<string | Skipped>;
type Group = GroupView & { readonly id: string };

const NO_GROUP = new Skipped('no group has members');

const pick = <T>(items: readonly T[], { choice }: Step): T | undefined => items[choice % items.length];

function activeGroups(nodes: TestNodes): Promise<Group[]> {
  return nodes.untilClient('the list of groups', async (client) => {
    const ids = (await listGroups(client)).map(({ id }) => id).sort();
    const views = await Promise.all(ids.map(async (id) => ({ id, ...(await viewGroup(client, id)) })));
    return views.filter((view): view is Group => (view.members?.length ?? 0) > 0);
  });
}

function pickPartition({ cluster, input, output }: FaultContext, step: Step): { topic: string; partition: number } {
  const all = [input, output].flatMap((topic) =>
    cluster.nodes.topic(topic).partitions.map(({ partitionId: partition }) => ({ topic, partition })),
  );
  return pick(all, step) as (typeof all)[number];
}

/** The fault strikes the leader of one of the two topics' partitions, so that it always concerns the application. */
function onLeader(text: string, begin: (nodes: TestNodes, id: number) => unknown, end: typeof begin): Fault {
  return async (context, step) => {
    const { nodes } = context.cluster;
    const target = pickPartition(context, step);
    const id = leaderOf(nodes, target);
    await begin(nodes, id);
    await pause(nodes.runtime, step.holdMs);
    await end(nodes, id);
    return `${text} broker ${id}, the leader of ${target.topic}-${target.partition}, for ${step.holdMs} ms`;
  };
}

/** Waits until the rule has affected one request, and then calls `matched` while the rule still holds. */
async function withRule({ cluster }: FaultContext, rule: FaultRule, matched = async () => {}): Promise<boolean> {
  const { nodes, faults } = cluster;
  const fault = faults.add({ ...rule, times: 1, optional: true });
  try {
    for (
      const deadline = new Deadline(nodes.runtime, MATCH_MS);
      fault.matches === 0;
      await pause(nodes.runtime, POLL_MS)
    ) {
      if (deadline.passed) return false;
    }
    await matched();
    return true;
  } finally {
    faults.remove(fault);
  }
}

const noRequest = (what: string) => new Skipped(`the application sent no ${what} within ${MATCH_MS / 1000} s`);

/** Does at once what the timeouts of a dead application's sessions and transactions would do. `survivors` are spared. */
export async function cleanUpAfterCrash(nodes: TestNodes, survivors?: LiveIds): Promise<void> {
  for (const { id, type, members } of await activeGroups(nodes)) {
    for (const { memberId } of members) if (!survivors?.has(memberId)) await removeMember(nodes, id, type, memberId);
  }
  for (const id of await openTransactions(nodes))
    if (!isKitTransaction(id) && !survivors?.has(id)) await abortAsTimedOut(nodes, id);
}

/** `rule` holds back a commit, or its response, until the application is dead. */
function crash(text: string, rule?: FaultRule): Fault {
  return async (context) => {
    const application = context.application as Application;
    if (rule === undefined) await application.kill();
    else if (!(await withRule(context, rule, () => application.kill()))) return noRequest('commit');
    await cleanUpAfterCrash(context.cluster.nodes);
    await application.start();
    return `killed the application${text}, and restarted it`;
  };
}

const HOLD_COMMIT = { api: COMMITS, delayMs: MATCH_MS };

export const FAULTS: Readonly<Record<ChaosFault, Fault>> = {
  'kill-broker': onLeader('killed', brokers.killBroker, brokers.restartBroker),
  'restart-broker': onLeader('stopped', brokers.stopBroker, brokers.restartBroker),
  'freeze-broker': onLeader('froze', (nodes, id) => brokers.freezeBroker(nodes, id, true), brokers.unfreezeBroker),
  'cut-network': (context, step) => {
    // A leader that still has its clients is the harder case, but a single broker has no other link.
    const [from, text] =
      context.cluster.nodes.brokers.length > 1
        ? (['nodes', 'other nodes'] as const)
        : (['clients', 'clients'] as const);
    const cut = (nodes: TestNodes, id: number) => brokers.cutNetwork(nodes, id, [from], true);
    return onLeader(`cut the ${text} off`, cut, brokers.healNetwork)(context, step);
  },
  'fill-disk': onLeader('filled the disk of', brokers.fillDisk, brokers.restoreDisk),
  'slow-disk': onLeader(
    'slowed the disk of',
    (nodes, id) => brokers.slowDisk(nodes, id, SLOW_WRITE_MS),
    brokers.restoreDisk,
  ),
  disconnect: async ({ cluster: { nodes } }) => {
    const count = nodes.network.disconnectClients(nodes.brokers.map(({ id }) => id));
    return count === 0 ? new Skipped('no client was connected') : `closed ${counted(count, 'client connection')}`;
  },
  'move-leader': async (context, step) => {
    const target = pickPartition(context, step);
    return `moved the leader of ${target.topic}-${target.partition} to broker ${await moveLeader(context.cluster.nodes, target)}`;
  },
  'move-coordinator': async ({ cluster: { nodes } }, step) => {
    const group = pick(await activeGroups(nodes), step)?.id;
    if (group === undefined) return NO_GROUP;
    return `moved the coordinator of group ${group} to broker ${await moveLeader(nodes, await coordinatorPartition(nodes, { group }))}`;
  },
  rebalance: async ({ cluster: { nodes } }, step) => {
    const group = pick(await activeGroups(nodes), step);
    if (group === undefined) return NO_GROUP;
    if (group.type === 'Share' || group.type === 'Streams')
      return new Skipped(`${group.id} is a ${group.type.toLowerCase()} group`);
    await startRebalance(nodes, group.id, group.type);
    return `forced a rebalance of group ${group.id}`;
  },
  'evict-member': async ({ cluster: { nodes } }, step) => {
    const group = pick(await activeGroups(nodes), step);
    if (group === undefined) return NO_GROUP;
    const { memberId, clientId } = pick(group.members, step) as Member;
    await removeMember(nodes, group.id, group.type, memberId);
    return `evicted client ${clientId} from group ${group.id}`;
  },
  'time-out-transaction': async ({ cluster: { nodes } }, step) => {
    for (
      const deadline = new Deadline(nodes.runtime, TRANSACTION_SEARCH_MS);
      !deadline.passed;
      await pause(nodes.runtime, POLL_MS)
    ) {
      const id = pick((await openTransactions(nodes)).filter((one) => !isKitTransaction(one)).sort(), step);
      if (id !== undefined && (await abortAsTimedOut(nodes, id))) return `timed out the transaction of ${id}`;
    }
    return new Skipped('no transaction was open');
  },
  'produce-error': async (context, step) => {
    const error = pick(['NOT_LEADER_OR_FOLLOWER', 'NOT_ENOUGH_REPLICAS', 'KAFKA_STORAGE_ERROR'], step);
    const isApplied = await withRule(context, { api: 'Produce', topic: context.output, error });
    return isApplied ? `rejected a Produce request with ${error}` : noRequest('Produce request');
  },
  'lose-produce-response': async (context) => {
    const isApplied = await withRule(context, { api: 'Produce', topic: context.output, loseResponse: true });
    return isApplied ? 'applied a Produce request and lost its response' : noRequest('Produce request');
  },
  'lose-commit-response': async (context) =>
    (await withRule(context, { api: COMMITS, loseResponse: true }))
      ? 'applied a commit and lost its response'
      : noRequest('commit'),
  crash: crash(''),
  'crash-before-commit': crash(' before its commit was applied', { ...HOLD_COMMIT, disconnect: true }),
  'crash-after-commit': crash(' after its commit was applied', { ...HOLD_COMMIT, afterApplying: true }),
};
