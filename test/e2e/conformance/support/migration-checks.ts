/** Tests of what a migration needs from an old cluster: inspecting it, and moving its topics to kts. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startDashboard } from '../../../../src/addons/dashboard/server/dashboard.ts';
import { startBroker } from '../../../../src/entry/broker.ts';
import type { Client } from '../../../../src/entry/client.ts';
import { nodeRuntime as runtime } from '../../../../src/runtime/node/node-runtime.ts';
import { runTool, type ToolOptions } from '../../../support/run-tool.ts';

interface OldCluster {
  readonly client: Client;
  readonly bootstrap: string;
}

const WAIT = { timeout: 30_000, interval: 200 };
const REMOVED_CONFIGS = { 'message.format.version': '2.3-IV1', 'message.timestamp.difference.max.ms': '86400000' };
const READS: readonly (readonly [string, RegExp])[] = [
  ['apply --export', /name: seen[\s\S]*# not exported: quotas/],
  ['cluster status', /2 +broker +- +ready/],
  ['cluster list-endpoints', /unfenced/],
  ['groups --list --output json', /"state": "Empty"/],
  ['consumer-groups --list --output json', /"state": "Empty"/],
  ['lag', /seen-app +2 .*Empty/],
  ['top', /seen/],
  ['get-offsets seen', /seen:0:3/],
  ['log-dirs --describe', /seen-0/],
  ['broker-api-versions', /Produce/],
  ['reassign-partitions --list', /No partition/],
  ['balance', /REPLICAS/],
  ['tail seen', /old-2/],
  ['grep old-1 seen', /old-1/],
];
const UNSUPPORTED_READS = [
  'metadata-quorum describe --status',
  'configs --describe --entity-type users',
  'transactions list',
];
const UNSUPPORTED_ROUTES = ['hanging-transactions', 'quorum', 'quotas', 'scram-credentials', 'transactions'];
/** These routes need another service, a mirror or a query. */
const OTHER_ROUTES = /connector|:name|:subject|editable-configs/;

const kts = (line: string, bootstrap: string, options: ToolOptions = {}) =>
  runTool([...line.split(' '), '--bootstrap-server', bootstrap], options);
const series = (prefix: string, length: number) => Array.from({ length }, (_, i) => `${prefix}-${i}`);
const valuesOf = async (topic: string, bootstrap: string) =>
  (await kts(`export ${topic}`, bootstrap)).stdout.match(/(?<="value":")[^"]+/g);

function expectRun(run: Awaited<ReturnType<typeof kts>>, exitCode: number, text: RegExp): void {
  expect({ exitCode: run.exitCode, text: run.stdout + run.stderr }).toEqual({
    exitCode,
    text: expect.stringMatching(text),
  });
}

async function fill({ client }: OldCluster, name: string, values = series('old', 3)): Promise<void> {
  // ZooKeeper finishes a deletion after the response.
  await expect.poll(() => client.createTopics([{ name, configs: REMOVED_CONFIGS }]).then(() => true), WAIT).toBe(true);
  await using producer = client.producer();
  await producer.sendAll(
    name,
    values.map((value) => ({ value })),
  );
  await client.admin.alterGroupOffsets(`${name}-app`, [{ topic: name, partition: 0, offset: 1 }]);
}

/** The new topic is longer than the old one, so its offsets do not reveal the change. */
async function recreate(old: OldCluster, name: string): Promise<void> {
  await old.client.deleteTopics([name]);
  await fill(old, name, series('new', 5));
}

async function startTarget(): Promise<string> {
  const broker = await startBroker();
  onTestFinished(() => broker.stop());
  return broker.bootstrapServers;
}

/** Runs a command until it is stopped or the test ends. */
function inBackground(line: string, bootstrap: string) {
  const started = Promise.withResolvers<(why: 'SIGINT') => void>();
  const ended = kts(line, bootstrap, { onStart: started.resolve });
  const stop = () => started.promise.then((signal) => signal('SIGINT')).then(() => ended);
  onTestFinished(async () => void (await stop()));
  return { stop, ended };
}

