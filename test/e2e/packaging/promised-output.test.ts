/** Programs that read what commands print find what they found with earlier versions. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { startBroker } from '../../../src/entry/broker.ts';
import { runTool } from '../../support/run-tool.ts';
import { type PrintedData, printedData } from './promised/output.ts';

const promised = JSON.parse(
  fs.readFileSync(path.join(import.meta.dirname, 'promised', 'd51729f-output.json'), 'utf8'),
) as PrintedData;

it('commands print as data what they printed with commit d51729f, and end with the same codes', async () => {
  await using broker = await startBroker();
  const { bootstrapServers } = broker;
  const ready = await runTool(['ready', '--timeout', '30s'], { env: { KTS_BOOTSTRAP_SERVER: bootstrapServers } });
  expect(ready.exitCode).toBe(0);
  const today = await printedData(runTool, bootstrapServers);
  const missing = Object.entries(promised).flatMap(([line, parts]) =>
    parts.filter((part) => !today[line]?.includes(part)).map((part) => `${line}: ${part}`),
  );
  expect(missing).toEqual([]);
  expect(Object.values(promised).flat().length).toBeGreaterThan(200);
});
