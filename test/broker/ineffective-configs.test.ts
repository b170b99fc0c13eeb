import { expect, it } from 'vitest';
import { IneffectiveConfigs } from '../../src/broker/ineffective-configs.ts';
import { BrokerConfig } from '../../src/config/broker-config.ts';
import { caughtUpPublisher } from '../../src/metadata/caught-up-publisher.ts';
import { MetadataDelta } from '../../src/metadata/delta.ts';
import { configKey, EMPTY_IMAGE } from '../../src/metadata/image.ts';
import { NODE } from '../config/node-properties.ts';
import { LineLogger } from '../storage/support.ts';

const TOPIC = 2;
const BROKER = 4;
const CLIENT_METRICS = 16;
const GROUP = 32;

type Altered = readonly (readonly [number, string, Readonly<Record<string, string | null>>])[];

function logged(configs: Altered, file: Readonly<Record<string, string>> = {}) {
  const logger = new LineLogger();
  const delta = new Map(configs.map(([type, name, changes]) => [`${type}:${name}`, new Map(Object.entries(changes))]));
  const now = new Map(configs.map(([type, name, changes]) => [configKey(type, name), given(changes)] as const));
  const image = { ...EMPTY_IMAGE, configs: EMPTY_IMAGE.configs.with(now) };
  const config = BrokerConfig.from(new Map([...NODE, ...Object.entries(file)]));
  new IneffectiveConfigs(config, logger).report(image, { configs: delta });
  return logger.lines.map((line) => line.replace(' have no effect in kts', ''));
}

function given(changes: Readonly<Record<string, string | null>>): Map<string, string> {
  return new Map(Object.entries(changes).flatMap(([name, value]) => (value === null ? [] : [[name, value]])));
}

it('warns about ineffective dynamic configs by resource, with one line per set of keys', () => {
  expect(
    logged([
      [BROKER, '1', { 'num.io.threads': '9', 'background.threads': '11', 'max.connections': '5' }],
      [BROKER, '', { 'num.network.threads': '5' }],
      [TOPIC, 'a', { preallocate: 'true', 'retention.ms': '5' }],
      [TOPIC, 'b', { preallocate: 'true' }],
      [GROUP, 'g', { 'consumer.assignor.offload.enable': 'false' }],
      [CLIENT_METRICS, 'm', { 'interval.ms': '1000' }],
    ]),
  ).toEqual([
    'WARN Configs altered for broker 1: background.threads, num.io.threads',
    'WARN Configs altered for all brokers: num.network.threads',
    'WARN Configs altered for topic a and 1 more: preallocate',
    'WARN Configs altered for group g: consumer.assignor.offload.enable',
    'WARN Configs altered for client metrics subscription m have no effect unless kts.client.metrics=true: interval.ms',
  ]);
});

it('says that a static key takes effect in the properties file', () => {
  const configs = {
    'kts.remote.storage.url': 'file:///tier',
    'listener.name.plaintext.sasl.enabled.mechanisms': 'GSSAPI',
    'kts.remote.read.cache.bytes': '100000000',
    'num.io.threads': '9',
    'super.users': 'User:a',
    'config.providers': 'f',
  };
  expect(logged([[BROKER, '1', configs]])).toEqual([
    "WARN Configs altered for broker 1 have no effect unless they are set in the node's properties file: config.providers, kts.remote.storage.url, super.users",
    'WARN Configs altered for broker 1: kts.remote.read.cache.bytes, listener.name.plaintext.sasl.enabled.mechanisms, num.io.threads',
  ]);
});

it('reports only the configs that remain when a starting node has caught up', () => {
  const logger = new LineLogger();
  const configs = new IneffectiveConfigs(BrokerConfig.from(new Map(NODE)), logger);
  const node = { isCaughtUp: ({ offset }: { offset: number }) => offset === 2 };
  const publisher = caughtUpPublisher(node, (image, delta) => configs.report(image, delta));
  const replay = (offset: number, changes: Record<string, string | null>, remaining: Record<string, string | null>) => {
    const key = configKey(BROKER, '1');
    const image = { ...EMPTY_IMAGE, offset, configs: EMPTY_IMAGE.configs.with(new Map([[key, given(remaining)]])) };
    const delta = new MetadataDelta(EMPTY_IMAGE);
    delta.configs.set(key, new Map(Object.entries(changes)));
    publisher.onMetadataUpdate(delta, image, { logBytes: 0, fromSnapshot: false, endOfBatch: true });
  };
  const both = { 'num.io.threads': '9', 'background.threads': '11' };
  replay(1, both, both);
  replay(2, { 'num.io.threads': null }, { 'background.threads': '11' });
  expect(logger.lines).toEqual(['WARN Configs altered for broker 1 have no effect in kts: background.threads']);
  // Later updates report only their own changes, even if the node has fallen behind again.
  replay(3, { 'num.io.threads': '9' }, both);
  expect(logger.lines.slice(1)).toEqual(['WARN Configs altered for broker 1 have no effect in kts: num.io.threads']);
});

it('does not warn about other brokers, removed configs or defaults', () => {
  expect(
    logged([
      [BROKER, '2', { 'num.io.threads': '9' }],
      [BROKER, '1', { 'num.io.threads': null, 'num.network.threads': '3' }],
      [TOPIC, 'a', { preallocate: 'false' }],
    ]),
  ).toEqual([]);
});

it("warns with the reason when a cluster-wide config conflicts with this node's configs", () => {
  const altered: Altered = [[BROKER, '', { 'log.cleaner.threads': '2', 'max.connections': '50' }]];
  expect(logged(altered)).toEqual([]);
  expect(logged(altered, { 'log.cleaner.dedupe.buffer.size': '2097152' })).toEqual([
    'WARN log.cleaner.threads was altered but has no effect on this node, because it conflicts with other configs: log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.',
  ]);
});

it("reports a topic's key or value that only another version knows", () => {
  const configs = { 'message.format.version': '2.8', 'segment.bytes': '1000', 'retention.ms': '1' };
  expect(logged([[TOPIC, 't', configs]])).toEqual([
    'WARN Configs altered for topic t: message.format.version, segment.bytes',
  ]);
});
