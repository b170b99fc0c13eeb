/**
 * A program that copies `numbers` to `copies`, exactly once, until it is killed:
 *   node copier.ts HOST:PORT,… NAME
 */
import process from 'node:process';
import { connect, TransactionError } from '../../../../src/entry/client.ts';

const [bootstrapServers = '', name = ''] = process.argv.slice(2);
const client = connect({ bootstrapServers, logger: null });
const producer = client.producer({ transactionalId: name, lingerMs: 0 });
await producer.initTransactions();
const consumer = client.consumer({
  groupId: 'copiers',
  groupInstanceId: name,
  sessionTimeoutMs: 6_000,
  autoCommit: false,
  readCommitted: true,
  offsetReset: 'earliest',
  maxPollRecords: 50,
});
consumer.subscribe(['numbers']);
process.stdout.write('ready\n');
for (;;) {
  const records = await consumer.poll(500);
  if (records.length === 0) continue;
  try {
    await producer.transaction((tx) => {
      void tx.sendOffsets(consumer);
      for (const { key, value } of records) void tx.send({ topic: 'copies', key, value });
    });
  } catch (error) {
    if (!(error instanceof TransactionError) || error.outcome === 'over') throw error;
    process.stderr.write(`${name}: ${error.outcome} ${error.message}\n`);
  }
}
