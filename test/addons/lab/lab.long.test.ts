import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { LabAction, SendAction } from '../../../src/addons/lab/action-types.ts';
import { commandOf } from '../../../src/addons/lab/actions/commands.ts';
import { portOf } from '../../../src/addons/lab/actions/stage.ts';
import { Lab } from '../../../src/addons/lab/lab.ts';
import { shellWords } from '../../../src/base/shell-words.ts';
import { nodeRuntime as runtime } from '../../../src/runtime/node/node-runtime.ts';
import { runTool } from '../../support/run-tool.ts';

const topic = 'orders';
let lab: Lab;

async function act(...actions: LabAction[]): Promise<void> {
  for (const action of actions) await lab.act(action);
}

const send = (values: string, options: Partial<SendAction> = {}): SendAction => ({
  type: 'send',
  topic,
  records: [...values].map((value) => ({ value })),
  ...options,
});
const on = (type: 'kill' | 'start' | 'cutOff' | 'heal' | 'pause' | 'resume', ...ids: number[]) =>
  ids.map((node) => ({ type, node }));
const view = () => lab.inspector.replicas({ topic, partition: 0 });
const logs = () => view()?.replicas.map(({ records }) => records.map(({ value }) => value).join(''));
const outcomes = () => lab.producer.records.map(({ status, error }) => error ?? status);

beforeAll(async () => {
  lab = await Lab.start({ runtime, onFatal: (cause) => expect.unreachable(String(cause)) });
});
beforeEach(() => act({ type: 'reset' }, { type: 'createTopic', topic }));
afterAll(() => lab.stop());

describe('an action returns once the cluster has settled', () => {
  it('holds acks=all records until the paused followers have them', async () => {
    await act(send('A', { acks: 0 }), ...on('pause', 2, 3), { type: 'expireFollowers' }, send('BC'));
    expect(view()).toMatchObject({ isr: [1, 2, 3], highWatermark: 1 });
    expect(logs()).toEqual(['ABC', 'A', 'A']);
    await act({ type: 'expireFollowers' }, send('D'));
    expect(outcomes()).toEqual(['sent', 'pending', 'pending', 'NOT_ENOUGH_REPLICAS']);
    await act(...on('resume', 2));
    expect(outcomes()).toEqual(['sent', 'acknowledged', 'acknowledged', 'NOT_ENOUGH_REPLICAS']);
    expect(view()?.replicas.map(({ highWatermark }) => highWatermark)).toEqual([3, 3, 1]);
  });

  it("leaves a paused follower's high watermark alone during a compaction", async () => {
    await act(...on('pause', 3), send('A', { acks: 1 }), ...on('pause', 2), ...on('resume', 3));
    await act({ type: 'setConfig', topic, key: 'cleanup.policy', value: 'compact' }, { type: 'compact', topic });
    expect(view()?.replicas.map(({ highWatermark }) => highWatermark)).toEqual([1, 0, 1]);
  });

  it("names the cause when a transaction's earlier record blocks its connection", async () => {
    await act(...on('pause', 2), send('A', { transactional: true }));
    await expect(act(send('B', { transactional: true }))).rejects.toThrow('records are waiting for a response');
  });

  it('keeps a follower paused under a new leader', async () => {
    await act(...on('pause', 2, 3), send('A', { acks: 1 }), ...on('kill', 1), send('B', { acks: 1 }));
    expect(logs()).toEqual(['A', 'B', '']);
    await act(...on('start', 1));
    expect(logs()).toEqual(['B', 'B', '']);
  });

  it('keeps one broker cut off while another is reconnected', async () => {
    await act(...on('cutOff', 1, 2), ...on('heal', 2), send('A'));
    expect(lab.cluster.nodes.network.isCut(1, 2)).toBe(true);
    expect(logs()).toEqual(['', 'A', 'A']);
  });

  it('fails a broker over only when the quorum is back', async () => {
    await act(...on('kill', lab.cluster.nodes.controller.id, 1000, 1001, 1002, 1), ...on('start', 1000));
    expect(view()?.leader).toBe(1);
    await expect(act(...on('start', 1))).rejects.toThrow('cannot start broker 1 without a majority');
    await act(...on('start', 1001));
    expect(view()?.leader).toBe(2);
  });

  it('runs a group on the last broker, and rejects a member without a common strategy', async () => {
    const add = { type: 'addConsumer', topic, group: 'billing' } as const;
    const name = 'consumer-1';
    await act(send('ABC'), ...on('kill', 1, 2), add, { type: 'poll', name, max: 1 }, { type: 'commit', name });
    await expect(act({ ...add, strategy: 'roundrobin' })).rejects.toThrow("consumer-2 cannot join group 'billing'");
    await act(
      { type: 'poll', name },
      { type: 'crashConsumer', name },
      { ...add, protocol: 'consumer' },
      { type: 'poll', name: 'consumer-2' },
    );
    expect(lab.consumers).toMatchObject([
      { name, hasCrashed: true, partitions: [], readCount: 3 },
      { partitions: [0], records: [{ value: 'B' }, { value: 'C' }] },
    ]);
  });
});