export function inspectionChecks(old: () => OldCluster): void {
  it('serves the read commands, and explains those that need newer brokers', async () => {
    await fill(old(), 'seen');
    for (const [line, text] of READS) expectRun(await kts(line, old().bootstrap), 0, text);
    for (const line of UNSUPPORTED_READS) expectRun(await kts(line, old().bootstrap), 4, /too old/);
  });

  it("serves the dashboard's API", async () => {
    const token = 'a-token-for-this-test';
    const clusters = [{ name: 'old', settings: { bootstrapServers: old().bootstrap } }];
    const dashboard = await startDashboard({ runtime, clusters, port: 0, token });
    onTestFinished(() => dashboard.close());
    const table = fs.readFileSync(
      new URL('../../../addons/dashboard/server/route-permissions.txt', import.meta.url),
      'utf8',
    );
    const routes = table.match(/(?<=^\/clusters\/:cluster\/)\S+(?= GET)/gm) ?? [];
    const names: Record<string, string> = { ':broker': '1', ':group': 'seen-app', ':topic': 'seen' };
    const failures: string[] = [];
    for (const route of routes.filter((one) => !OTHER_ROUTES.test(one))) {
      const url = `http://127.0.0.1:${dashboard.port}/api/clusters/old/${route.replace(/:\w+/g, (key) => names[key] ?? '0')}`;
      const response = await fetch(url, { headers: { authorization: `Bearer ${token}` } });
      const text = await response.text();
      if (!response.ok) failures.push(`${route} ${JSON.parse(text).code}`);
      if (route === 'groups') expect(text).toContain('"state":"Empty"');
    }
    expect(failures).toEqual(UNSUPPORTED_ROUTES.map((route) => `${route} UNSUPPORTED_VERSION`));
  });
}

export function migrationChecks(old: () => OldCluster): void {
  it('copies a topic with removed configs, and notices that it was recreated', async () => {
    const [from, to] = [old().bootstrap, await startTarget()];
    const line = `copy copied --to-bootstrap-server ${to}`;
    await fill(old(), 'copied');
    expectRun(await kts(line, from), 0, /before.max.ms=86400000[\s\S]*message.format.version/);
    expectRun(await kts(line, from), 0, /copied 0 records/);
    const following = inBackground(`copy -f copied followed --to-bootstrap-server ${to}`, from);
    await expect.poll(() => valuesOf('followed', to), WAIT).toHaveLength(3);
    await recreate(old(), 'copied');
    expectRun(await kts(line, from), 4, /recreated/);
    expectRun(await following.ended, 4, /recreated/);
    for (const topic of ['copied', 'followed']) expect(await valuesOf(topic, to)).toEqual(series('old', 3));
    expectRun(await kts(`copy copied returned --to-bootstrap-server ${from}`, to), 0, /difference.max.ms=86400000/);
  });

  it('mirrors a topic with removed configs, and cuts over', async () => {
    const [from, to] = [old().bootstrap, await startTarget()];
    await fill(old(), 'mirrored');
    inBackground(`mirror run --topic mirrored --to-bootstrap-server ${to}`, from);
    await expect.poll(() => valuesOf('mirrored', to), WAIT).toEqual(series('old', 3));
    expectRun(
      await runTool(`mirror cutover --to-bootstrap-server ${to} --quiet-for 1s --timeout 40s`.split(' ')),
      0,
      /Cut over/,
    );
    expectRun(await kts('topics --describe mirrored', to), 0, /before.max.ms=86400000/);
    expectRun(await kts('consumer-groups --describe --group mirrored-app', to), 0, /mirrored +0 +1 /);
  });

  it('does not mirror a recreated topic into the copy of the old one', async () => {
    const [from, to] = [old().bootstrap, await startTarget()];
    const line = `mirror run --topic reborn --to-bootstrap-server ${to}`;
    await fill(old(), 'reborn');
    const first = inBackground(line, from);
    await expect.poll(() => valuesOf('reborn', to), WAIT).toHaveLength(3);
    await first.stop();
    await recreate(old(), 'reborn');
    inBackground(line, from);
    const status = () => kts(`mirror status --to-bootstrap-server ${to}`, from).then((run) => run.stdout + run.stderr);
    await expect.poll(status, WAIT).toMatch(/recreated/);
    expect(await valuesOf('reborn', to)).toEqual(series('old', 3));
  });

  it('backs up and restores a topic with removed configs, before and after it is recreated', async () => {
    const [from, to] = [old().bootstrap, await startTarget()];
    const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-migration-'));
    onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
    await fill(old(), 'stored');
    expectRun(await kts(`backup create ${folder} --topic stored`, from), 0, /3 records/);
    expectRun(await kts(`restore ${folder}`, to), 0, /message.format.version/);
    expect(await valuesOf('stored', to)).toEqual(series('old', 3));
    await recreate(old(), 'stored');
    await kts(`backup create ${folder} --topic stored`, from);
    expectRun(await kts(`restore ${folder} --prefix second-`, to), 0, /5 records/);
    expect(await valuesOf('second-stored', to)).toEqual(series('new', 5));
  });
}
