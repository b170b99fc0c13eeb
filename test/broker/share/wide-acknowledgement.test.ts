/** A member acknowledges one record in each of several partitions. Each state write takes a whole slice here. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { acknowledgeAll } from '../../../src/broker/handlers/share/acknowledgements.ts';
import { AcknowledgeType } from '../../../src/broker/share/record-state.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import {
  type Asked,
  type BrokerHarness,
  partitionChange,
  records,
  removeTopic,
  topicId,
  topicRecords,
  turn,
} from '../harness.ts';
import { startShareHarness } from './share-harness.ts';
import { ShareMember } from './share-member.ts';

const IDS = [0, 1, 2, 3];
const WIDE = topicId(9);
const ACCEPTED = [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [AcknowledgeType.ACCEPT] }];
let broker: BrokerHarness;
let member: ShareMember;
let written: number[];

const request = (acknowledgementBatches: readonly object[] = []) => ({
  topics: [{ topicId: WIDE, partitions: IDS.map((partitionIndex) => ({ partitionIndex, acknowledgementBatches })) }],
});

async function errorCodes({ answer }: Asked): Promise<number[]> {
  const codes: number[] = [];
  for (const one of (await answer).responses[0].partitions) codes[one.partitionIndex] = one.acknowledgeErrorCode;
  return codes;
}

beforeEach(async () => {
  broker = await startShareHarness();
  broker.apply(...topicRecords('wide', { id: WIDE, partitions: IDS.length }));
  member = new ShareMember(broker, 'm');
  await member.fetch(request());
  await turn();
  for (const id of IDS) broker.partition('wide', id).append(records({}, 'a'), false);
  expect(await member.fetch(request())).toHaveLength(IDS.length);
  written = [];
  const write = broker.persister.write.bind(broker.persister);
  vi.spyOn(broker.persister, 'write').mockImplementation((key, change) => {
    broker.time.advance(1);
    written.push(key.partition);
    return write(key, change);
  });
});

afterEach(() => broker.remove());

it('acknowledges in slices', async () => {
  const asked = member.ask(request(ACCEPTED));
  expect(written).toEqual([0]);
  expect(await errorCodes(asked)).toEqual([0, 0, 0, 0]);
  expect(written).toEqual(IDS);
});

it('charges every slice to the client', async () => {
  let chargedWrites = 0;
  const beginTurn = () => {
    const before = written.length;
    return () => {
      chargedWrites += written.length - before;
    };
  };
  await acknowledgeAll(broker.services, { find: () => broker.partition('wide') } as never, {
    context: { beginTurn },
    session: broker.services.shares.sessions.continue(member),
    partitions: IDS.map((partition) => ({ topicId: WIDE, partition, batches: ACCEPTED })),
    isRenewAck: false,
  }).outcomes;
  expect(chargedWrites).toBe(IDS.length);
});

it('loses no acknowledgement and acquires nothing if the connection closes between two slices', async () => {
  broker.append('wide', 'b');
  const asked = member.ask(request(ACCEPTED));
  const other = new ShareMember(broker, 'other');
  await other.fetch({ maxRecords: 0 });
  member.vanish();
  expect(await errorCodes(asked)).toEqual([0, 0, 0, 0]);
  expect(await other.fetch(request())).toEqual(['1-1 x1']);
});

it("applies the acknowledgements before the session's next request", async () => {
  const asked = member.ask(request(ACCEPTED));
  const next = member.say([]);
  expect(written).toEqual(IDS);
  await Promise.all([asked.answer, next.answer]);
});

it.each([
  ['leader changes', partitionChange(WIDE, 3, { leader: -1 }), ErrorCode.NOT_LEADER_OR_FOLLOWER],
  ['topic is deleted', removeTopic(WIDE), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
])('rejects a partition whose %s between two slices', async (_name, record, errorCode) => {
  const asked = member.ask(request(ACCEPTED));
  broker.apply(record);
  const codes = await errorCodes(asked);
  expect([codes[0], codes[3]]).toEqual([ErrorCode.NONE, errorCode]);
  expect(written).not.toContain(3);
});

it('does not retain the request in the session after the last slice', async () => {
  const session = broker.services.shares.sessions.continue({ ...member, epoch: -1 });
  await member.ask(request(ACCEPTED)).answer;
  expect(session.flushAcknowledgements).toBeNull();
});

it('applies the acknowledgements of partitions that the same request removes from the session', async () => {
  const asked = member.ask({ ...request(ACCEPTED), forgottenTopicsData: [{ topicId: WIDE, partitions: IDS }] });
  expect([await errorCodes(asked), written]).toEqual([[0, 0, 0, 0], IDS]);
});

it('applies the acknowledgements of a final request before it releases the records', async () => {
  expect(await errorCodes(member.ask({ ...request(ACCEPTED), shareSessionEpoch: -1 }))).toEqual([0, 0, 0, 0]);
});

it('rejects an acknowledgement whose lock expires between two slices, and redelivers the record', async () => {
  const asked = member.ask(request(ACCEPTED));
  broker.time.advance(30_000);
  expect((await errorCodes(asked))[3]).toBe(ErrorCode.INVALID_RECORD_STATE);
  expect((await asked.answer).responses[0].partitions).toContainEqual(
    expect.objectContaining({
      partitionIndex: 3,
      acquiredRecords: [{ firstOffset: 0, lastOffset: 0, deliveryCount: 2 }],
    }),
  );
});
