/** Every transactional API of a full node rejects a delayed copy on a connection that the producer has replaced. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { addOffsetsToTxnRequest, addOffsetsToTxnResponse } from '../../src/protocol/messages/add-offsets-to-txn.ts';
import { endTxnRequest, endTxnResponse } from '../../src/protocol/messages/end-txn.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../src/protocol/messages/find-coordinator.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../src/protocol/messages/init-producer-id.ts';
import { txnOffsetCommitRequest, txnOffsetCommitResponse } from '../../src/protocol/messages/txn-offset-commit.ts';
import { Home, type TestNode } from './node-harness.ts';

type Send = (connection: TestNode) => Promise<{ readonly errorCode: number } | undefined>;

const PRODUCER = { transactionalId: 'tx', producerId: 0, producerEpoch: 0, groupId: 'g' };
const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }] }];

const init: Send = (on) =>
  on.call(initProducerIdRequest, initProducerIdResponse, 2, { transactionalId: 'tx', transactionTimeoutMs: 600_000 });
const begin: Send = (on) => on.call(addOffsetsToTxnRequest, addOffsetsToTxnResponse, 3, PRODUCER);
const commit: Send = (on) => on.call(endTxnRequest, endTxnResponse, 3, { ...PRODUCER, committed: true });
const sendOffsets: Send = async (on) =>
  (await on.call(txnOffsetCommitRequest, txnOffsetCommitResponse, 2, { ...PRODUCER, topics })).topics[0]?.partitions[0];

it('rejects delayed copies, and accepts a client that retries on the same connection', async () => {
  const properties = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' };
  const home = new Home({ properties });
  onTestFinished(() => home.remove());
  let current = await home.start();
  await current.createTopic('t');
  const succeed = (send: Send, on = current) =>
    vi.waitUntil(async () => (await send(on))?.errorCode === ErrorCode.NONE, { timeout: 30_000, interval: 5 });
  /** Returns the connection that holds the delayed copy. */
  const retryOnNewConnection = async (send: Send) => {
    const abandoned = current;
    current = current.sibling();
    await succeed(send);
    return abandoned;
  };
  for (const keyType of [0, 1])
    await succeed((on) => on.call(findCoordinatorRequest, findCoordinatorResponse, 3, { key: 'k', keyType }));
  const withInit = await retryOnNewConnection(init);
  const withBegin = await retryOnNewConnection(begin);
  const withOffsets = await retryOnNewConnection(sendOffsets);
  const withCommit = await retryOnNewConnection(commit);
  const rejected = { errorCode: ErrorCode.CONCURRENT_TRANSACTIONS };
  expect(await begin(withBegin)).toMatchObject(rejected);
  await succeed(begin);
  expect(await init(withInit)).toMatchObject(rejected);
  expect(await sendOffsets(withOffsets)).toMatchObject({ errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS });
  expect(await commit(withCommit)).toMatchObject(rejected);
  await succeed(sendOffsets, withOffsets);
  await succeed(commit, withCommit);
});
