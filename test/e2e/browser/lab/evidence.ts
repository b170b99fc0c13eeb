/** Compares the text of each view with the output of dump-log, or with what KafkaJS reads over the network. */
import fs from 'node:fs';
import path from 'node:path';
import kafkajs, { type Admin } from 'kafkajs';
import type { Locator, Page } from 'playwright-core';
import { expect, vi } from 'vitest';
import type { LabState } from '../../../../src/addons/lab/api-types.ts';
import { runTool } from '../../../support/run-tool.ts';

async function stateOf(page: Page, broker?: number, partition = 0): Promise<LabState> {
  const body = JSON.stringify({ files: { topic: 'orders', partition, broker } });
  const response = await fetch(new URL('/api/state', page.url()), {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body,
  });
  return (await response.json()) as LabState;
}

async function directoryOf(page: Page, broker?: number, partition = 0): Promise<string> {
  return (await stateOf(page, broker, partition)).files?.directory ?? '';
}

async function withAdmin(page: Page, use: (admin: Admin, address: string) => Promise<void>): Promise<void> {
  const { bootstrapServers, nodes } = await stateOf(page);
  const brokers = bootstrapServers
    .split(',')
    .filter((_, index) => nodes.some(({ id, isRunning, isCutOff }) => id === index + 1 && isRunning && !isCutOff));
  const admin = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING }).admin();
  await admin.connect();
  await use(admin, brokers.join()).finally(() => admin.disconnect());
}

const segmentsOf = (directory: string) =>
  fs
    .readdirSync(directory)
    .filter((name) => name.endsWith('.log'))
    .sort();
const field = (line: string, name: string) => new RegExp(`\\b${name}: (\\S+)`).exec(line)?.[1];
const rowsOf = async (table: Locator) =>
  (await table.locator('tbody tr').allInnerTexts()).map((row) => row.split('\t').map((cell) => cell.trim()));
const table = (page: Page, label: string) => rowsOf(page.locator(`table[aria-label="${label}"]`));

async function dump(directory: string, names = segmentsOf(directory)): Promise<string[]> {
  const files = names.map((name) => path.join(directory, name)).join(',');
  return (await runTool(['dump-log', '--files', files, '--print-data-log'], { mode: 'strict' })).stdout.split('\n');
}

async function recordsOf(directory: string) {
  let epoch = '';
  return (await dump(directory)).flatMap((line) => {
    epoch = field(line, 'partitionLeaderEpoch') ?? epoch;
    if (!line.startsWith('| offset')) return [];
    const value = field(line, 'endTxnMarker')?.toLowerCase() ?? field(line, 'payload') ?? 'null';
    return [{ offset: Number(field(line, 'offset')), key: field(line, 'key'), value, epoch }];
  });
}

async function checkReplicas(page: Page): Promise<void> {
  const partition = Number(await page.locator('select[aria-label=Partition]').inputValue());
  const from = Number(await page.locator('.ruler button').first().textContent());
  const lanes = await page.locator('section.lane').all();
  expect(lanes).not.toEqual([]);
  for (const lane of lanes) {
    const broker = Number((await lane.getAttribute('aria-label'))?.at(-1));
    const records = (await recordsOf(await directoryOf(page, broker, partition))).filter(
      ({ offset }) => offset >= from,
    );
    const cells = (await lane.locator('.cell').allInnerTexts()).flatMap((cell, column) =>
      cell === '×' ? [] : [[from + column, ...cell.split('\n').slice(-2)]],
    );
    expect(cells).toEqual(records.map(({ offset, value, epoch }) => [offset, value, `e${epoch}`]));
  }
  for (const [index, [, chips]] of (await table(page, 'Partitions')).entries()) {
    const records = (await recordsOf(await directoryOf(page, undefined, index))).slice(-8);
    expect(chips).toBe(records.map(({ key, value }) => (key ? `${key}: ${value}` : value)).join('\n'));
  }
  const facts = await page.locator('.facts .tag').allTextContents();
  if (facts.includes('no leader')) return;
  await withAdmin(page, async (admin, address) => {
    const { topics } = await admin.fetchTopicMetadata({ topics: ['orders'] });
    const metadata = topics[0]?.partitions.find(({ partitionId }) => partitionId === partition);
    const { replicas = [], isr = [] } = metadata ?? {};
    expect(facts).toContain(`assigned replicas (AR) [${replicas.sort().join(', ')}]`);
    expect(facts).toContain(`in sync (ISR) [${isr.sort().join(', ')}]`);
    expect(facts).toContain(`out of sync (OSR) [${replicas.filter((id) => !isr.includes(id)).join(', ')}]`);
    expect(await page.locator('.lane:has(.tag.ok)').getAttribute('aria-label')).toBe(`Broker ${metadata?.leader}`);
    const offsets = (await admin.fetchTopicOffsets('orders')).find((each) => each.partition === partition);
    expect(facts).toContain(`log start ${offsets?.low}`);
    expect(facts).toContain(`last stable offset ${offsets?.high}`);
    // KafkaJS lists offsets as a read_committed consumer, so it does not report the high watermark.
    const { stdout } = await runTool(
      ['get-offsets', '--topic-partitions', `orders:${partition}`, '--bootstrap-server', address],
      { mode: 'strict' },
    );
    expect(await page.locator('.watermark').textContent()).toBe(`High watermark (HW) ${stdout.trim().split(':')[2]}`);
    for (const line of await page.locator('.pointer:has(b)').allTextContents()) {
      const [commits] = await admin.fetchOffsets({ groupId: line.split(' ')[0] ?? '', topics: ['orders'] });
      expect(line.split(' ').at(-1)).toBe(commits?.partitions.find((each) => each.partition === partition)?.offset);
    }
  });
}

