/** A node offloads to SeaweedFS with one key, and kcat reads the records back, also after an outage of the store. */
import process from 'node:process';
import { expect, it, onTestFinished } from 'vitest';
import { Seaweed } from '../../support/seaweed.ts';
import { TestCluster } from '../cluster/support/nodes.ts';
import { eventually, listOffset, Timestamp, untilOffloaded } from '../cluster/support/remote-records.ts';
import { PROMPT_OFFLOADING } from '../cluster/support/tiered-properties.ts';
import { HAS_KCAT, kcatOk } from './support/tools.ts';

const weed = process.env['KTS_TEST_WEED'];
const PLACE = { topic: 'events', partition: 0 };
/** Enough for a multipart upload. */
const OLD_RECORDS = 20_000;

const numbers = (from: number, count: number) => Array.from({ length: count }, (_, i) => from + i);

it.skipIf(weed === undefined || !HAS_KCAT)('keeps serving new records while the store is down', async () => {
  const seaweed = await Seaweed.start(weed as string);
  onTestFinished(() => seaweed.close());
  const cluster = await TestCluster.start({
    nodes: [{ id: 1, engine: 'kts' }],
    properties: { ...PROMPT_OFFLOADING, 'kts.remote.storage.url': seaweed.url('cluster') },
    env: seaweed.env,
  });
  onTestFinished(() => cluster.close());
  const { probe } = cluster;
  const node = cluster.node(1);
  const target = ['-b', node.brokerAddress, '-t', PLACE.topic, '-p', '0'];
  const produce = (values: readonly number[]) =>
    kcatOk(
      ['-P', ...target, '-X', 'enable.idempotence=true'],
      values.map((n) => `${String(n).padEnd(1000)}\n`).join(''),
    );
  const consume = async (offset: number) =>
    (await kcatOk(['-C', ...target, '-e', '-q', '-o', String(offset)])).trimEnd().split('\n').map(Number);

  await probe.createTopics([{ name: PLACE.topic, configs: { 'remote.storage.enable': 'true' } }]);
  await produce(numbers(0, OLD_RECORDS));
  await probe.configureTopic(PLACE.topic, { 'local.retention.ms': '1' });
  await untilOffloaded(probe, PLACE);
  expect(await consume(0)).toEqual(numbers(0, OLD_RECORDS));

  await seaweed.stop();
  await node.kill();
  await cluster.startAll();
  await produce(numbers(OLD_RECORDS, 100));
  await eventually('the failure is logged', async () => /Cannot upload .* events-0: .*ECONNREFUSED/.test(node.log()));
  expect(await consume(OLD_RECORDS)).toEqual(numbers(OLD_RECORDS, 100));
  expect(await listOffset(probe, PLACE, Timestamp.EARLIEST_LOCAL)).toMatchObject({ offset: OLD_RECORDS });

  const waiting = consume(0);
  await eventually('the read has failed', async () =>
    node.log().includes('Cannot read the remote records of events-0'),
  );
  await seaweed.restart();
  expect(await waiting).toEqual(numbers(0, OLD_RECORDS + 100));
  await untilOffloaded(probe, PLACE);
  expect(await consume(OLD_RECORDS)).toEqual(numbers(OLD_RECORDS, 100));
});
