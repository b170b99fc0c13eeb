/** Runs the services of the compose files with their variables and volumes, but without Docker. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import { Container, createNetwork, volume, WORK } from './containers.ts';
import { output } from './programs.ts';

interface Service {
  readonly environment: Readonly<Record<string, string | number>>;
  readonly volumes: readonly string[];
  readonly entrypoint?: readonly string[];
  readonly healthcheck?: { readonly test: readonly [string, string] };
}

function servicesOf(file: string): Record<string, Service> {
  return parse(fs.readFileSync(`deploy/compose/${file}`, 'utf8'), { merge: true }).services;
}

const FILES = ['one-node.yaml', 'three-nodes.yaml'].map((name) => ({
  name,
  services: Object.entries(servicesOf(name)),
}));
const hosts = [...FILES.flatMap(({ services }) => services.map(([host]) => host)), 'seaweedfs'];
createNetwork(hosts);

function start(file: string, host: string, { environment, volumes, entrypoint }: Service): Promise<Container> {
  const env = Object.fromEntries(Object.entries(environment).map(([name, value]) => [name, String(value)]));
  const mounts = Object.fromEntries(
    volumes.map((text) => [text.split(':')[1], volume(`${file}-${text.split(':')[0]}`)]),
  );
  // SeaweedFS creates sockets in /tmp.
  if (entrypoint !== undefined) mounts['/tmp'] = volume(`${host}-tmp`);
  return Container.start(hosts.indexOf(host), { command: entrypoint ?? ['kts', 'server-start'], env, mounts });
}

async function until(what: string, container: Container, condition: () => boolean): Promise<void> {
  const deadline = Date.now() + 240_000;
  while (!condition()) {
    assert.ok(Date.now() < deadline, `timed out waiting for ${what}\n${container.log.slice(-3000)}`);
    await sleep(1000);
  }
}

async function checkTieredStorage(name: string): Promise<void> {
  const { seaweedfs, kafka } = servicesOf(name) as { seaweedfs: Service; kafka: Service };
  fs.writeFileSync(`${WORK}/bin/weed`, '');
  output('mount', ['--bind', output('which', ['weed']).trim(), `${WORK}/bin/weed`]);
  const store = await start(name, 'seaweedfs', seaweedfs);
  await until('the bucket', store, () => store.exec(['sh', '-c', seaweedfs.healthcheck?.test[1] ?? '']).status === 0);
  const sooner = {
    KAFKA_LOG_INITIAL_TASK_DELAY_MS: 1000,
    KAFKA_LOG_RETENTION_CHECK_INTERVAL_MS: 1000,
    KAFKA_REMOTE_LOG_MANAGER_TASK_INTERVAL_MS: 1000,
  };
  const node = await start(name, 'kafka', { ...kafka, environment: { ...kafka.environment, ...sooner } });
  node.kts(['ready', '--timeout', '240s']);
  const configs = ['--config', 'remote.storage.enable=true', '--config', 'local.retention.ms=1'];
  node.kts(['topics', '--create', '--topic', 'orders', ...configs]);
  node.kts(['console-producer', '--topic', 'orders'], 'paid\n');
  const localStart = () => node.kts(['get-offsets', '--topic', 'orders', '--time', 'earliest-local']);
  await until('the local segment to be deleted', node, () => localStart().includes('orders:0:1'));
  assert.match(node.kts(['console-consumer', '--topic', 'orders', '--from-beginning', '--max-messages', '1']), /paid/);
  assert.ok(!node.log.includes(String(kafka.environment['AWS_SECRET_ACCESS_KEY'])), 'the log contains the secret');
  console.log(`passed: ${name}`);
}

for (const { name, services } of FILES) {
  const containers = await Promise.all(services.map(([host, service]) => start(name, host, service)));
  const [first, last] = [containers[0], containers.at(-1)] as [Container, Container];
  first.kts(['ready', '--brokers', String(services.length), '--timeout', '240s']);
  first.kts(['console-producer', '--topic', 'orders'], 'paid\n');
  assert.match(last.kts(['tail', 'orders']), /paid/);
  assert.match(last.kts(['topics', '--describe']), new RegExp(`ReplicationFactor: ${services.length}`));
  // tiered-storage.yaml reuses the single node's host name.
  if (first === last) await first.stop();
  console.log(`passed: ${name}`);
}
await checkTieredStorage('tiered-storage.yaml');
process.exit(0);
