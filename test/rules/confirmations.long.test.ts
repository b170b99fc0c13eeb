/** On a terminal, a command that warns of a loss asks before it causes it. */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { startBroker } from '../../src/entry/broker.ts';
import { temporaryFolder } from '../support/connect-worker.ts';
import { runTool, type ToolOptions } from '../support/run-tool.ts';

const terminal = { columns: 120, rows: 40 };
const broker = await startBroker();
afterAll(() => broker.stop());
const kts = (line: string, options: ToolOptions = {}) =>
  runTool([...line.split(' '), '--bootstrap-server', broker.bootstrapServers], options);

function apply(topic: string, fields: string): string {
  const file = path.join(temporaryFolder(), 'cluster.yaml');
  fs.writeFileSync(file, `version: 1\ntopics:\n  - { name: ${topic}, ${fields} }`);
  return `apply ${file}`;
}

const CHANGES: Record<string, (topic: string) => string> = {
  retention: (topic) => `configs --alter --topic ${topic} --add-config retention.ms=7`,
  compaction: (topic) => `configs --alter --topic ${topic} --add-config cleanup.policy=compact`,
  partitions: (topic) => `topics --alter --topic ${topic} --partitions 2`,
  'applied-retention': (topic) => apply(topic, 'configs: { retention.ms: 7 }'),
  'applied-partitions': (topic) => apply(topic, 'partitions: 2'),
};

it.each(Object.entries(CHANGES))('asks before the change of %s', async (name, lineOf) => {
  async function run(suffix: string, more: string, options: ToolOptions) {
    const topic = `${name}-${suffix}`;
    await kts(`topics --create ${topic}`);
    await kts(`import --topic ${topic} -`, { stdin: `{"key":"k","value":"v","timestamp":${Date.now() - 60_000}}\n` });
    const describe = async () => (await kts(`topics --describe ${topic}`)).stdout;
    const before = await describe();
    const { exitCode, stderr } = await kts(lineOf(topic) + more, options);
    return { exitCode, hasAsked: stderr.includes('[y/N]'), isChanged: (await describe()) !== before };
  }
  expect(await run('no', '', { terminal, stdin: 'n\n' })).toEqual({ exitCode: 1, hasAsked: true, isChanged: false });
  expect(await run('yes', '', { terminal, stdin: 'y\n' })).toEqual({ exitCode: 0, hasAsked: true, isChanged: true });
  expect(await run('dry', ' --dry-run', { terminal })).toEqual({ exitCode: 0, hasAsked: false, isChanged: false });
  const unasked = { exitCode: 0, hasAsked: false, isChanged: true };
  expect(await run('forced', ' --force', { terminal })).toEqual(unasked);
  expect(await run('script', '', {})).toEqual(unasked);
  if (!name.startsWith('applied')) expect(await run('strict', '', { terminal, mode: 'strict' })).toEqual(unasked);
});

it('does not ask about a harmless or an invalid change', async () => {
  await kts('topics --create plain');
  const alter = (configs: string) => kts(`configs --alter --topic plain --add-config ${configs}`, { terminal });
  expect(await alter('retention.ms=30d')).toMatchObject({ exitCode: 0, stderr: '' });
  expect(await alter('cleanup.policy=compact,segment.ms=x')).toMatchObject({
    exitCode: 4,
    stderr: expect.not.stringMatching(/permanently delete|y\/N/),
  });
});
