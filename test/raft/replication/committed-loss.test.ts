import { expect, it } from 'vitest';
import { encodeEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { checkUncommitted } from '../../../src/raft/replication/committed-loss.ts';
import { batch } from '../../storage/support.ts';

/** Each epoch begins with a control record. Only the leader of epoch 3 has written nothing else. */
const EPOCHS = [1, 1, 1, 2, 2, 3];
const control = () =>
  encodeEndTxnMarker({ producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, isCommit: true, timestampMs: 1 });
const batches = EPOCHS.map((epoch, offset) => {
  const bytes = EPOCHS.indexOf(epoch) === offset ? control() : batch();
  bytes.writeBigInt64BE(BigInt(offset));
  bytes.writeInt32BE(epoch, 12);
  return bytes;
});
const log = {
  startOffset: () => 0,
  endOffset: () => EPOCHS.length,
  read: (offset: number) => Buffer.concat(batches.slice(offset, offset + 2)),
  endOffsetForEpoch: (epoch: number) => ({ epoch, offset: EPOCHS.findIndex((later) => later > epoch) }),
};

it.each([0, 1, 3])('rejects a truncation to offset %i, which removes the start of an epoch with metadata', (offset) => {
  expect(() => checkUncommitted(log, offset, '/data')).toThrow('lacks committed metadata');
});

it.each([4, 5, 6])('allows a truncation to offset %i, which may remove only uncommitted records', (offset) => {
  expect(() => checkUncommitted(log, offset, '/data')).not.toThrow();
});
