/** `dead-letters --replay --through`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { runTool } from '../../support/run-tool.ts';

const folder = mkdtempSync(join(tmpdir(), 'kts-corrections-'));
let broker: Broker;

function kts(words: string[], stdin = '') {
  const env = { KTS_BOOTSTRAP_SERVER: broker.bootstrapServers, KTS_SCHEMA_REGISTRY: broker.schemaRegistryUrl };
  return runTool(words, { env, stdin });
}

/** Returns a command that prints an expression of `order`. */
function program(name: string, expression: string): string {
  const path = join(folder, `${name}.cjs`);
  writeFileSync(
    path,
    `const order = JSON.parse(require('fs').readFileSync(0)); console.log(JSON.stringify(${expression}));`,
  );
  return `"${process.execPath}" "${path}"`;
}

async function fill(topic: string, ...options: string[]): Promise<void> {
  await kts(['topics', '--create', topic, `${topic}-dlt`]);
  const header = `kafka_dlt-original-topic=${topic}`;
  await kts(['console-producer', `${topic}-dlt`, '--key', 'k', '-H', header, ...options], '{"total":1}\n{"total":2}\n');
}

const replay = (topic: string, command: string, ...options: string[]) =>
  kts(['dead-letters', `${topic}-dlt`, '--replay', '--through', command, ...options]);
const records = async (topic: string) => (await kts(['tail', topic, '--format', '%k %s\n'])).stdout;

beforeAll(async () => {
  broker = await startBroker({ schemaRegistry: true });
});

afterAll(async () => {
  await broker.stop();
  rmSync(folder, { recursive: true });
});

it('sends nothing in a dry run or if the program fails, and marks the corrected records', async () => {
  await fill('plain');
  const fix = program('fix', '{ total: order.total * 10 }');
  expect((await replay('plain', fix, '--dry-run')).stderr).toContain('- {"total":1}\n+ {"total":10}\n');
  const failed = await replay('plain', program('fail', 'order.total === 2 ? process.exit(3) : order'));
  expect(failed).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('offset 1 of partition 0: exit code 3'),
  });
  expect(await records('plain')).toBe('');
  expect((await replay('plain', fix)).stdout).toBe('Replayed 2 records to plain.\n');
  expect((await kts(['dead-letters', 'plain-dlt', '--replay'])).stdout).toBe('Replayed 0 records to plain.\n');
  expect(await records('plain')).toBe('k {"total":10}\nk {"total":20}\n');
});

it('passes Avro as JSON, and encodes the result with the same schema', async () => {
  const schema = join(folder, 'order.avsc');
  writeFileSync(schema, JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'total', type: 'int' }] }));
  await fill('avro', '--value-schema', schema);
  expect((await replay('avro', program('text', "{ total: 'many' }"))).stderr).toContain('cannot correct offset');
  await replay('avro', program('more', '{ total: order.total + 5 }'));
  expect(await records('avro')).toBe('k {"total":6}\nk {"total":7}\n');
  expect((await kts(['tail', 'avro', '--json'])).stdout).toContain('"valueSchema":{"type":"AVRO","id":1');
});
