import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { PRODUCER_HISTORY } from '../../../src/storage/file-names.ts';
import { encodeDeletedBatches } from '../../../src/storage/producers/deleted-batches.ts';
import { decodeProducerSnapshot } from '../../../src/storage/producers/producer-snapshot.ts';
import { batch, logConfig, openLog, removeDirectory, temporaryDirectory, testContext } from '../support.ts';

const PRODUCER = { producerId: 7, producerEpoch: 0 };
const numbered = (baseSequence: number) => batch({ ...PRODUCER, baseSequence });
const ONE = numbered(0).length;

describe('producer state after a clean shutdown', () => {
  it.each([0, 1])('recognizes the last five batches after an append and the deletion of %d segments', async (count) => {
    const directory = temporaryDirectory();
    const config = logConfig({ segmentBytes: 3 * ONE, indexIntervalBytes: 1 });
    const log = openLog(testContext(), directory, { config });
    for (let sequence = 0; sequence < 6; sequence++) log.appendAsLeader(numbered(sequence), 0);
    await log.close();
    const again = openLog(testContext(), directory, { config, clean: true, recoveryPoint: 6 });
    expect(again.producers.get(7)?.batches).toHaveLength(1);
    expect(again.appendAsLeader(numbered(6), 0)).toMatchObject({ duplicate: false, baseOffset: 6 });
    again.updateHighWatermark(7);
    again.deleteRecordsBefore(3 * count);
    again.deleteOldSegments();
    expect(again.segments[0]?.baseOffset).toBe(3 * count);
    for (let sequence = 2; sequence < 7; sequence++) {
      expect(again.appendAsLeader(numbered(sequence), 0)).toMatchObject({ duplicate: true, baseOffset: sequence });
    }
    expect(() => again.appendAsLeader(numbered(8), 0)).toThrow(
      expect.objectContaining({ code: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER }),
    );
    again.abandon();
    removeDirectory(directory);
  });

  it('deletes a segment that cannot be read, and stays online', async () => {
    const directory = temporaryDirectory();
    const log = openLog(testContext(), directory, { config: logConfig({ segmentBytes: 3 * ONE }) });
    for (let sequence = 0; sequence < 6; sequence++) log.appendAsLeader(numbered(sequence), 0);
    const scan = vi.fn(() => fs.readFileSync(directory));
    log.producers.loadOlderBatches = scan;
    log.updateHighWatermark(6);
    log.deleteRecordsBefore(3);
    log.deleteOldSegments();
    expect(scan).toHaveBeenCalled();
    expect(log.segments[0]?.baseOffset).toBe(3);
    expect(log.appendAsLeader(numbered(6), 0)).toMatchObject({ baseOffset: 6 });
    await log.close();
    removeDirectory(directory);
  });
});

describe('producer state after an unclean shutdown', () => {
  let directory: string;

  beforeEach(() => {
    directory = temporaryDirectory();
  });

  afterEach(() => {
    removeDirectory(directory);
  });

  it('skips corrupt batches below the recovery point, even without a snapshot', () => {
    const config = logConfig({ segmentBytes: 4 * ONE });
    const log = openLog(testContext(), directory, { config });
    for (let sequence = 0; sequence < 10; sequence++) log.appendAsLeader(numbered(sequence), 0);
    log.abandon();
    const file = (name: string) => join(directory, 't-0', name);
    const bytes = fs.readFileSync(file('00000000000000000000.log'));
    fs.writeFileSync(file('00000000000000000000.log'), bytes.fill(0xee, ONE, ONE + 30));
    for (const name of fs.readdirSync(file(''))) if (name.endsWith('.snapshot')) fs.unlinkSync(file(name));
    const again = openLog(testContext(), directory, { config, clean: false, recoveryPoint: 8 });
    expect(again.appendAsLeader(numbered(9), 0)).toMatchObject({ duplicate: true, baseOffset: 9 });
    again.abandon();
  });

  /** Appends batches 0 to 5, rolls a segment at `rollAt`, and then crashes. */
  function crash(rollAt: number, recoveryPoint: number) {
    const config = logConfig({ segmentBytes: rollAt * ONE, indexIntervalBytes: 1 });
    const log = openLog(testContext(), directory, { config });
    for (let sequence = 0; sequence < 6; sequence++) log.appendAsLeader(numbered(sequence), 0);
    log.abandon();
    return openLog(testContext(), directory, { config, clean: false, recoveryPoint });
  }

  it.each([
    { rollAt: 5, recoveryPoint: 0 },
    { rollAt: 5, recoveryPoint: 5 },
    { rollAt: 4, recoveryPoint: 4 },
    { rollAt: 3, recoveryPoint: 6 },
    { rollAt: 6, recoveryPoint: 6 },
    { rollAt: 1, recoveryPoint: 6 },
  ])('recognizes the last five batches across a roll ($rollAt, $recoveryPoint)', ({ rollAt, recoveryPoint }) => {
    const log = crash(rollAt, recoveryPoint);
    for (let sequence = 1; sequence < 6; sequence++) {
      expect(log.appendAsLeader(numbered(sequence), 0)).toMatchObject({ duplicate: true, baseOffset: sequence });
    }
    expect(() => log.appendAsLeader(numbered(0), 0)).toThrow(
      expect.objectContaining({ code: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER }),
    );
    expect(log.appendAsLeader(numbered(6), 0)).toMatchObject({ duplicate: false, baseOffset: 6 });
    log.abandon();
  });

  it('forgets the batches of an older epoch', () => {
    const config = logConfig({ segmentBytes: 3 * ONE });
    const log = openLog(testContext(), directory, { config });
    for (let sequence = 0; sequence < 2; sequence++) log.appendAsLeader(numbered(sequence), 0);
    log.appendAsLeader(batch({ ...PRODUCER, producerEpoch: 1, baseSequence: 0 }), 0);
    log.appendAsLeader(batch({ ...PRODUCER, producerEpoch: 1, baseSequence: 1 }), 0);
    log.abandon();
    const again = openLog(testContext(), directory, { config, clean: false });
    expect(() => again.appendAsLeader(numbered(1), 0)).toThrow(
      expect.objectContaining({ code: ErrorCode.INVALID_PRODUCER_EPOCH }),
    );
    expect(again.producers.get(7)?.batches).toHaveLength(2);
    again.abandon();
  });
});

