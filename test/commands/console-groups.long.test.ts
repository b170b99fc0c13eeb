/** The groups of console-consumer: the one it is given, and the one it makes up. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EXIT } from '../../src/base/kts-error.ts';
import type { StopReason } from '../../src/cli/command.ts';
import { type Broker, startBroker } from '../../src/entry/broker.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import { runTool } from '../support/run-tool.ts';

let broker: Broker;

beforeAll(async () => {
  broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': '0' } });
  await run('topics --create --topic t --partitions 2');
  await run('console-producer --topic t', { stdin: 'a\nb\nc\n' });
});

afterAll(async () => {
  await broker?.stop();
});

function run(line: string, options: Parameters<typeof runTool>[1] = {}) {
  return runTool([...line.split(' '), '--bootstrap-server', broker.bootstrapServers], options);
}

/** Runs a consumer until `during` has finished and the three records are printed. */
async function whileReading(line: string, during: () => Promise<void>, mode: 'strict' | 'default' = 'default') {
  let stop: (why: StopReason) => void = () => undefined;
  const reading = Promise.withResolvers<void>();
  let printed = '';
  const ended = run(line, {
    mode,
    onStart: (given) => {
      stop = given;
    },
    onOutput: (text) => {
      printed += text;
      if (printed.split('\n').length > 3) reading.resolve();
    },
  });
  await Promise.all([during(), reading.promise]).finally(() => stop('SIGINT'));
  return ended;
}

async function until<T>(look: () => Promise<T | undefined>): Promise<T> {
  for (;;) {
    const found = await look();
    if (found !== undefined) return found;
  }
}

const describeAll = async () => (await run('consumer-groups --describe --all-groups --output json')).stdout;
const generated = (text: string) => /console-consumer-\d+(?!-)/.exec(text)?.[0];

describe.each(['default', 'strict'] as const)('without --group, %s', (mode) => {
  it('a group of its own is joined, seen by others, and never committed to', async () => {
    const words = 'console-consumer --topic t --from-beginning';
    let group = '';
    const ended = await whileReading(
      words,
      async () => {
        group = await until(async () => {
          const text = await describeAll();
          return text.includes('/127.0.0.1') ? generated(text) : undefined;
        });
      },
      mode,
    );
    expect(ended).toMatchObject({ exitCode: 130, stderr: 'Processed a total of 3 messages\n' });
    expect(ended.stdout.trim().split('\n').sort()).toEqual(['a', 'b', 'c']);
    const { stdout, stderr } = await run(`consumer-groups --describe --group ${group}`, { mode: 'strict' });
    expect(stdout.trim()).toBe('');
    expect(stderr).toBe(`\nConsumer group '${group}' has no active members.\n`);
    await run(`consumer-groups --delete --group ${group}`);
  });
});

describe('a group of the console consumer', () => {
  it('is committed to when that is asked for', async () => {
    const property = '--command-property enable.auto.commit=true';
    await run(`console-consumer --topic t --from-beginning --max-messages 3 ${property}`);
    expect(generated((await run('consumer-groups --list')).stdout)).toBeDefined();
    expect(JSON.parse(await describeAll())).toMatchObject([{ offsets: [{ lag: 0 }, { lag: 0 }] }]);
    await run(`console-consumer --topic t --group g --from-beginning --max-messages 2 ${property}`);
    const again = await run('console-consumer --topic t --group g --max-messages 1');
    expect(again.stderr).toBe('Processed a total of 1 messages\n');
  });

  it('and a partition do not go together, wherever the group is named', async () => {
    for (const group of ['--group g', '--command-property group.id=g']) {
      const { exitCode, stderr } = await run(`console-consumer --topic t --partition 0 ${group}`, { mode: 'strict' });
      expect([exitCode, stderr]).toEqual([1, 'Options group and partition cannot be specified together.\n']);
    }
  });
});

it.each(['default', 'strict'] as const)('a group has the protocol that the properties name, %s', async (mode) => {
  const words = `console-consumer --topic t --group new-${mode} --from-beginning --max-messages 3`;
  const read = await run(`${words} --command-property group.protocol=consumer`, { mode });
  expect(read.stdout.trim().split('\n').sort()).toEqual(['a', 'b', 'c']);
  expect((await run('consumer-groups --list --type consumer')).stdout).toMatch(`new-${mode} `);
  const described = JSON.parse((await run(`consumer-groups --describe --group new-${mode} --output json`)).stdout);
  expect(described).toMatchObject([{ offsets: [{ lag: 0 }, { lag: 0 }] }]);
});

it('no group is shifted where another one cannot be', async () => {
  const offsets = '--reset-offsets --topic t:0 --execute';
  const committed = async () => {
    const [{ offsets: rows }] = JSON.parse((await run('consumer-groups --describe --group one --output json')).stdout);
    return rows[0].currentOffset;
  };
  await run(`consumer-groups ${offsets} --group one --to-earliest`);
  expect(await committed()).toBe(0);
  const both = await run(`consumer-groups ${offsets} --group one --group none --shift-by 1`);
  expect(both.stderr).toContain('no current committed offset');
  expect([both.exitCode, both.stdout, await committed()]).toEqual([EXIT.refused, '', 0]);
});

it.each(['console-consumer', 'console-share-consumer'])(
  'a group of %s does not hold up a stop while its coordinator says nothing',
  async (command) => {
    let isMute = false;
    const { sockets, timers } = nodeRuntime;
    const connect: typeof sockets.connect = async (options) => {
      const connection = await sockets.connect(options);
      const write = connection.write.bind(connection);
      return Object.assign(connection, {
        write: (bytes: Uint8Array, written?: () => void) => (isMute ? written?.() : write(bytes, written)),
      });
    };
    // Five seconds pass quickly, and more never do.
    const after: typeof timers.after = (ms, run, options) => {
      if (!isMute) return timers.after(ms, run, options);
      return ms > 5_000 ? { cancel: () => undefined } : timers.after(ms / 20, run, options);
    };
    const reading = Promise.withResolvers<(why: StopReason) => void>();
    let stop: (why: StopReason) => void;
    const ended = run(`${command} --topic t --group hung-${command} --from-beginning`, {
      runtime: { ...nodeRuntime, sockets: { ...sockets, connect }, timers: { ...timers, after } },
      onStart: (given) => {
        stop = given;
      },
      onOutput: () => reading.resolve(stop),
    });
    const press = await reading.promise;
    isMute = true;
    press('SIGINT');
    expect(await ended).toMatchObject({ exitCode: 130 });
  },
);
