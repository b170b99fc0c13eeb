/**
 * Gives every form in which kts prints a time to every option that takes one, and prints the instants as JSON. It runs
 * in its own process, because a thread cannot choose its time zone. The arguments are the instants, in whole minutes.
 */
import { join } from 'node:path';
import process from 'node:process';
import { renderNotification } from '../../../src/addons/dashboard/server/alerts/notification.ts';
import { startDashboard } from '../../../src/addons/dashboard/server/dashboard.ts';
import type { StopReason } from '../../../src/cli/command.ts';
import { targetOf } from '../../../src/cli/groups/reset.ts';
import type { ParsedOptions } from '../../../src/cli/parser/parsed-options.ts';
import { showTokens } from '../../../src/commands/delegation-tokens/show.ts';
import { startBroker } from '../../../src/entry/broker.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { runTool, type ToolOptions } from '../../support/run-tool.ts';

export interface Trip {
  readonly ms: number;
  readonly printer: string;
  readonly text: string | undefined;
  /** The instant that each option understood. */
  readonly accepted: Record<string, number | undefined>;
}

const TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d[\d:.,]*(?:Z|[+-]\d\d:\d\d| UTC[+\-\d:]*)?/;
const instants = process.argv.slice(2).map(Number);
/** With a record on each side of an instant, an offset identifies the instant to the millisecond. */
const timestamps = instants.flatMap((ms) => [ms - 1, ms, ms + 1]);

const broker = await startBroker({ properties: { 'log.retention.ms': -1, 'group.initial.rebalance.delay.ms': 0 } });
const { bootstrapServers } = broker;
const clusters = [{ name: 'local', settings: { bootstrapServers } }];
const dashboard = await startDashboard({ runtime: nodeRuntime, port: 0, clusters });

/** CI turns the spinners off. */
const env = { KTS_BOOTSTRAP_SERVER: bootstrapServers, CI: '1' };

async function kts(line: string, last?: string, options: ToolOptions = {}): Promise<string> {
  const args = [...line.split(' '), ...(last === undefined ? [] : [last])];
  return (await runTool(args, { env, ...options })).stdout;
}

/** Runs a command on a terminal while the clock shows `ms`, and stops it when it has printed a time. */
function atTime(ms: number, line: string): Promise<string> {
  let stop = (_: StopReason) => {};
  return kts(line, undefined, {
    runtime: { ...nodeRuntime, clock: { ...nodeRuntime.clock, nowMs: () => ms } },
    terminal: { columns: 200, rows: 50 },
    isInputOpen: true,
    onStart: (request) => {
      stop = request;
    },
    onOutput: (text) => TIME.test(text) && stop('SIGINT'),
  });
}

Object.defineProperty(globalThis, 'localStorage', { value: { getItem: () => 'en' } });
// The browser's modules are type-checked with the DOM's types, so this import must not be resolved statically.
const { formatTime } = await import(String(new URL('../../../src/addons/dashboard/ui/format.ts', import.meta.url)));
const principal = { principalType: 'User', principalName: 'a' };
const token = { tokenId: 'id', hmac: Buffer.alloc(1), owner: principal, requester: principal, renewers: [] };
const recordAt = (ms: number) => `--from ${timestamps.indexOf(ms)} --to ${timestamps.indexOf(ms) + 1}`;

const PRINTERS: Record<string, (ms: number) => Promise<string> | string> = {
  tail: (ms) => kts(`tail t ${recordAt(ms)}`),
  grep: (ms) => kts(`grep . t ${recordAt(ms)}`),
  'tail --output csv': (ms) => kts(`tail t --output csv ${recordAt(ms)}`),
  'tail --output table': (ms) => kts(`tail t --output table ${recordAt(ms)}`),
  export: (ms) => kts(`export t ${recordAt(ms)}`),
  'dump-log': (ms) => kts(`dump-log --output json ${recordAt(ms)}`, join(broker.dataDirectory, 't-0')),
  sql: (ms) => kts('sql', `select * from t where timespan = ${ms}`),
  'sql max(date)': (ms) => kts('sql', `select max(date) from t where offset = ${timestamps.indexOf(ms)}`),
  '--watch': (ms) => atTime(ms, 'topics --list --watch'),
  'replica-verification': (ms) => atTime(ms, 'replica-verification --once --topics-include t'),
  'consumer-perf-test': (ms) => atTime(ms, 'consumer-perf-test --topic t --num-records 1 --output text'),
  'delegation-tokens': (ms) =>
    String(
      showTokens([{ ...token, issueTimestamp: ms, expiryTimestamp: ms, maxTimestamp: ms }]).sheets[0]?.rows[0]?.at(-1),
    ),
  dashboard: (ms) => formatTime(ms),
  'dashboard messages': (ms) => formatTime(ms, { withMs: true }),
  alerts: (atMs) => renderNotification({ status: 'test', atMs }, 'en').text,
};

