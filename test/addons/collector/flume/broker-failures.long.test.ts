/** An agent gives up no event that Kafka has not stored, and commits no record that it has not delivered. */
import { expect, it, vi } from 'vitest';
import { newEvent } from '../../../../src/addons/collector/flume/event.ts';
import { Intake } from '../../../../src/addons/collector/flume/sources/network.ts';
import { sharedCluster, valuesOf } from '../../testing/support/shared-cluster.ts';
import { spoolAgent } from './support/spool-agent.ts';

const { cluster } = await sharedCluster({ topics: { orders: { records: ['a'] } } });
const SERVERS = `kafka.bootstrap.servers = ${cluster.bootstrapServers}`;
const SINK = ['type = org.apache.flume.sink.kafka.KafkaSink', SERVERS, 'kafka.topic = orders'].map(
  (line) => `sinks.k.${line}`,
);
const SOURCE = [
  ...['type = org.apache.flume.source.kafka.KafkaSource', SERVERS, 'kafka.topics = orders'],
  'kafka.consumer.auto.offset.reset = earliest',
].map((line) => `sources.r.${line}`);

it('keeps a spooled file while the topic denies its events', async () => {
  const { logs, run } = spoolAgent(...SINK);
  logs.append('in/a', 'b\n');
  const fault = await cluster.addFault({ api: 'Produce', error: 'TOPIC_AUTHORIZATION_FAILED' });
  await expect(run()).rejects.toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' });
  await fault.remove();
  await run();
  expect(valuesOf(await cluster.read('orders'))).toEqual(['a', 'b']);
});

it('does not report events as stored after its delivery was closed', async () => {
  const delivery = await spoolAgent(...SINK).delivery();
  await delivery.close(0);
  const writes = delivery.route([newEvent(Buffer.from('b'))]);
  await expect(delivery.sendUntilStored(writes)).rejects.toThrow('1 undelivered');
});

it('does not move past a record that it cannot fetch or decode', async () => {
  const { run, stored } = spoolAgent(...SOURCE);
  const fault = await cluster.addFault({ api: 'Fetch', error: 'TOPIC_AUTHORIZATION_FAILED' });
  await expect(run(() => false)).rejects.toThrow(/authoriz/i);
  await fault.remove();
  const avro = spoolAgent(...SOURCE, 'sources.r.useFlumeEventFormat = true');
  await expect(avro.run(() => false)).rejects.toThrow('is not an Avro-encoded');
  await run(() => stored().length > 0);
  expect(stored()).toEqual(['a']);
});

it('accepts no event from the network while it stops', async () => {
  const { host, delivery, stored } = spoolAgent();
  const [intake, events] = [new Intake('r', host, await delivery()), [newEvent(Buffer.from('b'))]];
  await intake.drain();
  await expect(intake.send(events)).rejects.toThrow('stopping');
  await expect(intake.sendUntilStored('peer', events)).rejects.toThrow('stopping');
  expect(stored()).toEqual([]);
});

it.each(['async (event) => event', '() => {}'])('does not take the interceptor %s for a filter', async (code) => {
  const { logs, run, stored, linesOf } = spoolAgent(
    'sources.r.interceptors = i',
    'sources.r.interceptors.i.type = i.mjs',
  );
  logs.append('i.mjs', `export default ${code}`);
  logs.append('in/a', 'b\n');
  await expect(run()).rejects.toThrow('it must');
  expect([stored(), linesOf('in/a')]).toEqual([[], ['b']]);
});

it('reports the offset of a line that has no valid topic, and sends the lines around it', async () => {
  const source = [
    ...['type = TAILDIR', 'filegroups = f', 'filegroups.f = in/a', 'positionFile = a.json', 'interceptors = i'],
    'interceptors.i.type = i.mjs',
  ];
  const { logs, host, run } = spoolAgent(...SINK, ...source.map((line) => `sources.r.${line}`));
  const error = vi.spyOn(host.log, 'error');
  logs.append('i.mjs', 'export default ({ body }) => ({ body, headers: { topic: body } })');
  logs.append('in/a', 'orders\n?\norders\n');
  await run(() => error.mock.calls.length > 0);
  expect(error.mock.calls).toEqual([[expect.stringContaining('skipped the line at offset 7')]]);
  expect(valuesOf(await cluster.waitForRecords('orders', 3))).toEqual(['a', 'orders', 'orders']);
});
