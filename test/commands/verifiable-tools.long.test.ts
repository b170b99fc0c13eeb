/** The verifiable tools and the share group tools in default mode. */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StopReason } from '../../src/cli/command.ts';
import { Home } from '../server/node-harness.ts';
import { runTool, type ToolOptions, type ToolRun } from '../support/run-tool.ts';

const home = new Home();
let bootstrap: string;

beforeAll(async () => {
  const { node } = await home.start();
  bootstrap = `127.0.0.1:${node.listeners.find(({ name }) => name === 'PLAINTEXT')?.port}`;
});

afterAll(() => home.remove());

const kts = (args: readonly string[], options: ToolOptions = {}) =>
  runTool([...args, '--bootstrap-server', bootstrap], options);

const eventsOf = ({ stdout }: Pick<ToolRun, 'stdout'>) =>
  stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
const namesOf = (run: ToolRun) => eventsOf(run).map(({ name }) => name);

/** Stops the command once its output contains the text. */
function stoppedAt(text: string): ToolOptions {
  let stop: (why: StopReason) => void = () => undefined;
  let seen = '';
  return {
    onStart: (given) => {
      stop = given;
    },
    onOutput: (chunk) => {
      seen += chunk;
      if (seen.includes(text)) setImmediate(() => stop('SIGTERM'));
    },
  };
}

describe('verifiable-producer', () => {
  it('sends numbers with keys, a value prefix and custom timestamps', async () => {
    const args = [
      '--max-messages',
      '3',
      '--repeating-keys',
      '2',
      '--value-prefix',
      '7',
      '--message-create-time',
      '5000',
    ];
    const run = await kts(['verifiable-producer', 'numbers', ...args]);
    expect(run.exitCode).toBe(0);
    const sent = eventsOf(run).filter(({ name }) => name === 'producer_send_success');
    expect(sent.map(({ key, value, offset }) => [key, value, offset])).toEqual([
      ['0', '7.0', 0],
      ['1', '7.1', 1],
      ['0', '7.2', 2],
    ]);
    expect(eventsOf(run).at(-1)).toMatchObject({ name: 'tool_data', sent: 3, acked: 3 });
    const read = await kts([
      'console-consumer',
      'numbers',
      '--from-beginning',
      '--max-messages',
      '1',
      '--output',
      'json',
    ]);
    expect(read.stdout).toContain('1970-01-01T00:00:05');
  });

  it("reports a failed record with Kafka's exception class", async () => {
    const run = await kts(['verifiable-producer', 'a?b', '--max-messages', '1']);
    expect(run.exitCode).toBe(6);
    expect(eventsOf(run)[1]).toMatchObject({
      name: 'producer_send_error',
      topic: 'a?b',
      value: '0',
      exception: 'class org.apache.kafka.common.errors.InvalidTopicException',
      message: 'Invalid topics: [a?b]',
    });
  });

  it('keeps the requested rate until it is stopped, and then prints the totals', async () => {
    const run = await kts(['verifiable-producer', 'rated', '--throughput', '200'], stoppedAt('"value":"20"'));
    expect(run.exitCode).toBe(143);
    const { sent, acked, avg_throughput: rate } = eventsOf(run).at(-1);
    expect(acked).toBe(sent);
    expect(rate).toBeLessThan(210);
  });
});

describe('verifiable-consumer', () => {
  it('reads the requested number of records, and resumes from the committed offset', async () => {
    await kts(['verifiable-producer', 'read', '--max-messages', '10']);
    const args = ['verifiable-consumer', 'read', '--group-id', 'g', '--max-messages'];
    const [first, second] = [await kts([...args, '4']), await kts([...args, '6', '--verbose'])];
    expect(namesOf(first)).toEqual([
      'startup_complete',
      'partitions_assigned',
      'records_consumed',
      'offsets_committed',
      'partitions_revoked',
      'shutdown_complete',
      'shutdown_requested',
    ]);
    const values = eventsOf(second).flatMap(({ name, value }) => (name === 'record_data' ? [value] : []));
    expect(values).toEqual(['4', '5', '6', '7', '8', '9']);
  });

  it('takes the group protocol from its properties file', async () => {
    const file = path.join(home.root, 'new.properties');
    fs.writeFileSync(file, 'group.protocol=consumer\n');
    await kts(['verifiable-consumer', 'read', '--group-id', 'new', '--command-config', file, '--max-messages', '1']);
    expect((await kts(['consumer-groups', '--list', '--type', 'consumer'])).stdout).toMatch(/^new /m);
  });

  it('leaves the group when it is stopped while there is nothing to read', async () => {
    const args = ['verifiable-consumer', 'read', '--group-id', 'g', '--enable-autocommit'];
    const run = await kts(args, stoppedAt('partitions_assigned'));
    expect(run.exitCode).toBe(143);
    expect(namesOf(run).slice(-3)).toEqual(['shutdown_requested', 'partitions_revoked', 'shutdown_complete']);
  });
});

describe('share group tools', () => {
  beforeAll(async () => {
    await kts(['verifiable-producer', 'shared', '--max-messages', '4']);
  });

  it('console-share-consumer prints records that no other member of its group gets', async () => {
    const args = ['console-share-consumer', 'shared', '--group', 'sharing', '--max-messages', '2'];
    const [first, second] = [await kts([...args, '--from-beginning']), await kts(args)];
    expect([first, second].map(({ exitCode, stdout }) => [exitCode, stdout])).toEqual([
      [0, '0\n1\n'],
      [0, '2\n3\n'],
    ]);
  });

  it('verifiable-share-consumer reports its acknowledgements', async () => {
    const args = ['verifiable-share-consumer', 'shared', '--offset-reset-strategy', 'earliest', '--max-messages', '4'];
    const run = await kts(args);
    expect(run.exitCode).toBe(0);
    expect(namesOf(run)).toContain('offsets_acknowledged');
  });

  it('share-consumer-perf-test counts what it has read', async () => {
    const run = await kts(['share-consumer-perf-test', 'shared', '--from-beginning', '--num-records', '4']);
    expect(run.exitCode).toBe(0);
    expect(run.stdout).toMatch(/, 4, \d+\n$/);
  });
});
