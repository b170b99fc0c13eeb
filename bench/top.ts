/**
 * Measures the live view of `kts top` on a pseudo-terminal: how soon it appears, how soon it reacts to a key, and its
 * peak memory. Run: node bench/top.ts [--only NAME,...] [--seconds N] [--runs N]
 */
import { spawn } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { freePort } from '../test/support/free-port.ts';
import { PseudoTerminal } from '../test/support/pseudo-terminal.ts';
import { type Broker, KTS_BIN, withKtsBroker } from './harness/broker.ts';
import { DistantLink } from './harness/distant-link.ts';
import { fillTopics } from './harness/many-topics.ts';
import { range } from './harness/offsets.ts';
import { peakMegabytes, settleDisk } from './harness/programs.ts';
import { type Figures, medianFigures } from './harness/results.ts';

const KEY_INTERVAL_MS = 50;
const ROUND_TRIP_MS = 300;
const RECORDS_PER_SECOND = 50_000;
const SECONDS = 30;
const IDLE_CORES = 0.1;

type Row = Figures[string];

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    seconds: { type: 'string' },
    runs: { type: 'string', default: '3' },
  },
});
const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-bench-'));
const topicsOf = (count: number) => range(count).map((index) => `topic-${index}`);

/** Presses `keys` once the first rows have appeared, and then opens and closes the prompt of `:` at intervals. */
async function measure(broker: Broker, keys: string, options = ''): Promise<Row> {
  const command = `exec "${process.execPath}" "${KTS_BIN}" top -b ${broker.bootstrap} ${options}`;
  await using terminal = new PseudoTerminal(command, { columns: 120, rows: 40, env: { HOME: os.homedir() } });
  const { screen } = terminal;
  await screen.until(() => screen.printed !== '');
  const startMs = performance.now();
  const msUntil = (pattern: RegExp, sinceMs: number) => screen.until(pattern).then(() => performance.now() - sinceMs);
  const frameMs = await msUntil(/overview/, startMs);
  const rowsMs = await msUntil(/^> /m, startMs);
  terminal.type(keys);
  const keyTimes: number[] = [];
  while (performance.now() - startMs < 1_000 * Number(values.seconds ?? SECONDS)) {
    await sleep(KEY_INTERVAL_MS);
    const isOpening = keyTimes.length % 2 === 0;
    terminal.type(isOpening ? ':' : '\u001b');
    keyTimes.push(await msUntil(isOpening ? /Go to:/ : /\? keys/, performance.now()));
  }
  keyTimes.sort((a, b) => a - b);
  const keyMs = (share: number) => Math.round(keyTimes[Math.floor(share * (keyTimes.length - 1))] ?? 0);
  return {
    'frame-ms': Math.round(frameMs),
    'rows-ms': Math.round(rowsMs),
    'median-ms': keyMs(0.5),
    'p99-ms': keyMs(0.99),
    'max-ms': keyMs(1),
    megabytes: Math.round(peakMegabytes(terminal.pid)),
  };
}

async function following(broker: Broker): Promise<Row> {
  const load = ['--topic', 'topic-0', '--record-size', '200', '--num-records', '100000000'];
  const argv = [
    KTS_BIN,
    'producer-perf-test',
    ...load,
    '--throughput',
    String(RECORDS_PER_SECOND),
    '-b',
    broker.bootstrap,
  ];
  const producer = spawn(process.execPath, argv, { stdio: 'ignore' });
  try {
    await sleep(2_000);
    return await measure(broker, 'f', 'topic-0');
  } finally {
    producer.kill();
  }
}

async function distant(broker: Broker): Promise<Row> {
  const port = await freePort();
  await new DistantLink(ROUND_TRIP_MS).listen(port, Number(broker.bootstrap.split(':').at(-1)));
  return measure(broker, '', `--via ${broker.bootstrap}:127.0.0.1:${port}`);
}

/** A node that has just got thousands of topics is still writing them, on the cores that the view needs. */
async function untilIdle(broker: Broker): Promise<void> {
  settleDisk();
  for (let before = Number.NEGATIVE_INFINITY; broker.cpuSeconds() - before > IDLE_CORES; await sleep(1_000)) {
    before = broker.cpuSeconds();
  }
}

/** The number of topics and groups, and the measurement. */
const CASES: Readonly<Record<string, readonly [number, number, (broker: Broker) => Promise<Row>]>> = {
  small: [50, 10, (broker) => measure(broker, '')],
  following: [50, 10, following],
  distant: [50, 10, distant],
  'many-topics': [5_000, 0, (broker) => measure(broker, 't')],
  'many-groups': [5_000, 1_000, (broker) => measure(broker, '')],
};

try {
  const figures: Record<string, Row> = {};
  for (const name of values.only?.split(',') ?? Object.keys(CASES)) {
    const [topicCount, groupCount, run] = CASES[name] as (typeof CASES)[string];
    figures[`top-${name}`] = await withKtsBroker(directory, async (broker) => {
      await fillTopics(broker, topicsOf(topicCount), groupCount);
      const runs: Row[] = [];
      while (runs.length < Number(values.runs)) {
        await untilIdle(broker);
        runs.push(await run(broker));
      }
      console.log(name, JSON.stringify(runs));
      return medianFigures(runs);
    });
  }
  console.table(figures);
} finally {
  fs.rmSync(directory, { recursive: true, force: true });
}
