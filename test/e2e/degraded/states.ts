/**
 * Clusters with the same topics and groups, each in another unhealthy state. KTS_DEGRADED_ENGINE=kafka runs them on
 * Apache Kafka.
 */

import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Acl,
  alterShareGroupOffsets,
  type Client,
  connect,
  createDelegationToken,
  OffsetSpec,
} from '../../../src/entry/client.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { DESCRIBE_CLUSTER } from '../cluster/support/apis.ts';
import { type Engine, type Roles, TestCluster } from '../cluster/support/nodes.ts';

export const ENGINE = (process.env['KTS_DEGRADED_ENGINE'] ?? 'kts') as Engine;

export const STATES = [
  'healthy',
  'offline partition',
  'lost quorum',
  'lost quorum and broker',
  'open transaction',
  'missing permission',
  'uncommitted partition',
] as const;
export type State = (typeof STATES)[number];

/** What is true in a state. Partition 0 of every topic is on broker 1, and partition 1 on broker 2. */
export interface Facts {
  /** orders-0 holds 10 committed records around a transaction of one record, and its abort marker unless it is open. */
  readonly end0: number;
  /** The groups that the user may see. Broker 1 coordinates `shipping` and `couriers`, and broker 2 `billing`. */
  readonly groups: readonly string[];
}

export interface Degraded extends Facts {
  readonly cluster: TestCluster;
  readonly bootstrap: string;
  /** The SASL listener of broker 1, which accepts PLAIN with the user `alice` and the password `secret`. */
  readonly saslBootstrap: string;
  close(): Promise<void>;
}

export const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const HOUR_MS = 3_600_000;
const ROLES: Readonly<Partial<Record<State, readonly Roles[]>>> = {
  'lost quorum': ['broker,controller', 'broker', 'controller'],
  'lost quorum and broker': ['broker,controller', 'broker,controller'],
};
const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
};
const PROPERTIES = {
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '2',
  'share.coordinator.state.topic.num.partitions': '1',
  'delegation.token.secret.key': 'secret',
};

export async function until(condition: () => Promise<boolean>): Promise<void> {
  const deadline = Date.now() + 60_000;
  while (!(await condition().catch(() => false))) {
    if (Date.now() > deadline) throw new Error(`the cluster did not reach the state ${condition}`);
    await sleep(50);
  }
}

/** Starts the nodes, and returns the address of a SASL listener that it adds to broker 1. */
async function startWithSasl(cluster: TestCluster): Promise<string> {
  const node = cluster.node(1);
  const address = `${cluster.network.hostOf(1)}:${await cluster.network.freePort(1)}`;
  cluster.writeProperties(node, {
    listeners: `PLAINTEXT://${node.brokerAddress},CONTROLLER://${node.controllerAddress},SASL://${address}`,
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT',
    'listener.name.sasl.sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl.plain.sasl.jaas.config': `${PLAIN_MODULE} required user_alice="secret";`,
  });
  await cluster.startAll();
  return address;
}

async function createData(client: Client, coordinators: readonly number[]): Promise<void> {
  const configs = { 'cleanup.policy': 'compact' };
  await client.createTopics([
    ...['orders', 'secret'].map((name) => ({ name, assignment: [[1], [2]] })),
    { name: 'audit', assignment: [[1]] },
    ...['__consumer_offsets', '__transaction_state'].map((name) => ({
      name,
      assignment: coordinators.map((id) => [id]),
      configs,
    })),
    { name: '__share_group_state', assignment: [[1]] },
  ]);
}

async function createToken(bootstrapServers: string): Promise<void> {
  await using alice = connect({
    bootstrapServers,
    sasl: { mechanism: 'PLAIN', username: 'alice', password: 'secret' },
  });
  await createDelegationToken(alice.admin);
}

function send(client: Client, topic: string, partition: number, count: number): Promise<unknown> {
  const timestamp = Date.now() - 6 * HOUR_MS;
  const records = Array.from({ length: count }, (_, i) => ({ partition, timestamp, value: `record ${i}` }));
  return client.producer().sendAll(topic, records);
}

function allow(type: Acl['resource']['type'], name: string, user: string, operation: Acl['entry']['operation']): Acl {
  const entry = { principal: `User:${user}`, host: '*', operation, permission: 'ALLOW' } as const;
  return { resource: { type, name, pattern: 'LITERAL' }, entry };
}

