/** The state of many share partitions is initialized and deleted in slices. Each append takes a whole slice here. */
import { beforeEach, expect, it, vi } from 'vitest';
import { metadataRecord } from '../../../src/metadata/records.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { settled } from '../group/harness.ts';
import { allRecords, changeTopics, type Harness, KEY, records, startCoordinator, T } from './harness.ts';

const KEYS = Array.from({ length: 50 }, (_, id) => ({ ...KEY, groupId: `g${id}` }));
const LAST = { ...KEY, groupId: 'g49' };
const INITIAL = { stateEpoch: 1, startOffset: 5 };
let harness: Harness;

beforeEach(async () => {
  harness = await startCoordinator({ partitions: 1 });
  const { logs, time } = harness;
  const append = logs.append.bind(logs);
  vi.spyOn(logs, 'append').mockImplementation((...batch) => {
    time.now++;
    return append(...batch);
  });
});

const initializeAll = () => Promise.allSettled(KEYS.map((key) => harness.coordinator.initialize(key, INITIAL)));

it('writes one slice per turn, in order', async () => {
  const initializing = initializeAll();
  await settled();
  expect(allRecords(harness, 0)).toHaveLength(2);
  await initializing;
  const deleting = Promise.all(KEYS.map((key) => harness.coordinator.delete(key)));
  await settled();
  expect(allRecords(harness, 0)).toHaveLength(KEYS.length + 1);
  await deleting;
  expect(allRecords(harness, 0).map(({ key }) => key)).toEqual([...KEYS, ...KEYS]);
});

it("runs a read after its own share partition's waiting operation, and before the others", async () => {
  const initializing = initializeAll();
  expect(await harness.coordinator.summarize(LAST)).toMatchObject(INITIAL);
  expect(allRecords(harness, 0)).toHaveLength(2);
  await initializing;
});

it('keeps the order of the operations on one share partition', async () => {
  const { coordinator } = harness;
  await Promise.all([
    initializeAll(),
    coordinator.delete(LAST),
    coordinator.initialize(LAST, { stateEpoch: 0, startOffset: 9 }),
  ]);
  expect(records(harness, LAST)).toMatchObject([
    { snapshot: INITIAL },
    { snapshot: null },
    { snapshot: { startOffset: 9 } },
  ]);
});

it('rejects waiting operations after a leader change, even if the leadership has returned', async () => {
  const initializing = initializeAll();
  harness.coordinator.onResigned(0);
  harness.coordinator.onElected(0, 2, harness.logs.loader(0));
  expect((await initializing).at(-1)).toMatchObject({ reason: { code: ErrorCode.NOT_COORDINATOR } });
  expect(allRecords(harness, 0)).toHaveLength(1);
});

it('leaves no state of a topic that is deleted between two slices', async () => {
  const initializing = initializeAll();
  changeTopics(harness, (delta) => delta.replay(metadataRecord('removeTopic', 0, { topicId: T }), 0));
  expect((await initializing).at(-1)).toMatchObject({ reason: { code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION } });
  expect(allRecords(harness, 0)).toMatchObject([{ snapshot: INITIAL }, { snapshot: null }]);
});
