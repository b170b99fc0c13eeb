import { afterAll, beforeAll, expect, it } from 'vitest';
import { startBroker } from '../../../src/entry/broker.ts';
import { runTool, type ToolOptions } from '../../support/run-tool.ts';

const broker = await startBroker();
const terminal = { columns: 80, rows: 24 };
const kts = (line: string, options: ToolOptions) =>
  runTool([...line.split(' '), '-b', broker.bootstrapServers], options);

beforeAll(async () => {
  const headers = Object.entries({
    'kafka_dlt-original-partition': '00000002',
    'kafka_original-offset': '00000000000000ff',
    'retry_topic-backoff-timestamp': '018bcfe56800',
    'retry_topic-attempts': '33',
    other: '0001',
  }).map(([key, hex]) => ({ key, value: { base64: Buffer.from(hex, 'hex').toString('base64') } }));
  const { exitCode, stderr } = await kts('import -', { stdin: JSON.stringify({ topic: 'dlt', value: 'v', headers }) });
  expect(exitCode, stderr).toBe(0);
});
afterAll(() => broker.stop());

it("shows the binary integers in a dead letter's headers as numbers on a terminal", async () => {
  expect((await kts('tail dlt', { terminal })).stdout).toContain(
    'partition=2 kafka_original-offset=255 retry_topic-backoff-timestamp=1700000000000 retry_topic-attempts=3 other=\\x00\\x01\n',
  );
});

it('keeps the escaped bytes in a pipe and with --no-decode', async () => {
  for (const { stdout } of [await kts('tail dlt', {}), await kts('tail dlt --no-decode', { terminal })])
    expect(stdout).toContain('partition=\\x00\\x00\\x00\\x02 ');
});
