/** The configs of a topic's copy, in a target whose defaults are stricter than the source's. */
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { describeTopicConfigs } from '../../../src/admin/records/topic-settings.ts';
import { alterTopicCopy, fitNewTopic, fitTopicToFill } from '../../../src/admin/target-topics/fit.ts';
import { sourceConfigs, translated, type WantedConfigs, whileCopying } from '../../../src/admin/target-topics/rules.ts';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { type Client, connect, ErrorCode } from '../../../src/entry/client.ts';

const UNLIMITED = '9223372036854775807';
const TYPE = 'message.timestamp.type';
const BEFORE = 'message.timestamp.before.max.ms';
const AFTER = 'message.timestamp.after.max.ms';
const DIFFERENCE = 'message.timestamp.difference.max.ms';
const TOPIC = { name: 't', partitions: 1, replicationFactor: 1 };

let broker: Broker;
let client: Client;
const fitted = (wanted: WantedConfigs) => fitNewTopic(client.admin.cluster, TOPIC, wanted);

/** Acts like a policy whose error does not name the config. */
function forbid(key: string): void {
  const { cluster } = client.admin;
  const call = cluster.call.bind(cluster);
  vi.spyOn(cluster, 'call').mockImplementation(async (api, request, options) =>
    JSON.stringify(request).includes(`"${key}"`)
      ? { topics: [{ name: 't', errorCode: ErrorCode.POLICY_VIOLATION, errorMessage: 'not allowed' }] }
      : call(api, request, options),
  );
}

beforeAll(async () => {
  broker = await startBroker({ properties: { 'log.retention.ms': 60_000, 'log.segment.bytes': 1 << 20 } });
  client = connect({ bootstrapServers: broker.bootstrapServers });
});
afterEach(() => vi.restoreAllMocks());
afterAll(async () => {
  await client?.close();
  await broker?.stop();
});

it.each([
  [{}, { 'retention.ms': '-1' }],
  [{ 'retention.bytes': '5' }, { 'retention.ms': '-1', 'segment.bytes': '9000000' }],
  [{ 'cleanup.policy': 'compact' }, { 'min.compaction.lag.ms': '7' }],
])('pins only the inherited values that protect the records of a topic with %o', async (configs, pins) => {
  const inherited = { 'retention.ms': '-1', 'segment.bytes': '9000000', 'min.compaction.lag.ms': '7', [AFTER]: '5' };
  expect((await fitted({ configs, inherited })).configs).toEqual({ ...configs, ...pins });
});

it('omits and names rejected configs, and translates the one that has successors', async () => {
  const old = { 'message.format.version': '2.8', 'vendor.x': '1', 'min.insync.replicas': '2', [DIFFERENCE]: '9' };
  const { configs, notes } = await fitted({ configs: { ...old, 'flush.ms': '5' } });
  expect(configs).toEqual({ 'flush.ms': '5', [BEFORE]: '9', [AFTER]: '9' });
  expect(notes.map(({ key }) => key).sort()).toEqual(Object.keys(old).sort());
  expect(notes.filter(({ isRisk }) => isRisk)).toEqual([]);
});

it('gives an old target the wider of the two timestamp bounds', () => {
  expect(translated({ [BEFORE]: '9', [AFTER]: '5' }, { [DIFFERENCE]: '1' })).toEqual({ [DIFFERENCE]: '9' });
});

it.each([
  ['-1', true],
  ['1000', false],
])('finds that a policy forbids retention.ms=%s, and whether that endangers records', async (value, isRisk) => {
  forbid('retention.ms');
  const { configs, notes } = await fitted({ configs: { 'flush.ms': '5', 'retention.ms': value } });
  expect(configs).toEqual({ 'flush.ms': '5' });
  expect(notes).toMatchObject([{ key: 'retention.ms', isRisk }]);
});

it("fails if the user's own config is rejected", async () => {
  await expect(fitted({ configs: { 'flush.ms': '5' }, required: { 'no.such': '1' } })).rejects.toThrow('no.such');
});

it('defers the configs that would restamp or reject old records', async () => {
  const configs = { [TYPE]: 'LogAppendTime', [BEFORE]: '9' };
  expect(await fitTopicToFill(client.admin.cluster, TOPIC, { configs })).toEqual({
    configs: { [TYPE]: 'CreateTime', [BEFORE]: UNLIMITED },
    deferred: configs,
    notes: [],
  });
});

it("ends the copying phase, and never exposes a default that is shorter than the source's", async () => {
  const { cluster } = client.admin;
  const inherited = { [AFTER]: '3600000', 'retention.ms': '700000' };
  const first = await fitted(whileCopying({ configs: { 'retention.ms': '-1', 'flush.ms': '5' }, inherited }));
  expect(first.configs[AFTER]).toBe(UNLIMITED);
  await client.createTopics([{ name: 'live', configs: first.configs }]);
  const wanted = { configs: { [TYPE]: 'LogAppendTime', 'vendor.x': '1' }, inherited };
  const last = await alterTopicCopy(cluster, 'live', wanted, first.configs);
  expect(last.notes).toMatchObject([{ key: 'vendor.x' }]);
  const overrides = async () => sourceConfigs(await describeTopicConfigs(cluster, 'live')).configs;
  await expect.poll(overrides).toEqual({ [TYPE]: 'LogAppendTime', 'retention.ms': '700000' });
  expect((await alterTopicCopy(cluster, 'live', wanted, last.configs)).changed).toEqual([]);
});
