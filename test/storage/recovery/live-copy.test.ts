import { expect, it, onTestFinished } from 'vitest';
import { encodeEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { batch, openLog, removeDirectory, temporaryDirectory, testContext } from '../support.ts';

it('recovers the copy of a running log that was restored into a cleanly stopped log directory', () => {
  const directory = temporaryDirectory();
  onTestFinished(() => removeDirectory(directory));
  const running = openLog(testContext(), directory);
  const producer = { producerId: 7, producerEpoch: 0 };
  const marker = encodeEndTxnMarker({ ...producer, coordinatorEpoch: 0, isCommit: false, timestampMs: 1 });
  marker.writeBigInt64BE(1n);
  running.appendAsFollower(Buffer.concat([batch({ ...producer, baseSequence: 0, isTransactional: true }), marker]));
  running.abandon();

  const restored = openLog(testContext(), directory, { topicId: null, clean: true, recoveryPoint: 2 });
  expect(restored.abortedTransactions(0, 2)).toMatchObject([{ producerId: 7, firstOffset: 0 }]);
  restored.abandon();
});