/** A resource with an ACL is closed to everything that the ACL does not allow. */
async function restrict(client: Client, cluster: TestCluster): Promise<void> {
  await client.admin.createAcls([
    allow('TOPIC', 'orders', 'ANONYMOUS', 'DESCRIBE'),
    allow('TOPIC', 'secret', 'other', 'ALL'),
    allow('GROUP', 'billing', 'other', 'ALL'),
    allow('CLUSTER', 'kafka-cluster', 'ANONYMOUS', 'CLUSTER_ACTION'),
  ]);
  for (const { brokerAddress: bootstrapServers } of cluster.brokers) {
    await using one = connect({ bootstrapServers });
    await until(() =>
      one.admin.describeAcls().then(
        () => false,
        () => true,
      ),
    );
  }
}

async function degrade(state: State, client: Client, cluster: TestCluster): Promise<void> {
  if (state === 'missing permission') await restrict(client, cluster);
  if (state === 'offline partition') {
    await cluster.node(2).stop();
    await until(async () => (await client.describeTopics(['orders']))[0]?.partitions[1]?.leader === -1);
  }
  if (state === 'lost quorum' || state === 'lost quorum and broker') {
    await cluster.nodes.at(-1)?.kill();
    // A leader that has lost its majority still responds for a few seconds.
    const { controllerAddress } = cluster.node(1);
    const request = { includeClusterAuthorizedOperations: false, endpointType: 2 };
    const controller = () => cluster.probe.ask(controllerAddress, DESCRIBE_CLUSTER, request);
    await until(async () => (await controller()).controllerId !== 1);
    await using impatient = connect({
      bootstrapServers: cluster.node(1).brokerAddress,
      apiTimeoutMs: 1_000,
      logger: null,
    });
    await until(() =>
      impatient.admin.describeQuorum().then(
        () => false,
        () => true,
      ),
    );
  }
  if (state === 'uncommitted partition') {
    const consumer = client.consumer({ groupId: 'shipping', autoCommit: false, offsetReset: 'latest' });
    consumer.subscribe(['orders', 'audit']);
    await until(async () => {
      await consumer.poll(50);
      return consumer.assignment.length === 3;
    });
  }
}

/** `coordinators` are the brokers of the two partitions of each coordinator's topic. */
export async function startDegraded(state: State, coordinators = [1, 2]): Promise<Degraded> {
  process.env['KTS_SOURCE'] = KTS_SOURCE;
  const nodes = (ROLES[state] ?? ['broker,controller', 'broker']).map((roles, index) => ({
    id: index + 1,
    engine: ENGINE,
    roles,
  }));
  // Until an authorizer has read the metadata log, it rejects the votes that several controllers need to start.
  const properties = { ...PROPERTIES, ...(!(state in ROLES) && AUTHORIZER) };
  const cluster = await TestCluster.make({ nodes, properties, quorum: 'static' });
  const bootstrap = cluster.node(1).brokerAddress;
  const client = connect({ bootstrapServers: bootstrap, logger: null });
  const close = async () => {
    await client.close({ timeoutMs: 0 }).catch(() => undefined);
    await cluster.close();
  };
  try {
    const saslBootstrap = await startWithSasl(cluster);
    await createToken(saslBootstrap);
    await createData(client, coordinators);
    await Promise.all([send(client, 'orders', 0, 5), send(client, 'orders', 1, 20), send(client, 'audit', 0, 3)]);
    const writer = client.producer({ transactionalId: 'payments', transactionTimeoutMs: 900_000 });
    await writer.initTransactions();
    writer.beginTransaction();
    await writer.send({ topic: 'orders', partition: 0, value: 'uncommitted' });
    await send(client, 'orders', 0, 5);
    const end0 = state === 'open transaction' ? 11 : 12;
    if (state !== 'open transaction') await writer.abortTransaction();
    const latest = [{ topic: 'orders', partition: 0, timestamp: OffsetSpec.latest }];
    await until(async () => (await client.admin.listOffsets(latest)).get('orders-0')?.offset === end0);
    const offsets = [end0, 5].map((offset, partition) => ({ topic: 'orders', partition, offset }));
    for (const group of ['billing', 'shipping']) await client.admin.alterGroupOffsets(group, offsets);
    await until(async () => {
      await alterShareGroupOffsets(client.admin, 'couriers', offsets);
      return true;
    });
    await degrade(state, client, cluster);
    return {
      cluster,
      bootstrap,
      saslBootstrap,
      close,
      end0,
      groups: state === 'missing permission' ? ['shipping'] : ['billing', 'shipping'],
    };
  } catch (error) {
    await close();
    throw error;
  }
}
