/** The environment in which scenarios are replayed: a broker, a scratch directory and setup helpers. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLogger } from '../../../src/base/logger.ts';
import { connect } from '../../../src/entry/client.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { type EmbeddedNode, startEmbeddedNode } from '../../../src/server/embedded-node.ts';
import { freePort } from '../../support/free-port.ts';
import '../../support/whole-node.ts';
import { runTool } from '../../support/run-tool.ts';
import type { Substitutions } from '../../support/transcripts.ts';

export interface World extends AsyncDisposable {
  readonly bootstrap: string;
  readonly values: Substitutions;
  readonly scratch: string;
  /** Whether the broker is Apache Kafka. */
  readonly isKafka: boolean;
  /** Resolves once the broker has applied every change that the controller has acknowledged. */
  untilMetadataApplied?(): Promise<void>;
  /** Starts a producer that leaves its transaction open. Resolves with a function that stops the producer. */
  openTransaction(transactionalId: string, topic: string): Promise<() => Promise<void>>;
  /** Starts a group member that uses the consumer protocol. Resolves with a function that stops it. */
  newGroupMember?(group: string, topic: string, clientId: string): Promise<() => Promise<void>>;
}

/** The recorded clients do not authenticate, and have all permissions. */
export const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

/** The recordings show the minimum versions of Kafka 4. */
export const KAFKA_4_VERSIONS = { 'kts.old.request.versions': 'false' };

/** Returns free addresses for runs that start a node. */
export async function freshAddresses(): Promise<Substitutions> {
  return { FRESH: `localhost:${await freePort()}`, FRESH_CONTROLLER: `localhost:${await freePort()}` };
}

/** Returns the placeholder values common to all worlds, plus the addresses in `named`. */
export function worldValues(bootstrap: string, named: Substitutions, scratch: string): Substitutions {
  return {
    BOOTSTRAP: bootstrap,
    BOOTSTRAP_PORT: bootstrap.split(':')[1] as string,
    DIR: scratch,
    UNREACHABLE: 'localhost:1',
    UNREACHABLE_PORT: '1',
    CLUSTER_ID: 'abcdefghijklmnopqrstuv',
    CLUSTER_ID3: 'abcdefghijklmnopqrstuw',
    ...named,
  };
}

export function scratchDirectory(): string {
  return mkdtempSync(join(tmpdir(), 'kts-transcripts-'));
}

/**
 * Starts two embedded brokers: one with an authorizer, and one without an authorizer, automatic topic creation or topic
 * deletion.
 */
export async function embeddedWorld(): Promise<World> {
  const scratch = scratchDirectory();
  const start = (name: string, properties: Readonly<Record<string, string>>): Promise<EmbeddedNode> =>
    startEmbeddedNode({
      dataDirectory: join(scratch, name),
      port: 0,
      controllerPort: 0,
      overrides: new Map(Object.entries({ 'group.initial.rebalance.delay.ms': '0', ...properties })),
      runtime: nodeRuntime,
      // Prints nothing, but has levels that can be changed.
      logger: createLogger({ name: 'kafka.server.KafkaApis', nowMs: () => 0, write: () => undefined }),
      hostname: 'localhost',
      onFatal: (cause) => {
        throw cause;
      },
    });
  const broker = await start('broker', { 'offsets.topic.num.partitions': '5', ...AUTHORIZER, ...KAFKA_4_VERSIONS });
  const noAuto = await start('no-auto', { 'auto.create.topics.enable': 'false', 'delete.topic.enable': 'false' });
  const fresh = await freshAddresses();
  const others = { NO_AUTO: noAuto.bootstrapServers, NO_AUTHORIZER: noAuto.bootstrapServers };
  const bootstrap = broker.bootstrapServers;
  const controller = `127.0.0.1:${broker.listeners.find(({ name }) => name === 'CONTROLLER')?.port}`;
  return {
    bootstrap,
    values: worldValues(bootstrap, { ...fresh, ...others, CONTROLLER: controller }, scratch),
    scratch,
    isKafka: false,
    openTransaction: (id, topic) => openTransaction(bootstrap, id, topic),
    [Symbol.asyncDispose]: async () => {
      await Promise.all([broker.stop(), noAuto.stop()]);
      rmSync(scratch, { recursive: true, force: true });
    },
  };
}

async function openTransaction(bootstrap: string, transactionalId: string, topic: string) {
  const client = connect({ bootstrapServers: bootstrap });
  const producer = client.producer({ transactionalId });
  await producer.initTransactions();
  producer.beginTransaction();
  await producer.send({ topic, value: 'ABCDEFGHIJ' });
  return () => client.close();
}

/** Runs a command in default mode, and throws if it fails. */
export async function runKts(bootstrap: string, words: readonly string[], stdin = ''): Promise<string> {
  const run = await runTool([...words, '--bootstrap-server', bootstrap], { stdin });
  if (run.exitCode !== 0) throw new Error(`${words.join(' ')}: ${run.stderr}`);
  return run.stdout;
}

/** Deletes the matching topics, by default all but __consumer_offsets. A later write cannot reach the old topics. */
export async function deleteTopics(world: World, pattern = '(?!__consumer_offsets$).*'): Promise<void> {
  // Only in strict mode does a pattern delete the internal topics that it matches.
  const words = ['topics', '--delete', '--if-exists', '--topic', pattern, '--bootstrap-server', world.bootstrap];
  const { exitCode, stdout, stderr } = await runTool(words, { mode: 'strict' });
  if (exitCode !== 0) throw new Error(`${words.join(' ')}: ${stdout}${stderr}`);
  await world.untilMetadataApplied?.();
}
