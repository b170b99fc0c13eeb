/** An operator's mistakes while nodes join and leave: cloned disks, wrong addresses, removed files and lost brokers. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { freePort } from '../support/free-port.ts';
import { runTool } from '../support/run-tool.ts';
import { Member, type Role, TestCluster } from './cluster-harness.ts';

const BOTH: readonly Role[] = ['broker', 'controller'];
const WAIT = { timeout: 30_000, interval: 20 };
const QUICK = { 'broker.heartbeat.interval.ms': '200', 'broker.session.timeout.ms': '3000' };

async function start(roles: Record<number, readonly Role[]>, properties: Record<string, string> = {}) {
  const cluster = await TestCluster.of(roles, { ...QUICK, ...properties });
  onTestFinished(() => cluster.remove());
  await cluster.start();
  const kts = (line: string, stdin?: string) =>
    runTool([...line.split(' '), '--bootstrap-server', cluster.member(1).address], { stdin });
  return { cluster, kts };
}

/** Returns a node with other ports and a copy of a member's directory, and the properties to start it with. */
async function cloneOf(cluster: TestCluster, original: Member, id: number) {
  const clone = new Member(cluster, id, original.roles, { broker: await freePort(), controller: await freePort() });
  onTestFinished(() => clone.end());
  const directory = path.join(cluster.root, 'clone');
  fs.cpSync(original.logDirs[0] as string, directory, { recursive: true });
  const meta = path.join(directory, 'meta.properties');
  fs.writeFileSync(meta, fs.readFileSync(meta, 'utf8').replace(/^node.id=.*/m, `node.id=${id}`));
  return { clone, properties: { 'log.dirs': directory } };
}

it('says on both sides why a cloned broker is rejected', async () => {
  const { cluster } = await start({ 1: BOTH, 2: ['broker'] });
  const { clone, properties } = await cloneOf(cluster, cluster.member(2), 3);
  await expect(clone.start(properties)).rejects.toMatchObject({
    message: expect.stringMatching(/INVALID_REGISTRATION \(.*2.*\)/),
    hint: expect.stringContaining('cloned'),
  });
  const rejections = cluster.member(1).lines.filter((line) => line.includes('Rejected the registration of broker 3'));
  expect(rejections).toEqual([expect.stringContaining('WARN')]);
});

it.each([
  ['a broker', { 1: BOTH, 2: ['broker'] }, {}],
  ['a broker of a dynamic quorum', { 1: BOTH, 2: ['broker'] }, { dynamic: 'true' }],
  ['a voter', { 1: BOTH, 2: BOTH, 3: BOTH }, {}],
] as const)('ends the start of %s that has another cluster id', async (_, roles, properties) => {
  const { cluster } = await start(roles, properties);
  const member = cluster.member(2);
  await member.stop();
  const meta = path.join(member.logDirs[0] as string, 'meta.properties');
  fs.writeFileSync(meta, fs.readFileSync(meta, 'utf8').replace(/^cluster.id=.*/m, 'cluster.id=Z2m4mKBFQvmNMZ2rQ0aQ3A'));
  await expect(member.start()).rejects.toThrow(/different.*Z2m4mKBF|Z2m4mKBF.*different/);
});

it('does not start a clone of a running controller', async () => {
  const { cluster } = await start({ 1: BOTH, 2: BOTH, 3: BOTH }, { dynamic: 'true' });
  const original = cluster.member(2);
  const { clone, properties } = await cloneOf(cluster, original, 2);
  await expect(clone.start(properties)).rejects.toThrow(`is already running at ${original.controllerAddress}`);
});

it("stores a controller's new address only if it responds there", async () => {
  const properties = { dynamic: 'true', 'controller.quorum.fetch.timeout.ms': '600' };
  const { cluster, kts } = await start({ 1: BOTH, 2: BOTH, 3: BOTH }, properties);
  const member = cluster.member(2);
  const restartWith = async (address: string) => {
    await member.stop();
    await member.start({ 'advertised.listeners': `PLAINTEXT://${member.address},CONTROLLER://${address}` });
  };
  const status = async () => (await kts('metadata-quorum describe --status')).stdout;
  const wrong = `127.0.0.1:${await freePort()}`;
  await restartWith(wrong);
  const isReported = () => cluster.members.some((one) => one.said(/WARN.*Controller 2 advertises .* does not respond/));
  await vi.waitFor(() => expect(isReported()).toBe(true), WAIT);
  await vi.waitFor(async () => expect(await status()).toContain(member.controllerAddress), WAIT);
  const renamed = member.controllerAddress.replace('127.0.0.1', 'localhost');
  await restartWith(renamed);
  await vi.waitFor(async () => expect(await status()).toContain(renamed), WAIT);
});