const timeOfRecord = (output: string) => timestamps[Number(/"offset":(\d+)/.exec(output)?.[1])];
const timeOfOffset = (output: string) => timestamps[Number(/(\d+)\s*(?:$|Done)/.exec(output)?.[1])];
const RESET = '--topic t --reset-offsets --dry-run --to-datetime';

const ACCEPTORS: Record<string, (text: string) => Promise<number | undefined>> = {
  'tail --from': async (text) => timeOfRecord(await kts('tail t --output json --from', text)),
  'export --to': async (text) => timestamps[(await kts('export t --to', text)).split('\n').length - 1],
  'console-consumer --from': async (text) =>
    timeOfRecord(await kts('console-consumer t --output json --to latest --from', text)),
  'dump-log --from': async (text) =>
    timeOfRecord(await kts(`dump-log ${join(broker.dataDirectory, 't-0')} --output json --from`, text)),
  '--where timestamp': async (text) => timeOfRecord(await kts('export t --where', `timestamp = "${text}"`)),
  '--where value.at': async (text) => timeOfRecord(await kts('export t --where', `value.at = "${text}"`)),
  sql: async (text) => {
    const conditions = ['timespan', "JSON(msg, 'at')", 'date'].map((side) => `${side} = '${text}'`).join(' and ');
    return timeOfOffset(await kts('sql', `select offset from t where ${conditions}`));
  },
  'get-offsets --time': async (text) => timeOfOffset(await kts('get-offsets --topic t --time', text)),
  'consumer-groups': async (text) => timeOfOffset(await kts(`consumer-groups --group g ${RESET}`, text)),
  'share-groups': async (text) => timeOfOffset(await kts(`share-groups --group s ${RESET}`, text)),
  'streams-application-reset': async (text) =>
    timeOfOffset(
      (await kts('streams-application-reset --application-id a --input-topics t --dry-run --to-datetime', text)).split(
        'Done',
      )[0] ?? '',
    ),
  // A reset of a streams group needs a running application, so only its parser is called.
  'streams-groups': async (text) => {
    const options = { has: (name: string) => name === 'to-datetime', integer: () => undefined, value: () => text };
    return (targetOf(options as unknown as ParsedOptions, 'default', 0) as { timestamp: number }).timestamp;
  },
  'generate --start-time': async (text) =>
    Number(await kts('generate t -n 1 --dry-run --value {{millis}} --start-time', text)),
  import: async (timestamp) => {
    await kts('import --topic imported', undefined, { stdin: JSON.stringify({ value: 'v', timestamp }) });
    return Number(await kts('tail imported --from -1 --format %T'));
  },
  'dashboard From': async (from) => {
    const query = new URLSearchParams({ from, timeZone: 'Pacific/Chatham' });
    const url = new URL(`api/clusters/local/topics/t/messages/export?${query}`, dashboard.url);
    return timeOfRecord(await (await fetch(url)).text());
  },
};

const lines = timestamps.map((timestamp) => JSON.stringify({ timestamp, value: { at: timestamp } }));
await kts('import --topic t', undefined, { stdin: lines.join('\n') });
// A reset warns of a group that does not exist.
await kts('consumer-groups --group g --topic t --reset-offsets --to-earliest --execute');
const trips: Trip[] = [];
const acceptedByText = new Map<string | undefined, Trip['accepted']>([[undefined, {}]]);
for (const ms of instants) {
  for (const [printer, print] of Object.entries(PRINTERS)) {
    const text = TIME.exec(await print(ms))?.[0].replace(/[:,]$/, '');
    const accepted = acceptedByText.get(text) ?? {};
    if (text !== undefined && !acceptedByText.has(text)) {
      for (const [name, accept] of Object.entries(ACCEPTORS)) accepted[name] = await accept(text);
    }
    acceptedByText.set(text, accepted);
    trips.push({ ms, printer, text, accepted });
  }
}
const reset = (mode: 'default' | 'strict') =>
  runTool(
    [
      ...`consumer-groups --bootstrap-server ${bootstrapServers} --group g ${RESET}`.split(' '),
      new Date(instants[0] ?? 0).toISOString().slice(0, -1),
    ],
    { mode },
  );
const withoutZone = [await reset('default'), await reset('strict')].map(({ stdout, stderr }) => ({
  ms: timeOfOffset(stdout),
  stderr,
}));
const csv = await kts('sql --output csv', "select date, date || '!' from t where offset % 3 = 1 order by offset");
process.stdout.write(JSON.stringify({ trips, withoutZone, csv }));
await dashboard.close();
await broker.stop();
