/** The follower side of a broker: real logs and fetchers, a fake leader (broker 2) and a manual clock. */
import { Partition } from '../../../src/broker/partition/partition.ts';
import { ReplicaFetchers } from '../../../src/broker/replication/replica-fetchers.ts';
import { PLAINTEXT } from '../../../src/network/client/channel-security.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import {
  openLog,
  readAll,
  removeDirectory,
  type TestContext,
  temporaryDirectory,
  testContext,
} from '../../storage/support.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { MemorySockets } from '../../support/memory-sockets.ts';
import { turn } from '../harness.ts';
import { FakeLeader, type LedPartition } from './fake-leader.ts';

const SETTINGS = {
  socketTimeoutMs: 30_000,
  waitMaxMs: 500,
  minBytes: 1,
  maxBytes: 1 << 20,
  responseMaxBytes: 10 << 20,
  backoffMs: 1000,
};

export interface Pair {
  readonly led: LedPartition;
  readonly own: UnifiedLog;
  readonly follower: Partition;
}

export class FollowerWorld {
  readonly time = new ManualTime();
  readonly leader = new FakeLeader(this.time);
  readonly context: TestContext = testContext();
  readonly fetchers: ReplicaFetchers;
  checkpoints = 0;
  /** Log directories whose checkpoint writes fail because the disk is full. */
  readonly full = new Set<string>();
  /** Checkpoints complete when this resolves. */
  disk: Promise<void> = Promise.resolve();
  loops = 1;
  throttled: ReadonlySet<number> = new Set();
  readonly quota = {
    isExceeded: false,
    bytes: 0,
    record(bytes: number) {
      this.bytes += bytes;
    },
  };
  readonly #directories: string[] = [];

  constructor() {
    const { time, context, leader, quota } = this;
    this.fetchers = new ReplicaFetchers({
      nodeId: 1,
      runtime: {
        clock: time,
        timers: time,
        random: context.random,
        files: context.files,
        sockets: new MemorySockets(),
      },
      logger: context.logger,
      security: PLAINTEXT,
      openLink: leader.openLink,
      endpointOf: (id) => (id === 2 ? leader.address : undefined),
      brokerEpoch: () => 77,
      settings: () => ({ ...SETTINGS, fetchers: this.loops }),
      quota,
      checkpoint: async (directory) => {
        this.checkpoints++;
        await this.disk;
        return !this.full.has(directory);
      },
    });
  }

  end(): void {
    this.fetchers.stop();
    for (const directory of this.#directories) removeDirectory(directory);
  }

  /** Opens a leader log, or a follower log when given this broker's context. */
  log(topic: string, overrides: Parameters<typeof openLog>[2] = {}, context: TestContext = testContext()): UnifiedLog {
    const directory = temporaryDirectory();
    this.#directories.push(directory);
    const topicId = `TTTTTTTTTTTTTTTTTTTT${topic.charAt(0).toUpperCase()}A`;
    return openLog(context, directory, { topic, topicId, path: `${directory}/${topic}-0`, ...overrides });
  }

  ownLog(topic: string, overrides: Parameters<typeof openLog>[2] = {}): UnifiedLog {
    return this.log(topic, overrides, this.context);
  }

  partition(log: UnifiedLog): Partition {
    return new Partition({
      topic: log.topic,
      id: 0,
      log,
      partitionContext: {
        nodeId: 1,
        clock: this.time,
        logger: this.context.logger,
        maxLagMs: () => 30_000,
        brokerEpoch: () => 77,
        peer: () => undefined,
        propose: () => {},
      },
      settings: () => ({
        minInsyncReplicas: 1,
        compressionType: 'producer',
        compressionLevel: undefined,
        leaderThrottled: new Set(),
        followerThrottled: this.throttled,
        lacksRemoteStorage: false,
      }),
    });
  }

  /** Creates a topic led by broker 2 and its empty local replica. */
  pair(topic: string, leaderEpoch = 1): Pair {
    const led = this.leader.lead(this.log(topic), leaderEpoch);
    const own = this.ownLog(topic);
    return { led, own, follower: this.partition(own) };
  }

  /** Advances time in small steps, running everything that each step triggers. */
  async pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 10) {
      this.time.advance(Math.min(left, 10));
      await settled();
    }
  }
}

export async function settled(): Promise<void> {
  for (let i = 0; i < 5; i++) await turn();
}

export function bytesOf(log: UnifiedLog): Buffer {
  return log.read(log.logStartOffset, 1 << 24, { maxOffset: log.logEndOffset, minOneBatch: true }).toBuffer();
}

/** Offset ranges with their epochs. */
export function shape(log: UnifiedLog): string {
  return readAll(log)
    .map((one) => `${one.baseOffset}-${one.lastOffset}@${one.partitionLeaderEpoch}`)
    .join(' ');
}
