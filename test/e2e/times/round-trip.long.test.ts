/** A time that kts prints means the same instant wherever kts accepts it. */
import { execFile } from 'node:child_process';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { it } from 'vitest';
import type { Trip } from './round-trip.ts';

const PROGRAM = fileURLToPath(new URL('round-trip.ts', import.meta.url));

it.concurrent.for([
  ['UTC', ['2025-06-01T12:00Z']],
  ['Asia/Shanghai', ['2025-12-31T23:59+08:00']],
  // The first minute of summer time, and both occurrences of a repeated time.
  ['Europe/Berlin', ['2025-03-30T03:00+02:00', '2025-10-26T02:30+02:00', '2025-10-26T02:30+01:00']],
  ['America/St_Johns', ['2025-11-02T01:30-02:30', '2025-11-02T01:30-03:30']],
  // Its clocks go back by half an hour.
  ['Australia/Lord_Howe', ['2025-04-06T01:45+11:00', '2025-04-06T01:45+10:30']],
] as const)('in %s', { timeout: 300_000 }, async ([zone, times], { expect, signal }) => {
  const instants = times.map((time) => Date.parse(time));
  const env = { ...process.env, TZ: zone };
  const { stdout } = await promisify(execFile)(process.execPath, [PROGRAM, ...instants.map(String)], { env, signal });
  const { trips, withoutZone, csv } = JSON.parse(stdout) as {
    trips: Trip[];
    withoutZone: unknown;
    csv: string;
  };
  expect(trips).toHaveLength(15 * times.length);
  for (const { ms, printer, text, accepted } of trips) {
    const wrong = Object.entries(accepted).filter(([, instant]) => instant !== ms);
    expect([Object.keys(accepted).length, wrong], `${printer} printed ${text}`).toEqual([15, []]);
  }
  // Kafka's form stays UTC, and only default mode says so.
  expect(withoutZone).toEqual([
    { ms: instants[0], stderr: zone === 'UTC' ? '' : expect.stringContaining('as UTC') },
    { ms: instants[0], stderr: '' },
  ]);
  // Programs get the column as EFAK defines it.
  const dates = times.map((time) => `${time.slice(0, 16).replace('T', ' ')}:00`);
  expect(csv.trim().split('\n').slice(1)).toEqual(dates.map((date) => `${date},${date}!`));
});
