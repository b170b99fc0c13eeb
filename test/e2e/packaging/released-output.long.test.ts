/** Scripts that parse command output keep working with this version. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { startBroker } from '../../../src/entry/broker.ts';
import { runTool } from '../../support/run-tool.ts';
import { type PrintedData, printedData } from './released/output.ts';

/** The exit codes that were wrong, or that rejected an option which exists now, with today's codes. */
const CORRECTED: Readonly<Record<string, string>> = {
  '23. consumer-groups --delete --group readers --output json: exit 4': 'exit 3',
  '76. copy payments payments-copy --output json: exit 2': 'exit 0',
  '77. ready --output json: exit 2': 'exit 0',
};

const released = ['d51729f', '7f3471f5', 'd2023904'].flatMap((commit) => {
  const file = path.join(import.meta.dirname, 'released', `${commit}-output.json`);
  return Object.entries(JSON.parse(fs.readFileSync(file, 'utf8')) as PrintedData);
});

it('commands keep the JSON keys, CSV columns and exit codes of earlier releases', async () => {
  await using broker = await startBroker();
  const { bootstrapServers } = broker;
  const ready = await runTool(['ready', '--timeout', '30s'], { env: { KTS_BOOTSTRAP_SERVER: bootstrapServers } });
  expect(ready.exitCode).toBe(0);
  const today = await printedData(runTool, bootstrapServers);
  const missing = released.flatMap(([line, parts]) =>
    parts
      .filter((part) => !today[line]?.includes(CORRECTED[`${line}: ${part}`] ?? part))
      .map((part) => `${line}: ${part}`),
  );
  expect(missing).toEqual([]);
  expect(released.flatMap(([, parts]) => parts).length).toBeGreaterThan(200);
});
