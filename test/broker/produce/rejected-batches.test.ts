import { afterEach, beforeEach, expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { BrokerHarness, partitionChange, records, topicId } from '../harness.ts';

const { NONE, NOT_ENOUGH_REPLICAS, NOT_LEADER_OR_FOLLOWER, OUT_OF_ORDER_SEQUENCE_NUMBER } = ErrorCode;
const PRODUCE = 0;

let broker: BrokerHarness;

/** Sends batches of two records, and returns their error codes. */
async function produce(sequences: number[], { acks = 1, producerId = 4000, producerEpoch = 0 } = {}) {
  const codes: number[] = [];
  for (const baseSequence of sequences) {
    const partitionData = [{ index: 0, records: records({ producerId, producerEpoch, baseSequence }, 'a', 'b') }];
    const request = { transactionalId: null, acks, timeoutMs: 1000, topicData: [{ name: 't', partitionData }] };
    codes.push((await broker.ask(PRODUCE, 9, request).answer).responses[0].partitionResponses[0].errorCode);
  }
  return codes;
}

/** Only acks=-1 is rejected, so a later request with acks=1 stands for one that arrives when the ISR has grown. */
async function rejectForSmallIsr(sequences: number[]): Promise<void> {
  expect(await produce(sequences, { acks: -1 })).toEqual(sequences.map(() => NOT_ENOUGH_REPLICAS));
}

beforeEach(async () => {
  broker = await BrokerHarness.start({});
  broker.withTopics({ t: { replicas: [1, 2], isr: [1], configs: { 'min.insync.replicas': '2' } } });
  await produce([0]);
});

afterEach(() => broker.remove());

it('repeats a retriable error for the batches in flight after the rejected one, and then accepts their retries', async () => {
  await rejectForSmallIsr([0, 2]);
  expect(await produce([4, 6])).toEqual([NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS]);
  expect(await produce([0, 2, 4, 6])).toEqual([NONE, NONE, NONE, NONE]);
  expect(broker.partition('t').log.logEndOffset).toBe(8);
});

it('repeats the error of a broker that has become the leader between two batches', async () => {
  broker.apply(partitionChange(topicId(0), 0, { leader: -1 }));
  expect(await produce([0, 2])).toEqual([NOT_LEADER_OR_FOLLOWER, NOT_LEADER_OR_FOLLOWER]);
  broker.apply(partitionChange(topicId(0), 0, { leader: 1 }));
  expect(await produce([4])).toEqual([NOT_LEADER_OR_FOLLOWER]);
});

it('reports a gap that the rejected batch does not explain', async () => {
  await produce([0], { producerId: 4001 });
  await rejectForSmallIsr([2]);
  expect(await produce([4], { producerId: 4001 })).toEqual([OUT_OF_ORDER_SEQUENCE_NUMBER]);
  expect(await produce([4], { producerEpoch: 1 })).toEqual([OUT_OF_ORDER_SEQUENCE_NUMBER]);
  expect(await produce([6])).toEqual([OUT_OF_ORDER_SEQUENCE_NUMBER]);
});

it('reports the gap to a producer that skips the rejected batch', async () => {
  await rejectForSmallIsr([2]);
  expect(await produce([4, 4])).toEqual([NOT_ENOUGH_REPLICAS, OUT_OF_ORDER_SEQUENCE_NUMBER]);
});

it('repeats the error for no more batches than can be in flight', async () => {
  await rejectForSmallIsr([2]);
  expect(await produce([4, 6, 8, 10, 12])).toEqual([
    ...new Array(4).fill(NOT_ENOUGH_REPLICAS),
    OUT_OF_ORDER_SEQUENCE_NUMBER,
  ]);
});
