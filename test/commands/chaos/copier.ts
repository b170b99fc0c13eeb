/** Copies the input topic to the output topic. The argument plants a bug. */
import process from 'node:process';
import { connect } from '../../../src/entry/client.ts';

const { KAFKA_BOOTSTRAP_SERVERS: bootstrapServers = '', KTS_INPUT: input = '', KTS_OUTPUT: topic = '' } = process.env;
const [, , bug] = process.argv;
const client = connect({ bootstrapServers, logger: null });
const producer = client.producer({ idempotent: bug !== 'not-idempotent' });
const consumer = client.consumer({ groupId: 'copier', offsetReset: 'earliest', autoCommit: false });
consumer.subscribe([input]);
console.log(`copier ${process.pid} has started`);

for (;;) {
  const records = await consumer.poll(100);
  if (records.length === 0) continue;
  for (const record of records) consumer.done(record);
  if (bug === 'commit-first') await consumer.commit();
  await producer.sendAll(
    topic,
    records.map(({ key, value }) => (bug === 'no-id' ? { value: 'done' } : { key, value })),
  );
  if (bug !== 'commit-first') await consumer.commit();
}