it('distinguishes a lost record from a compacted one and a deleted one', async () => {
  const fates = () => lab.producer.records.map(({ fate }) => fate);
  const same = send('', { acks: 1, records: [{ key: 'k', value: 'A', timestamp: 1 }] });
  const policy = { type: 'setConfig', topic, key: 'cleanup.policy', value: 'compact,delete' } as const;
  await act(...on('pause', 2, 3), same, same, ...on('kill', 1), ...on('resume', 2, 3), same);
  expect(fates()).toEqual([1, 1, 2]);
  await act(...on('start', 1));
  expect(fates()).toEqual(['lost', 'lost', 'replicated']);
  await act(same, policy, { type: 'roll', topic }, { type: 'compact', topic });
  expect(fates()).toEqual(['lost', 'lost', 'compacted', 'replicated']);
  await act({ type: 'retention', topic });
  expect(fates()).toEqual(['lost', 'lost', 'compacted', 'deleted']);
});

it('assigns partitions that another program has added', async () => {
  await act({ type: 'addConsumer', topic, group: 'billing' });
  await runTool(['topics', '--alter', topic, '--partitions', '2', '--bootstrap-server', lab.bootstrapServer]);
  await act(send('A'));
  expect(lab.consumers[0]?.partitions).toEqual([0, 1]);
});

it('keeps its ports across a reset, except one that another program has taken', async () => {
  const ports = () => lab.cluster.nodes.brokers.map(portOf);
  const [port = 0, ...others] = ports();
  await act(...on('kill', 1));
  const squatter = await runtime.sockets.listen({ host: '127.0.0.1', port }, (connection) => connection.destroy());
  await act({ type: 'reset' }).finally(() => squatter.close());
  expect(ports()).not.toContain(port);
  expect(ports().slice(1)).toEqual(others);
  expect(view()).toBeNull();
});

it('shows no control character in a command, because a pasted DEL would erase a quote', () => {
  const action = send('', { records: [{ value: 'a\x7f\x9b\x1b' }] });
  const command = commandOf(action, lab.bootstrapServer, '');
  expect(command).not.toMatch(/\p{Cc}/u);
  expect(JSON.parse(shellWords(command).at(-1) ?? '')).toEqual(action);
});

it('shows commands that have the effect of their actions', async () => {
  async function paste(action: LabAction, ...more: string[]): Promise<string> {
    const words = shellWords(commandOf(action, lab.bootstrapServer, ''));
    const at = words.indexOf('kts');
    const stdin = at === 0 ? '' : `${words.slice(2, at - 1).join('\n')}\n`;
    const { exitCode, stdout, stderr } = await runTool([...words.slice(at + 1), ...more], { stdin });
    expect(exitCode, stderr).toBe(0);
    await lab.cluster.nodes.published();
    return stdout;
  }
  await paste({ type: 'createTopic', topic: 'other', partitions: 2, configs: { 'cleanup.policy': 'compact,delete' } });
  await paste({ type: 'setConfig', topic: 'other', key: 'cleanup.policy', value: 'delete,compact' });
  await paste({ type: 'addPartitions', topic: 'other', partitions: 3 });
  expect(lab.cluster.nodes.topic('other').partitions).toMatchObject([{ leader: 1 }, { leader: 2 }, {}]);
  await paste(
    send('', { records: [{ key: 'k', value: '$a: b', partition: 0 }], idempotent: false, compression: 'gzip' }),
  );
  await paste(send('BC', { acks: 1 }));
  await paste({ type: 'sendMany', topic, count: 2 });
  expect(view()?.logEndOffset).toBe(5);
  for (const options of [
    { strategy: 'cooperative-sticky' },
    { protocol: 'consumer', isolation: 'read_committed' },
  ] as const) {
    const group = Object.values(options).join(' ');
    expect(await paste({ type: 'addConsumer', topic, group, ...options }, '--max-messages', '3')).toBe('$a: b\nB\nC\n');
  }
  await act(...on('kill', 1), ...on('start', 1));
  await paste({ type: 'elect', topic });
  expect(view()?.leader).toBe(1);
});