async function checkFiles(page: Page): Promise<void> {
  const directory = await page.locator('.directory').innerText();
  expect(await page.locator('.segment code').allTextContents()).toEqual(segmentsOf(directory));
  const lines = await dump(directory, [await page.locator('.segment[aria-pressed=true] code').innerText()]);
  const batches = lines
    .filter((line) => line.startsWith('baseOffset'))
    .map((line) => ['position', 'baseOffset', 'count', 'size'].map((name) => Number(field(line, name))));
  const shown = (await table(page, 'Batches')).map((row) => row.slice(0, 4).map((cell) => Number.parseInt(cell, 10)));
  expect(batches).toEqual(expect.arrayContaining(shown));
  expect(shown.length > 0).toBe(batches.length > 0);
}

async function checkGroups(page: Page): Promise<void> {
  const group = await page.locator('select[aria-label=Group]').inputValue();
  const { bootstrapServers } = await stateOf(page);
  // KafkaJS cannot describe a group of the consumer protocol.
  const { stdout } = await runTool(
    ['consumer-groups', '--describe', '--group', group, '--bootstrap-server', bootstrapServers],
    { mode: 'strict' },
  );
  const rows = stdout
    .split('\n')
    .map((line) => line.trim().split(/ +/))
    .filter(([, topic]) => topic === 'orders');
  const shown = (await table(page, 'Partitions')).map(([partition, member]) => `${partition} ${member}`);
  expect(shown).toEqual(rows.map((row) => `orders-${row[2]} ${row.at(-1)}`).sort());
}

async function checkQuorum(page: Page): Promise<void> {
  const directory = await directoryOf(page, 1);
  const root = path.resolve(directory, '../..');
  const nodes = await table(page, 'What each node believes');
  expect(nodes).toHaveLength(6);
  for (const properties of fs.globSync(`${root}/**/meta.properties`)) {
    const id = /node\.id=(\d+)/.exec(fs.readFileSync(properties, 'utf8'))?.[1];
    const log = path.join(properties, '../__cluster_metadata-0');
    const { leaderEpoch } = JSON.parse(fs.readFileSync(path.join(log, 'quorum-state'), 'utf8'));
    const last = (await dump(log)).findLast((line) => line.startsWith('baseOffset')) ?? '';
    const [row = []] = nodes.splice(
      nodes.findIndex(([name]) => name?.split(' ')[1] === id),
      1,
    );
    expect([row[2], row[5]].map(Number)).toEqual([leaderEpoch, Number(field(last, 'lastOffset')) + 1]);
  }
  expect(nodes).toEqual([]);
}

const CHECKS = { Replicas: checkReplicas, Files: checkFiles, Groups: checkGroups, Quorum: checkQuorum };

/** The page polls, so it may need a moment to agree. */
export async function expectViewToBeTrue(page: Page): Promise<void> {
  const view = (await page.locator('nav [aria-pressed=true]').innerText()) as keyof typeof CHECKS;
  await vi.waitFor(() => CHECKS[view](page), { timeout: 30_000, interval: 200 });
}
