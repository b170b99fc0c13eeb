/**
 * Logs with messages from before Kafka 0.11. They are converted when the directory is loaded, and then read like any
 * other log.
 */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { encodeEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { readRecords } from '../../../src/protocol/batch/record.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { LogManager } from '../../../src/storage/directories/log-manager.ts';
import { offsetName } from '../../../src/storage/file-names.ts';
import { FilePool } from '../../../src/storage/file-pool.ts';
import { encodePartitionMetadata } from '../../../src/storage/log/partition-metadata.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { encodeProducerSnapshot } from '../../../src/storage/producers/producer-snapshot.ts';
import { upgradeOldSegments } from '../../../src/storage/recovery/old-segments.ts';
import { TransactionIndex } from '../../../src/storage/segment/transaction-index.ts';
import { OLD_MESSAGES } from '../../protocol/old-messages.ts';
import type { CrashKind } from '../../support/sim/disk.ts';
import { outside } from '../../support/sim/outside.ts';
import type { SimHost } from '../../support/sim/sim-host.ts';
import { DIRECTORY, hostOf, NEEDS_SPACE, run } from '../simulated-runs.ts';
import { batch, LineLogger, logConfig, readAll, TOPIC_ID, testContext } from '../support.ts';

const PATH = join(DIRECTORY, 't-0');
const LATER = 1_700_000_000_000;
const config = logConfig({ indexIntervalBytes: 100, retentionMs: -1 });
const ALL = OLD_MESSAGES.flatMap(({ records }) => records);
const HALF = OLD_MESSAGES.length / 2;
const SECOND = OLD_MESSAGES[HALF]?.records[0]?.[0] as number;
const END = (ALL.at(-1)?.[0] ?? 0) + 1;

interface Directory {
  readonly segments: ReadonlyMap<number, Buffer>;
  readonly clean?: boolean;
  readonly recoveryPoint?: number;
  readonly epochs?: string;
}

/** Two legacy segments, of which the second continues with v2 batches. */
function segments(): Map<number, Buffer> {
  const bytes = OLD_MESSAGES.map((one) => one.bytes);
  const today = [0, 1].map((i) => batch({ baseOffset: END + i, partitionLeaderEpoch: 4, timestamp: LATER + i }));
  return new Map([
    [0, Buffer.concat(bytes.slice(0, HALF))],
    [SECOND, Buffer.concat([...bytes.slice(HALF), ...today])],
  ]);
}

function write({ files }: Runtime, directory: Directory): void {
  files.makeDirectorySync(PATH);
  const { clean = true, recoveryPoint = END + 2, epochs = `0\n1\n4 ${END}\n` } = directory;
  files.replaceFileSync(join(PATH, 'partition.metadata'), encodePartitionMetadata(TOPIC_ID));
  files.replaceFileSync(join(PATH, 'leader-epoch-checkpoint'), epochs);
  for (const [base, bytes] of directory.segments) files.replaceFileSync(join(PATH, `${offsetName(base)}.log`), bytes);
  files.replaceFileSync(join(DIRECTORY, 'recovery-point-offset-checkpoint'), `0\n1\nt 0 ${recoveryPoint}\n`);
  if (clean) files.replaceFileSync(join(DIRECTORY, '.kafka_cleanshutdown'), '{"version":0,"brokerEpoch":1}');
  files.syncDirectorySync(DIRECTORY);
}

interface Opened {
  readonly manager: LogManager;
  readonly logger: LineLogger;
  readonly log: UnifiedLog;
}

async function open(runtime: Runtime, failures: string[] = []): Promise<Opened> {
  const logger = new LineLogger();
  const manager = await LogManager.open({
    ...runtime,
    directories: [DIRECTORY],
    logger,
    configOf: () => config,
    onDirectoryFailure: ({ reason }) => failures.push(reason),
    onBug: (failure) => {
      throw failure;
    },
  });
  return { manager, logger, log: manager.getLog('t', 0) as UnifiedLog };
}

const offsetsOf = (log: UnifiedLog) =>
  readAll(log).flatMap(({ bytes, start }) => readRecords(bytes, start).map(({ offset }) => offset));
const EXPECTED = [...ALL.map(([offset]) => offset), END, END + 1];

it('are converted once, and serve every reader', async () => {
  await outside(() => {
    const host = hostOf('once');
    run(host, async (runtime) => {
      write(runtime, { segments: segments() });
      const { manager, logger, log } = await open(runtime);
      expect(logger.matching(/was converted/)).toHaveLength(2);
      expect(offsetsOf(log)).toEqual(EXPECTED);
      expect(log.segments.map(({ baseOffset }) => baseOffset)).toEqual([0, SECOND]);
      const [timed] = ALL.filter(([, timestamp]) => timestamp > 0);
      expect(log.offsetForTimestamp(1)).toMatchObject({ offset: timed?.[0], timestamp: timed?.[1] });
      expect(log.offsetForTimestamp(LATER + 1)?.offset).toBe(END + 1);
      expect(log.leaderEpochCache.entries).toEqual([
        { epoch: 0, startOffset: 0 },
        { epoch: 4, startOffset: END },
      ]);
      log.appendAsLeader(batch(), 5);
      await manager.shutdown(2);
    });
    run(host, async (runtime) => {
      const { manager, logger, log } = await open(runtime);
      expect(logger.matching(/anew|WARN|ERROR/)).toEqual([]);
      expect(offsetsOf(log)).toEqual([...EXPECTED, END + 2]);
      manager.abandon();
    });
  });
});

it('are found between v2 batches, if a topic temporarily reverted to an old format', async () => {
  await outside(() => {
    run(hostOf('between'), async (runtime) => {
      const [, second] = OLD_MESSAGES;
      const start = second?.records[0]?.[0] as number;
      const end = (second?.records.at(-1)?.[0] as number) + 1;
      const before = batch({ baseOffset: 0, records: start, partitionLeaderEpoch: 3 });
      const after = batch({ baseOffset: end, partitionLeaderEpoch: 7 });
      const bytes = Buffer.concat([before, second?.bytes ?? Buffer.alloc(0), after]);
      write(runtime, { segments: new Map([[0, bytes]]), recoveryPoint: end + 1, epochs: `0\n1\n7 ${end}\n` });
      const { manager, log } = await open(runtime);
      expect(offsetsOf(log).slice(start)).toEqual([...(second?.records ?? []).map(([offset]) => offset), end]);
      expect(log.leaderEpochCache.entries).toEqual([
        { epoch: 3, startOffset: 0 },
        { epoch: 7, startOffset: end },
      ]);
      manager.abandon();
    });
  });
});

it('keep their modification time, which retention uses for messages without timestamps', async () => {
  await outside(() => {
    run(hostOf('age'), async (runtime) => {
      write(runtime, { segments: segments() });
      const path = join(PATH, `${offsetName(0)}.log`);
      runtime.files.setModifiedSync(path, 1_300_000_000_000);
      const { manager, log } = await open(runtime);
      expect(runtime.files.statSync(path)?.modifiedMs).toBe(1_300_000_000_000);
      log.updateConfig({ ...config, retentionMs: 1 });
      log.updateHighWatermark(END + 2);
      log.deleteOldSegments();
      expect(log.logStartOffset).toBeGreaterThanOrEqual(SECOND);
      manager.abandon();
    });
  });
});

it('lose only the torn tail after an unclean shutdown', async () => {
  await outside(() => {
    run(hostOf('torn'), async (runtime) => {
      const old = Buffer.concat(OLD_MESSAGES.map(({ bytes }) => bytes));
      const torn = old.subarray(0, old.length - 5);
      write(runtime, { segments: new Map([[0, torn]]), clean: false, recoveryPoint: 0, epochs: '' });
      const { manager, logger, log } = await open(runtime);
      expect(offsetsOf(log)).toEqual(ALL.slice(0, -4).map(([offset]) => offset));
      expect(logger.matching(/Found a corrupt batch .* the log ends at offset/)).toHaveLength(1);
      log.appendAsLeader(batch(), 5);
      expect(readAll(log).at(-1)?.partitionLeaderEpoch).toBe(5);
      manager.abandon();
    });
  });
});

it('are not confused with bytes that only look like the start of one', async () => {
  await outside(() => {
    run(hostOf('rubbish'), async (runtime) => {
      // Offset 9, an invalid size, format 0.
      const garbage = Buffer.alloc(40);
      garbage[7] = 9;
      garbage[11] = 8;
      const [first] = OLD_MESSAGES;
      const bytes = Buffer.concat([first?.bytes ?? Buffer.alloc(0), garbage]);
      write(runtime, { segments: new Map([[0, bytes]]), clean: false, recoveryPoint: 0, epochs: '' });
      const { manager, log } = await open(runtime);
      expect(offsetsOf(log)).toEqual(first?.records.map(([offset]) => offset));
      manager.abandon();
    });
  });
});

/** Corrupts the second message of the log. */
function damage(): Map<number, Buffer> {
  const damaged = segments();
  const first = damaged.get(0) as Buffer;
  const at = 12 + first.readInt32BE(8) + 30;
  first[at] = (first[at] as number) ^ 1;
  return damaged;
}

it('that are corrupt are kept if they were durable, and otherwise truncate the log', async () => {
  await outside(() => {
    run(hostOf('kept'), async (runtime) => {
      write(runtime, { segments: damage() });
      const { manager, logger, log } = await open(runtime);
      expect(logger.matching(/ERROR 1 legacy messages in .* are corrupt/)).toHaveLength(1);
      expect([log.logStartOffset, log.logEndOffset]).toEqual([0, END + 2]);
      expect(
        readAll(log)
          .map((one) => one.isIntact())
          .indexOf(false),
      ).toBe(1);
      manager.abandon();
    });
    run(hostOf('cut'), async (runtime) => {
      write(runtime, { segments: damage(), clean: false, recoveryPoint: 0 });
      const { manager, log } = await open(runtime);
      expect(offsetsOf(log)).toEqual([0]);
      manager.abandon();
    });
  });
});

it.each([0x7f, 0xff])('with a corrupt offset do not prevent the log from opening: %i', async (byte) => {
  await outside(() => {
    run(hostOf('offset'), async (runtime) => {
      const damaged = segments();
      const first = damaged.get(0) as Buffer;
      const second = 12 + first.readInt32BE(8);
      first[second + 12 + first.readInt32BE(second + 8)] = byte;
      write(runtime, { segments: damaged });
      const { manager, log } = await open(runtime);
      expect(log.read(SECOND, 1, { maxOffset: END, minOneBatch: true }).sizeInBytes).toBeGreaterThan(0);
      manager.abandon();
    });
  });
});

it('are all found even if the corrupt size of one spans the others', async () => {
  await outside(() => {
    run(hostOf('size'), async (runtime) => {
      const damaged = segments();
      const first = damaged.get(0) as Buffer;
      const second = 12 + first.readInt32BE(8);
      first.writeInt32BE(first.length - second - 12, second + 8);
      write(runtime, { segments: damaged });
      const { manager, log } = await open(runtime);
      const intact = readAll(log).filter((one) => one.isIntact());
      const offsets = intact.flatMap(({ bytes, start }) => readRecords(bytes, start).map(({ offset }) => offset));
      expect(offsets).toEqual(EXPECTED);
      manager.abandon();
    });
  });
});

it('are found after corruption that hides where they start', async () => {
  await outside(() => {
    const damaged = segments();
    const first = damaged.get(0) as Buffer;
    const second = 12 + first.readInt32BE(8);
    first.fill(0xee, second, OLD_MESSAGES[0]?.bytes.length);
    run(hostOf('hidden'), async (runtime) => {
      write(runtime, { segments: damaged });
      const { manager, log } = await open(runtime);
      expect(() => readAll(log)).toThrow(/is corrupt/);
      // The index points past the corruption.
      expect(log.read(SECOND - 1, 1, { maxOffset: END, minOneBatch: true }).sizeInBytes).toBeGreaterThan(0);
      manager.abandon();
    });
    const host = hostOf('set aside');
    run(host, async (runtime) => {
      write(runtime, { segments: damaged, clean: false, recoveryPoint: 0 });
      const { manager, logger, log } = await open(runtime);
      expect(offsetsOf(log)).toEqual([0]);
      expect(logger.matching(/Recovery dropped \d+ valid batches and 1 later segments/)).toHaveLength(1);
      manager.abandon();
    });
  });
});

it('are left unchanged, with an error, if the disk is too full', async () => {
  await outside(() => {
    let refused = 0;
    for (let step = 1; ; step++) {
      const host = hostOf(`full ${step}`);
      run(host, async (runtime) => write(runtime, { segments: segments() }));
      const failures: string[] = [];
      let calls = 0;
      let at = '';
      host.disk.fault = (operation, path) => {
        if (!NEEDS_SPACE.includes(operation) || !path.startsWith(PATH) || ++calls !== step) return null;
        at = `${operation} ${path}`;
        return 'ENOSPC';
      };
      const loggedCount = run(host, async (runtime) => {
        const { manager, logger, log } = await open(runtime, failures);
        manager.abandon();
        return log === undefined
          ? logger.matching(/\.log \(\d+ bytes\) has .* too little space to convert it \(\d+ bytes free\)/).length
          : -1;
      });
      if (at === '') break;
      refused++;
      expect([failures, Math.abs(loggedCount ?? 0)], at).toEqual([[], 1]);
      expect(restarted(host), at).toEqual(EXPECTED);
    }
    expect(refused).toBeGreaterThan(5);
  });
});

function restarted(host: SimHost): readonly number[] | null {
  host.disk.fault = null;
  return run(host, async (runtime) => {
    const { manager, log } = await open(runtime);
    const offsets = offsetsOf(log);
    expect(runtime.files.listSync(PATH).filter((name) => /cleaned|swap/.test(name))).toEqual([]);
    manager.abandon();
    return offsets;
  });
}

it.each<CrashKind>(['kill', 'power'])('lose nothing after a %s between any two disk changes', async (kind) => {
  await outside(() => {
    for (let step = 1; ; step++) {
      const host = hostOf(`${kind} ${step}`);
      run(host, async (runtime) => write(runtime, { segments: segments() }));
      let crashed = false;
      host.disk.crashIn(step, () => {
        crashed = true;
        host.crash(kind);
      });
      run(host, async (runtime) => (await open(runtime)).manager.abandon());
      host.disk.noCrash();
      if (!crashed) {
        expect(step).toBeGreaterThan(20);
        return;
      }
      expect(restarted(host), `${kind} at change ${step}`).toEqual(EXPECTED);
    }
  });
});

it('are split into several segments if necessary, each with its aborted transactions', async () => {
  await outside(() => {
    run(hostOf('split'), async (runtime) => {
      write(runtime, { segments: segments() });
      const context = { ...testContext(), ...runtime, pool: new FilePool(runtime.files) };
      const index = new TransactionIndex(context.pool, join(PATH, `${offsetName(SECOND)}.txnindex`), SECOND, true);
      const aborted = { producerId: 9, firstOffset: END, lastOffset: END + 1, lastStableOffset: END + 2 };
      index.append(aborted);
      index.seal();
      // Without a final snapshot, the log would be recovered, and the index rebuilt.
      runtime.files.writeFileSync(join(PATH, `${offsetName(END + 2)}.snapshot`), encodeProducerSnapshot([], 0));
      expect(await upgradeOldSegments(context, { path: PATH, config }, 700)).toBe(2);
      const { manager, log } = await open(runtime);
      expect(log.segments.length).toBeGreaterThan(3);
      expect(log.abortedTransactions(0, END + 2)).toEqual([{ producerId: 9, firstOffset: END }]);
      expect(runtime.files.listSync(PATH).filter((name) => name.endsWith('.txnindex'))).toHaveLength(1);
      for (const { size } of log.segments) expect(size).toBeLessThanOrEqual(700);
      expect(offsetsOf(log)).toEqual(EXPECTED);
      manager.abandon();
    });
  });
});

it('do not hide a later aborted transaction from the rebuilt index', async () => {
  await outside(() => {
    run(hostOf('aborted'), async (runtime) => {
      const producer = { producerId: 9, producerEpoch: 0 };
      const options = { ...producer, baseOffset: END, partitionLeaderEpoch: 4, baseSequence: 0, isTransactional: true };
      const marker = encodeEndTxnMarker({ ...producer, coordinatorEpoch: 0, isCommit: false, timestampMs: LATER });
      marker.writeBigInt64BE(BigInt(END + 1), 0);
      marker.writeInt32BE(4, 12);
      const bytes = Buffer.concat([...OLD_MESSAGES.map((one) => one.bytes), batch(options), marker]);
      write(runtime, { segments: new Map([[0, bytes]]) });
      const { manager, log } = await open(runtime);
      expect(log.abortedTransactions(0, END + 2)).toEqual([{ producerId: 9, firstOffset: END }]);
      manager.abandon();
    });
  });
});

it('cause no log output if there are none', async () => {
  await outside(() => {
    run(hostOf('none'), async (runtime) => {
      const today = Buffer.concat([0, 1].map((i) => batch({ baseOffset: i, partitionLeaderEpoch: 4 })));
      write(runtime, { segments: new Map([[0, today]]), recoveryPoint: 2, epochs: '' });
      const context = { ...testContext(), ...runtime };
      expect(await upgradeOldSegments(context, { path: PATH, config })).toBe(0);
      const { manager, log } = await open(runtime);
      expect(offsetsOf(log)).toEqual([0, 1]);
      manager.abandon();
    });
  });
});
