/** Commands on a single node that has Kafka's default replication factors for its internal topics. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { runTool } from '../../support/run-tool.ts';

let broker: Broker;
const kts = (line: string) => runTool([...line.split(' '), '-b', broker.bootstrapServers], { stdin: 'a\n' });

beforeAll(async () => {
  const properties = { 'offsets.topic.replication.factor': '3', 'transaction.state.log.replication.factor': '3' };
  broker = await startBroker({ properties });
  await kts('topics --create orders failed');
  await kts('console-producer orders');
  await kts('console-producer failed -H kafka_dlt-original-topic=orders');
});

afterAll(() => broker.stop());

it.concurrent.each([
  ['copy orders other', 'transaction.state.log.replication.factor=1'],
  ['dead-letters failed --replay --target orders', 'transaction.state.log.replication.factor=1'],
  ['transactions describe --transactional-id a', 'transaction.state.log.replication.factor=1'],
  ['consumer-groups --reset-offsets billing -t orders --to-earliest --execute', 'offsets.topic.replication.factor=1'],
])('%s fails with the cause', async (line, setting) => {
  const { exitCode, stderr } = await kts(line);
  expect(stderr).toContain('needs 3 brokers and the cluster has 1');
  expect(stderr).toContain(setting);
  expect(exitCode).not.toBe(0);
});

it('a replay ends its wait for the coordinator at Ctrl-C', async () => {
  let pressing: NodeJS.Timeout | undefined;
  const line = `dead-letters failed --replay --target orders -b ${broker.bootstrapServers}`;
  const run = await runTool(line.split(' '), {
    onStart: (stop) => {
      pressing = setInterval(() => stop('SIGINT'), 20);
    },
  }).finally(() => clearInterval(pressing));
  expect(run).toMatchObject({ exitCode: 130, stdout: 'Replayed 0 records to orders.\n' });
});