describe('batches in deleted segments', () => {
  const config = logConfig({ segmentBytes: 2 * ONE, indexIntervalBytes: 1 });
  let directory: string;
  let log: ReturnType<typeof openLog>;
  const historyPath = () => join(directory, 't-0', PRODUCER_HISTORY);

  beforeEach(() => {
    directory = temporaryDirectory();
    log = openLog(testContext(), directory, { config });
    for (let sequence = 0; sequence < 5; sequence++) log.appendAsLeader(numbered(sequence), 0);
  });

  afterEach(async () => {
    await log.close();
    removeDirectory(directory);
  });

  function deleteBefore(offset: number): void {
    log.updateHighWatermark(log.logEndOffset);
    log.deleteRecordsBefore(offset);
    log.deleteOldSegments();
  }

  async function restart(clean: boolean): Promise<void> {
    // Unlike a killed process, an abandoned log would finish its background writes.
    await log.flush();
    const recoveryPoint = clean ? log.logEndOffset : 0;
    await (clean ? log.close() : log.abandon());
    log = openLog(testContext(), directory, { config, clean, recoveryPoint });
  }

  it('recognizes the last five batches after any series of appends, deletions and restarts', async () => {
    const random = new Seeded('deleted batches');
    const retry = (offset: number) =>
      expect(log.appendAsLeader(numbered(offset), 0)).toMatchObject({ duplicate: true, baseOffset: offset });
    const steps = [
      () => log.appendAsLeader(numbered(log.logEndOffset), 0),
      () => deleteBefore(log.logEndOffset - random.int(4)),
      () => restart(random.pick([true, false])),
      () => retry(log.logEndOffset - 1 - random.int(5)),
    ];
    for (let i = 0; i < 400; i++) await random.pick(steps)();
  });

  it.each([
    { name: 'another epoch', producerEpoch: 1, next: 4 },
    { name: 'a gap in the sequence', producerEpoch: 0, next: 9 },
  ])('ignores saved batches after $name', async ({ producerEpoch, next }) => {
    const append = (baseSequence: number) => log.appendAsLeader(batch({ ...PRODUCER, producerEpoch, baseSequence }), 0);
    deleteBefore(4);
    log.truncateFullyAndStartAt(20);
    append(next);
    await restart(true);
    expect(() => append(3)).toThrow('Out of order');
  });

  it('saves only the producers that wrote last', () => {
    const warn = vi.fn();
    for (let producerId = 400; producerId > 100; producerId--)
      log.producers.apply(batch({ producerId, producerEpoch: 0, baseSequence: 0, baseOffset: 500 - producerId }), 0);
    const saved = decodeProducerSnapshot(encodeDeletedBatches([...log.producers.entries()], 1000, warn) as Buffer, '');
    expect(Array.from(saved, ({ producerId }) => producerId)).toEqual(Array.from({ length: 200 }, (_, i) => 300 - i));
    // Producers without deleted batches do not count.
    expect(
      decodeProducerSnapshot(encodeDeletedBatches([...log.producers.entries()], 4, warn) as Buffer, '').toArray(),
    ).toHaveLength(4);
    expect(warn).toHaveBeenCalledOnce();
  });

  it.each([200, 201])('warns only if it leaves out some of %d producers', async (count) => {
    await log.close();
    const context = testContext();
    const warn = vi.spyOn(context.logger, 'warn');
    log = openLog(context, directory);
    for (let id = 1; id < count; id++)
      log.appendAsLeader(batch({ producerId: 100 + id, producerEpoch: 0, baseSequence: 0 }), 0);
    log.roll();
    deleteBefore(log.logEndOffset);
    expect(warn.mock.calls).toEqual(count > 200 ? [[expect.stringMatching(/t-0: .* 200 of 201 producers/)]] : []);
  });

  it('saves the batches of a backfill, whose timestamps are old', async () => {
    const timestamp = testContext().clock.nowMs() - 3_600_000;
    const append = (baseSequence: number) => log.appendAsLeader(batch({ ...PRODUCER, baseSequence, timestamp }), 0);
    for (const sequence of [5, 6, 7, 8]) append(sequence);
    deleteBefore(8);
    await restart(true);
    expect(append(5)).toMatchObject({ duplicate: true, baseOffset: 5 });
  });

  it('opens a log whose saved batches are corrupt', async () => {
    deleteBefore(4);
    fs.truncateSync(historyPath(), 30);
    await restart(false);
    expect(log.appendAsLeader(numbered(4), 0)).toMatchObject({ duplicate: true });
  });

  it('deletes the segments even if their batches cannot be saved or read', async () => {
    fs.mkdirSync(historyPath());
    deleteBefore(4);
    await restart(false);
    expect(log.segments[0]?.baseOffset).toBe(4);
    expect(log.appendAsLeader(numbered(5), 0)).toMatchObject({ baseOffset: 5 });
  });
});
