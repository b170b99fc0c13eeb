/** Every command that reads records selects them with the same options, and gets the same records. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { shellWords } from '../../src/base/shell-words.ts';
import { defaultModeNames } from '../../src/cli/options/table.ts';
import { ALL_TABLES } from '../../src/commands/all-options.ts';
import { type Broker, startBroker } from '../../src/entry/broker.ts';
import { connect } from '../../src/entry/client.ts';
import { runTool } from '../support/run-tool.ts';

const DAY_MS = 86_400_000;
const START_MS = Date.now() - 10 * DAY_MS;
/** The key, the status and the header `source` of one record per day. A null status is a tombstone. */
const RECORDS = [
  ['a', 'new', 'web'],
  ['b', 'new', 'app'],
  ['c', 'new', 'web'],
  ['a', 'paid', 'app'],
  ['c', null, 'web'],
  [null, 'new', 'web'],
  ['d', 'new', undefined],
] as const;

let broker: Broker;
let copies = 0;
const kts = (line: string) => runTool([...shellWords(line), '-b', broker.bootstrapServers]);
const jsonLines = async (line: string) => {
  const run = await kts(line);
  expect(run.exitCode, run.stderr).toBe(0);
  return run.stdout.split('\n').flatMap((text) => (text === '' ? [] : [JSON.parse(text)]));
};
const daysOf = (records: { timestamp: string | number }[]) =>
  records.map(({ timestamp }) => (new Date(timestamp).getTime() - START_MS) / DAY_MS);

beforeAll(async () => {
  broker = await startBroker();
  await using client = connect({ bootstrapServers: broker.bootstrapServers });
  const producer = client.producer();
  for (const [day, [key, status, source]] of RECORDS.entries()) {
    const headers = Object.entries({ 'kafka_dlt-original-topic': 'shop', ...(source && { source }) }).map(
      ([key, value]) => ({ key, value }),
    );
    const value = status && JSON.stringify({ status });
    await producer.send({ topic: 'orders', key, value, headers, timestamp: START_MS + day * DAY_MS });
  }
});

afterAll(() => broker.stop());

const READERS: Record<string, (options: string) => Promise<number[]>> = {
  'console-consumer': async (options) =>
    daysOf(
      await jsonLines(`console-consumer orders --json ${options} ${/--until/.test(options) ? '' : '--to latest'}`),
    ),
  tail: async (options) => daysOf(await jsonLines(`tail orders --json ${options}`)),
  grep: async (options) =>
    daysOf(await jsonLines(`grep ${/--grep/.test(options) ? '' : '--all'} orders --json ${options}`)),
  export: async (options) => daysOf(await jsonLines(`export orders --fields timestamp ${options}`)),
  copy: async (options) => {
    const target = `copy-${copies++}`;
    await kts(`copy orders ${target} ${options}`);
    return daysOf(await jsonLines(`tail ${target} --json`));
  },
  'dead-letters': async (options) =>
    daysOf(JSON.parse((await kts(`dead-letters orders --list --json ${options}`)).stdout)),
};

describe.each(Object.entries(READERS))('%s', (_, read) => {
  it.each([
    ['--since 156h', [4, 5, 6]],
    ['--until 2', [0, 1]],
    [`--until ${START_MS + 2 * DAY_MS}`, [0, 1]],
    ['--key a', [0, 3]],
    ['--header source=app', [1, 3]],
    ['--header source --grep new', [0, 1, 2, 5]],
    ['--latest-per-key', [1, 3, 6]],
    ['--latest-per-key --until 3', [0, 1, 2]],
    [`--latest-per-key --where "value.status = 'new'"`, [1, 6]],
    ['--latest-per-key --header source=app --key a', [3]],
  ])('selects by %s', async (options, days) => {
    expect(await read(options)).toEqual(days);
  });
});

it('tail prints the last records before an end', async () => {
  expect(await READERS['tail']?.('--to 4 -n 2')).toEqual([2, 3]);
  expect(await READERS['tail']?.('--latest-per-key -n 2')).toEqual([3, 6]);
});

it('sql reads only the records of a period', async () => {
  const { stdout } = await kts(`sql 'select offset from orders order by 1' --since 180h --until 132h -o csv`);
  expect(stdout).toBe('offset\n3\n4\n');
});

it('no other command selects records with a condition', () => {
  const hasOption = (name: string) =>
    ALL_TABLES.filter(({ options }) => options.some((row) => defaultModeNames(row).includes(name)));
  // dump-log reads files, batch by batch.
  expect(
    hasOption('--where')
      .map(({ name }) => name)
      .sort(),
  ).toEqual([...Object.keys(READERS), 'dump-log'].sort());
  expect(hasOption('--since')).toEqual(hasOption('--from'));
  expect(hasOption('--until')).toEqual(hasOption('--to'));
});
