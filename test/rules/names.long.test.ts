/** A pattern selects the same names on the command line, in the library and in the dashboard. */
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { startDashboard } from '../../src/addons/dashboard/server/dashboard.ts';
import { Mirror } from '../../src/addons/mirror/mirror.ts';
import { DEFAULT_INTERVALS } from '../../src/addons/mirror/settings.ts';
import { matchesPattern } from '../../src/base/name-pattern.ts';
import { parseMaskOption } from '../../src/commands/ui/mask-rules.ts';
import { startBroker } from '../../src/entry/broker.ts';
import { backUp, createAdmin, restoreBackup, startMirror } from '../../src/entry/client.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import { temporaryFolder } from '../support/connect-worker.ts';
import { runTool } from '../support/run-tool.ts';

const TOPICS = ['orders', 'orders-eu', 'orders.us', 'orders12', 'pay-eu'];
const [source, target] = await Promise.all([startBroker(), startBroker()]);
const { bootstrapServers } = source;
const from = createAdmin({ 'bootstrap.servers': bootstrapServers });
const to = createAdmin({ 'bootstrap.servers': target.bootstrapServers });
afterAll(async () => {
  await Promise.all([from.close(), to.close()]);
  await Promise.all([source.stop(), target.stop()]);
});
const kts = (args: string[], stdin = '') => runTool([...args, '--bootstrap-server', bootstrapServers], { stdin });
await kts(['topics', '--create', ...TOPICS]);
await Promise.all(TOPICS.map((topic) => kts(['console-producer', topic], `<${topic}>\n`)));

async function mirrored(...args: string[]): Promise<string[]> {
  const options = ['--dry-run', '--to-bootstrap-server', target.bootstrapServers];
  const { stdout, stderr, exitCode } = await kts(['mirror', 'run', ...args, ...options]);
  expect(exitCode, stderr).toBe(0);
  return TOPICS.filter((topic) => stdout.includes(` ${topic} (`));
}

it.each([
  ['orders', ['orders']],
  ['orders-*', ['orders-eu']],
  ['*-eu', ['orders-eu', 'pay-eu']],
  ['orders.*', ['orders', 'orders-eu', 'orders.us', 'orders12']],
  ['orders\\d*', ['orders', 'orders12']],
  ['orders[0]*12', ['orders12']],
  ['(orders|pay)-.*u', ['orders-eu', 'pay-eu']],
])('selects the same topics with %s', async (pattern, selected) => {
  const { stdout } = await kts(['tail', pattern]);
  expect(TOPICS.filter((topic) => stdout.includes(`<${topic}>`))).toEqual(selected);
  expect(await mirrored(pattern)).toEqual(selected);
  const backup = await backUp(from, { directory: temporaryFolder(), topics: [pattern] });
  expect(backup).toMatchObject({ topics: selected, warnings: [] });

  const settings = { bootstrapServers, requestTimeoutMs: 60_000, apiTimeoutMs: 60_000, bootstrapTimeoutMs: 60_000 };
  const clusters = [{ name: 'test', settings, policy: { masks: [parseMaskOption(pattern)] } }];
  const dashboard = await startDashboard({ runtime: nodeRuntime, port: 0, clusters, log: () => {} });
  onTestFinished(() => dashboard.close());
  for (const topic of TOPICS) {
    const response = await fetch(`http://127.0.0.1:${dashboard.port}/api/clusters/test/topics/${topic}/messages/0/0`);
    expect(await response.text()).toContain(selected.includes(topic) ? '***' : `<${topic}>`);
  }
});

it('copies what a regex selects if its star follows a letter or a digit', async () => {
  expect(await mirrored('orders0*[1-9]+')).toEqual(['orders12']);
});

it('warns wherever a star is a repetition that tail reads as a wildcard', async () => {
  const pattern = '(orders|pay)-*';
  const warning = expect.stringContaining("write '(orders|pay)-.*' for a wildcard");
  expect((await kts(['tail', pattern])).stdout).toContain('<pay-eu>');
  const directory = temporaryFolder();
  expect(await backUp(from, { directory, topics: [pattern] })).toMatchObject({
    topics: ['orders'],
    warnings: [warning],
  });
  for (const args of [
    ['mirror', 'run', pattern, '--dry-run', '--to-bootstrap-server', target.bootstrapServers],
    ['backup', 'create', temporaryFolder(), '--exclude-topic', pattern],
    ['restore', directory, '--topic', pattern, '--prefix', 'copy-', '--dry-run'],
  ]) {
    expect(await kts(args)).toMatchObject({ exitCode: 0, stderr: warning });
  }
  const lines: string[] = [];
  await (await startMirror(from, to, { topics: ['none'], groups: [pattern], log: (line) => lines.push(line) })).stop();
  expect(lines).toContainEqual(warning);
});

it('masks both readings of a star in a regex', () => {
  expect(TOPICS.filter(parseMaskOption('(orders|pay)-*').appliesTo)).toEqual(['orders', 'orders-eu', 'pay-eu']);
});

it('reads every other character of a role or an alert rule literally', () => {
  const matching = (name: string) =>
    ['', 'ab', 'a*', '*b', 'a*b', 'ab*b', '*a*a*', 'a.', 'a.*', 'ab|c'].filter((pattern) =>
      matchesPattern(pattern, name),
    );
  expect(matching('ab')).toEqual(['', 'ab', 'a*', '*b', 'a*b']);
  expect(matching('xaab')).toEqual(['', '*b', '*a*a*']);
});

it('expands no wildcard in a destructive command', async () => {
  expect((await kts(['topics', '--delete', '--topic', 'pay-*'])).stderr).toContain("did you mean 'pay-.*'?");
  const restoring = restoreBackup(to, { directory: temporaryFolder(), groups: ['app*'], overwriteOffsets: true });
  await expect(restoring).rejects.toThrow("does not accept the wildcard 'app*'");
});

it('keeps the selection of a mirror that has stored its patterns as regexes', async () => {
  const topics = ['orders-*'];
  const old = new Mirror({
    ...{ name: 'old', source: from.cluster, target: to.cluster, intervals: DEFAULT_INTERVALS, report: () => {} },
    selection: { topics, excludedTopics: [], groups: ['.*'], excludedGroups: [] },
  });
  await old.run(() => Object.assign(old, { isStopping: true }));
  const lines: string[] = [];
  await (await startMirror(from, to, { name: 'old', topics, log: (line) => lines.push(line) })).stop();
  expect(lines.join()).toContain("reads 'orders-*' as a regex; write 'orders-.*'");
  expect(await mirrored('orders-*', '--name', 'old')).toEqual(['orders']);
  expect(await mirrored('pay-eu', 'orders-*', '--name', 'old')).toEqual(['orders', 'pay-eu']);
  expect(await mirrored('orders-e*', '--name', 'old')).toEqual(['orders-eu']);
});
