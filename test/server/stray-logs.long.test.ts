/** The logs that a restarted broker no longer hosts, from the metadata log to the doctor's command. */
import { execSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runTool } from '../support/run-tool.ts';
import { TestCluster } from './cluster-harness.ts';
import { Home } from './node-harness.ts';

const WAIT = { timeout: 30_000 };

async function kts(address: string, line: string): Promise<string> {
  const run = await runTool([...line.split(' '), '--bootstrap-server', address]);
  expect(run.exitCode, run.stderr).toBe(0);
  return run.stdout;
}

it('deletes the logs of topics that were deleted while the broker was down, and later a reassigned one', async () => {
  const cluster = await TestCluster.of(
    { 1: ['broker', 'controller'], 2: ['broker'] },
    { 'log.segment.delete.delay.ms': '0' },
  );
  onTestFinished(() => cluster.remove());
  await cluster.start();
  const [{ address }, second] = [cluster.member(1), cluster.member(2)];
  const names = () => fs.globSync('t?-0*', { cwd: second.logDirs[0] as string }).sort();
  for (const topic of ['t1', 't2', 't3', 't4']) await kts(address, `topics --create ${topic} --replica-assignment 2:1`);
  await expect.poll(names, WAIT).toHaveLength(4);
  const oldId = fs.readFileSync(path.join(second.logDirs[0] as string, 't2-0', 'partition.metadata'), 'utf8');
  await second.stop();
  for (const topic of ['t1', 't2']) await kts(address, `topics --delete --topic ${topic}`);
  await kts(address, 'topics --create t2 --replica-assignment 1:2');
  const plan = path.join(cluster.root, 'plan.json');
  fs.writeFileSync(plan, JSON.stringify({ version: 1, partitions: [{ topic: 't3', partition: 0, replicas: [1] }] }));
  await kts(address, `reassign-partitions --execute --reassignment-json-file ${plan}`);
  await second.start();
  await expect.poll(names, WAIT).toEqual(['t2-0', expect.stringMatching(/^t3-0.*-stray$/), 't4-0']);
  expect(fs.readFileSync(path.join(second.logDirs[0] as string, 't2-0', 'partition.metadata'), 'utf8')).not.toBe(oldId);
  await kts(address, 'topics --delete --topic t3');
  await expect.poll(names, WAIT).toEqual(['t2-0', 't4-0']);
});

it.skipIf(process.platform === 'win32')(
  "removes stray logs with the doctor's commands, without a restart",
  async () => {
    const home = new Home();
    onTestFinished(() => home.remove());
    const directory = home.directories[0] as string;
    for (let partition = 0; partition < 2000; partition++) {
      const stray = path.join(directory, `lost-${partition}.${'0'.repeat(32)}-stray`);
      fs.mkdirSync(stray);
      fs.writeFileSync(path.join(stray, '00000000000000000000.log'), Buffer.alloc(partition));
    }
    const node = await home.start();
    await node.createTopic('live-stray');
    const doctor = (options = '') => kts(`127.0.0.1:${node.port}`, `cluster doctor --duration 1s${options}`);
    await expect.poll(() => doctor(), WAIT).toMatch(/keeps 2,?000 stray logs of 1\.9 MiB/);
    const summary = await doctor();
    expect(summary.match(/lost-\d+/g)).toEqual(Array.from({ length: 10 }, (_, i) => `lost-${1999 - i}`));
    execSync(/^ +rm -r .*/m.exec(summary)?.[0] ?? 'false');
    const details = await doctor(' --details');
    expect(details).toMatch(/keeps 1,?990 stray logs/);
    execSync(/^ +find .*/m.exec(details)?.[0] ?? 'false');
    expect(await doctor()).not.toContain('stray-logs:');
    expect(fs.globSync('*stray*', { cwd: directory })).toEqual(['live-stray-0']);
  },
);
