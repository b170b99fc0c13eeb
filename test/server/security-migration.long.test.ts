/**
 * Adds TLS and users to an open cluster without downtime, in the steps of Kafka's documentation: add a second listener
 * to every node, move inter-broker traffic to it, move the clients, and finally remove the open listener.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, it } from 'vitest';
import { type Client, connect } from '../../src/entry/client.ts';
import { certificate, certificatePath, PASSWORD } from '../support/certificates/certificates.ts';
import { freePort } from '../support/free-port.ts';
import { type Role, TestCluster } from './cluster-harness.ts';

const BOTH: readonly Role[] = ['broker', 'controller'];
const TOPIC = 'orders';
const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';

const SECURED = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SECURE:SASL_SSL',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.secure.plain.sasl.jaas.config': `${PLAIN} username="node" password="node-secret" user_node="node-secret" user_alice="alice-secret";`,
  'ssl.keystore.location': certificatePath('node.jks'),
  'ssl.keystore.password': PASSWORD,
  'ssl.truststore.location': certificatePath('trust.jks'),
  'ssl.truststore.password': PASSWORD,
};

let cluster: TestCluster;
afterEach(() => cluster.remove());

/** Writes records one at a time, each acknowledged by at least two replicas. */
class Load {
  readonly acknowledged: string[] = [];
  readonly #client: Client;
  readonly #done: Promise<void>;
  #isOver = false;

  constructor(client: Client, name: string) {
    this.#client = client;
    this.#done = this.#run(name);
  }

  async #run(name: string): Promise<void> {
    const producer = this.#client.producer();
    for (let i = 0; !this.#isOver; i++) {
      await producer.send({ topic: TOPIC, value: `${name}${i}` });
      this.acknowledged.push(`${name}${i}`);
      await sleep(2);
    }
  }

  async stop(): Promise<readonly string[]> {
    this.#isOver = true;
    await this.#done;
    await this.#client.close();
    return this.acknowledged;
  }
}

async function restartAll(more: (id: number) => Readonly<Record<string, string>>, client: Client): Promise<void> {
  for (const member of cluster.members) {
    await member.stop();
    await member.start(more(member.id));
    const isWhole = async () => {
      const [topic] = await client.describeTopics([TOPIC]);
      return topic?.partitions.every(({ isr }) => isr.length === cluster.members.length);
    };
    await expect.poll(isWhole, { timeout: 60_000 }).toBe(true);
  }
}

it('loses no record and no client while migrating to SASL_SSL', { timeout: 300_000 }, async () => {
  cluster = await TestCluster.of({ 1: BOTH, 2: BOTH, 3: BOTH }, { 'min.insync.replicas': '2' });
  await cluster.start();
  const ports = new Map(await Promise.all(cluster.members.map(async ({ id }) => [id, await freePort()] as const)));
  const controller = (id: number) => `CONTROLLER://${cluster.member(id).controllerAddress}`;
  const secure = (id: number) => `SECURE://127.0.0.1:${ports.get(id)}`;
  const both = (id: number) => `PLAINTEXT://${cluster.member(id).address},${secure(id)},${controller(id)}`;
  const open = cluster.client();
  await open.createTopics([{ name: TOPIC, partitions: 3, replicationFactor: 3 }]);
  const before = new Load(cluster.client(), 'open');

  await restartAll((id) => ({ ...SECURED, listeners: both(id), 'inter.broker.listener.name': 'PLAINTEXT' }), open);
  const login = {
    bootstrapServers: [...ports.values()].map((port) => `127.0.0.1:${port}`),
    tls: { ca: certificate('authority').cert },
    sasl: { mechanism: 'plain', username: 'alice', password: 'alice-secret' },
  } as const;
  const after = new Load(connect(login), 'secure');
  await restartAll((id) => ({ ...SECURED, listeners: both(id), 'inter.broker.listener.name': 'SECURE' }), open);
  const acknowledged = [...(await before.stop())];
  await using client = connect(login);
  const last = (id: number) => ({
    listeners: `${secure(id)},${controller(id)}`,
    'inter.broker.listener.name': 'SECURE',
  });
  await restartAll((id) => ({ ...SECURED, ...last(id) }), client);
  acknowledged.push(...(await after.stop()));

  const consumer = client.consumer({ groupId: 'readers', offsetReset: 'earliest' });
  consumer.subscribe([TOPIC]);
  const values: string[] = [];
  for await (const { value } of consumer) if (values.push(String(value)) === acknowledged.length) break;
  expect(values.sort()).toEqual(acknowledged.sort());
});