it('drains what it can of a lost broker, and calls that broker offline', async () => {
  const { cluster, kts } = await start({ 1: BOTH, 2: ['broker'], 3: ['broker'] });
  await kts('topics --create payments --replica-assignment 1:3');
  await kts('topics --create scratch --replica-assignment 3');
  await cluster.member(3).stop();
  await vi.waitFor(async () => expect((await kts('topics --describe scratch')).stdout).toContain('Leader: none'), WAIT);
  const plan = JSON.stringify({ version: 1, partitions: [{ topic: 'payments', partition: 0, replicas: [2, 3] }] });
  const file = path.join(cluster.root, 'plan.json');
  fs.writeFileSync(file, plan);
  for (const line of [
    `reassign-partitions --execute --reassignment-json-file ${file}`,
    'configs --describe --broker 3 --all',
  ]) {
    expect((await kts(line)).stderr).toContain('broker 3 is offline');
  }
  expect(await kts('balance --drain 3 --execute')).toMatchObject({
    exitCode: 6,
    stderr: expect.stringContaining('cannot move scratch-0, because all replicas are on broker 3'),
  });
  expect((await kts('topics --describe payments')).stdout).toContain('Replicas: 1,2');
});

/** Creates a partition on brokers 2 and 3 that has a segment for each of its five records. */
async function startWithLedger() {
  const { cluster, kts } = await start({ 1: BOTH, 2: ['broker'], 3: ['broker'] });
  await kts('topics --create ledger --replica-assignment 2:3 --config segment.bytes=1048576');
  const producer = cluster.client().producer();
  const send = () => producer.send({ topic: 'ledger', value: 'x'.repeat(600_000) });
  for (let i = 0; i < 5; i++) await send();
  const [damaged, intact] = [cluster.member(2), cluster.member(3)];
  const firstSegment = ({ logDirs }: Member) => path.join(logDirs[0] as string, 'ledger-0', '00000000000000000000.log');
  const describe = async () => (await kts('topics --describe ledger')).stdout;
  async function expectRestored() {
    await vi.waitFor(async () => {
      await kts('leader-election --election-type preferred --all-topic-partitions');
      expect(await describe()).toContain('Leader: 2');
      expect((await kts('get-offsets --topic ledger --time earliest')).stdout).toBe('ledger:0:0\n');
    }, WAIT);
    expect(fs.statSync(firstSegment(damaged)).size).toBeGreaterThan(600_000);
  }
  async function removeFirstSegment() {
    await damaged.stop();
    fs.rmSync(firstSegment(damaged));
    await damaged.start();
  }
  return { damaged, intact, send, describe, removeFirstSegment, expectRestored };
}

it('copies back the oldest segments that were removed on one broker, without setting anything aside', async () => {
  const { damaged, removeFirstSegment, expectRestored } = await startWithLedger();
  await removeFirstSegment();
  await expectRestored();
  expect(fs.readdirSync(path.join(damaged.logDirs[0] as string, 'ledger-0')).join()).not.toContain('aside');
});

it('waits for a replica that stopped earlier, because it may have the removed segments', async () => {
  const { intact, describe, removeFirstSegment, expectRestored } = await startWithLedger();
  await intact.stop();
  await removeFirstSegment();
  expect(await describe()).toContain('Leader: none');
  await intact.start();
  await expectRestored();
});

it("keeps a follower's oldest segments while a longer log without them leads", async () => {
  const { damaged, intact, send, describe, removeFirstSegment, expectRestored } = await startWithLedger();
  await intact.stop();
  await send();
  await removeFirstSegment();
  await intact.start();
  await vi.waitFor(async () => expect(await describe()).toMatch(/Leader: 2.*Isr: (2,3|3,2)/), WAIT);
  expect(damaged.said(/continues without offsets 0 to 0 while this broker leads/)).toBe(true);
  await damaged.stop();
  await damaged.start();
  await expectRestored();
});
