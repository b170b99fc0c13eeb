/**
 * Compares kcat's rates through `kts tunnel` with its direct rates, in alternating runs.
 * Run: node bench/tunnel.ts
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { KTS_BIN, withKtsBroker } from './harness/broker.ts';
import { cleanEnvironment, MEGABYTE, peakMegabytes, run } from './harness/programs.ts';
import { type Figures, medianFigures } from './harness/results.ts';

const RECORDS = 500_000;
const RECORD_BYTES = 1024;
const RUNS = 5;
/** With its default limits, kcat pauses for a second whenever its queue is full. */
const QUEUE_LIMITS = ['-X', 'queued.min.messages=2000000', '-X', 'queued.max.messages.kbytes=2000000'];

const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-bench-tunnel-'));
const input = path.join(directory, 'records.txt');
const LOADS: Readonly<Record<string, readonly string[]>> = {
  produce: ['-P', '-t', 'tunnel', '-l', input],
  consume: ['-C', '-t', 'tunnel', '-o', 'beginning', '-c', `${RECORDS}`, '-q', '-f', '', ...QUEUE_LIMITS],
};

async function megabytesPerSecond(address: string, args: readonly string[]): Promise<number> {
  const startMs = performance.now();
  await run('kcat', ['-b', address, ...args]);
  return (RECORDS * RECORD_BYTES) / MEGABYTE / ((performance.now() - startMs) / 1000);
}

async function compare(direct: string, tunneled: string): Promise<Figures> {
  const figures: Record<string, Figures[string]> = {};
  for (const [name, args] of Object.entries(LOADS)) {
    const runs: Figures[string][] = [];
    while (runs.length < RUNS) {
      runs.push({ direct: await megabytesPerSecond(direct, args), tunneled: await megabytesPerSecond(tunneled, args) });
    }
    figures[`tunnel-${name}`] = medianFigures(runs);
  }
  return figures;
}

try {
  fs.writeFileSync(input, Buffer.alloc(RECORDS * (RECORD_BYTES + 1), `${'x'.repeat(RECORD_BYTES)}\n`));
  await withKtsBroker(directory, async (broker) => {
    await broker.createTopic('tunnel', 1);
    const direct = `127.0.0.1:${broker.port}`;
    const args = [KTS_BIN, 'tunnel', '--port', '0', '--bootstrap-server', direct];
    const tunnel = spawn(process.execPath, args, { env: cleanEnvironment(), stdio: ['ignore', 'pipe', 'ignore'] });
    try {
      const [line] = await once(tunnel.stdout, 'data');
      const rates = await compare(direct, `127.0.0.1:${/localhost:(\d+)/.exec(String(line))?.[1]}`);
      const figures = { ...rates, 'tunnel-memory': { megabytes: peakMegabytes(tunnel.pid as number) } };
      console.table(figures);
    } finally {
      tunnel.kill();
    }
  });
} finally {
  fs.rmSync(directory, { recursive: true, force: true });
}
