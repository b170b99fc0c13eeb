/** The cluster on which the actions work: which faults it has, clients for it, and waits that suit its state. */
import type { Partition } from '../../../broker/partition/partition.ts';
import { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { isInternalTopic } from '../../../coordinator/internal-topics.ts';
import type { Sockets } from '../../../runtime/runtime.ts';
import { Deadline, unlessLate } from '../../../runtime/scheduling/deadline.ts';
import type { Cluster } from '../../testing/cluster.ts';
import { listText, notFoundError, stateError } from '../../testing/errors.ts';
import { allNodes } from '../../testing/inspection/quorum.ts';
import type { TestNode } from '../../testing/nodes/test-node.ts';
import { NotYet, type TestNodes } from '../../testing/nodes/test-nodes.ts';

/** Stands for "never" in a timeout. It is two weeks, which a 32-bit timer can hold. */
export const NEVER_MS: number = 14 * 24 * 3_600_000;
/** How long an action waits for something that a fault may prevent. */
const FAULT_WAIT_MS = 4_000;
/** The clients notice a new leader or a new partition soon, and wait for a response for as long as a fault lasts. */
const CLIENT_TIMING = {
  metadataMaxAgeMs: 1_000,
  connectionsMaxIdleMs: NEVER_MS,
  requestTimeoutMs: NEVER_MS,
  retryBackoffMs: 20,
  retryBackoffMaxMs: 200,
  reconnectBackoffMs: 20,
  reconnectBackoffMaxMs: 200,
};

export function portOf({ node }: TestNode): number {
  return node.listeners[0]?.port ?? 0;
}

export class Stage {
  readonly cluster: Cluster;
  readonly nodes: TestNodes;
  readonly all: readonly TestNode[];
  readonly cutOff: Set<number> = new Set();
  /** The paused brokers, each with the function that resumes its replication. */
  readonly paused: Map<number, () => void> = new Map();

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.nodes = cluster.nodes;
    this.all = allNodes(this.nodes);
  }

  node(id: number): TestNode {
    const found = this.all.find((node) => node.id === id);
    if (found !== undefined) return found;
    throw notFoundError(`there is no node ${id}; the nodes are ${listText(this.all.map((node) => node.id))}`);
  }

  /** Whether the node is neither killed nor cut off. */
  isLive(id: number): boolean {
    return !this.cutOff.has(id) && this.all.some((node) => node.id === id && node.state !== 'stopped');
  }

  get liveBrokers(): TestNode[] {
    return this.nodes.brokers.filter(({ id }) => this.isLive(id));
  }

  get hasQuorum(): boolean {
    const { controllers } = this.nodes;
    return controllers.filter(({ id }) => this.isLive(id)).length > controllers.length / 2;
  }

  requireQuorum(what: string): void {
    if (!this.hasQuorum)
      throw stateError(`cannot ${what} without a majority of the controllers; start or reconnect one`);
  }

  /** The partitions that live brokers lead, of one topic or of all. */
  leaders(topic?: string): Partition[] {
    return this.liveBrokers
      .map(({ broker }) => broker.services.replicas)
      .flatMap((replicas) => (topic === undefined ? [...replicas.all()] : replicas.partitionsOf(topic)))
      .filter(({ isLeader }) => isLeader);
  }

  canFetch(broker: number, topic: string): boolean {
    return this.isLive(broker) && (!this.paused.has(broker) || isInternalTopic(topic));
  }

  /** Whether the high watermark waits for a follower that does not fetch, or for a large enough ISR. */
  isStalled({ isr, leader, topic, requiredInsync }: Partition): boolean {
    return isr.length < requiredInsync || isr.some((id) => id !== leader && !this.canFetch(id, topic));
  }

  /** The client cannot reach a broker that is cut off, whose stale metadata would make outcomes a matter of chance. */
  connect(clientId: string): ClusterClient {
    if (this.liveBrokers.length === 0) throw stateError('no broker is available; start or reconnect one');
    const { runtime } = this.nodes;
    const sockets: Sockets = {
      listen: (options, accept) => runtime.sockets.listen(options, accept),
      connect: async (options) => {
        if (this.liveBrokers.some((node) => portOf(node) === options.port)) return runtime.sockets.connect(options);
        throw Object.assign(new Error('the broker is killed or cut off'), { code: 'ECONNREFUSED' });
      },
    };
    const { bootstrapServers } = this.cluster;
    const settings = { bootstrapServers, clientId, metricsPush: false, ...CLIENT_TIMING };
    return new ClusterClient({ runtime: { ...runtime, sockets }, settings });
  }

  /** Without a fault, only a slow machine can delay an outcome, so the deadline is generous. */
  deadline(): Deadline {
    const hasFault = this.paused.size > 0 || this.all.some(({ id }) => !this.isLive(id));
    return new Deadline(this.nodes.runtime, hasFault ? FAULT_WAIT_MS : this.nodes.timeoutMs);
  }

  /** Waits for a condition that may never hold. That is no error, because the page shows the state either way. */
  async expect(condition: () => boolean, deadline: Deadline = this.deadline()): Promise<void> {
    await this.nodes.until('the action', () => condition() || deadline.passed || new NotYet('it is running'), NEVER_MS);
  }

  /** Rejects if the work takes too long. The work may still succeed later. */
  async inTime<T>(what: string, work: Promise<T>): Promise<T> {
    const late = Symbol('late');
    const result = await unlessLate(this.nodes.runtime, this.deadline().leftMs, work, late);
    if (result !== late) return result as T;
    throw stateError(`the cluster did not ${what} in time; start, resume or reconnect its nodes`);
  }
}
