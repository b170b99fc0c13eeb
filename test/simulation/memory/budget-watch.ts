/**
 * Checks that no broker exceeds a share of its memory budget. Frames are counted where their buffers are taken and
 * returned, so a frame that no account is charged for is noticed too.
 */
import { FramePool } from '../../../src/base/frame-pool.ts';
import { LeaderEndpoint } from '../../../src/broker/replication/leader-endpoint.ts';
import type { MemoryShares } from '../../../src/config/memory-budget.ts';
import { SMALL_FRAME_BYTES } from '../../../src/network/frame-reader.ts';
import { FrameIntake, LARGE_FRAME_BYTES } from '../../../src/network/server/frame-intake.ts';
import { RequestServer } from '../../../src/network/server/request-server.ts';
import { DiskMonitor } from '../../../src/storage/directories/disk-monitor.ts';
import { replace } from '../planted-bug.ts';

/** Each account may be exceeded by the one frame or batch that guarantees progress. */
const PROGRESS_BYTES = LARGE_FRAME_BYTES;
/** Every reader gets a response of this size, even if the memory for responses is used up. */
const MIN_RESPONSE_BYTES = 96 * 1024;
/** A quarter of what the smallest budget shares out. */
const MAX_BORROWED_BYTES = 24 * 2 ** 20;

export class BudgetWatch {
  /** The highest use of each share, as a fraction of its limit. */
  readonly peaks = { requests: 0, responses: 0, writes: 0, replication: 0 };
  readonly #shares: MemoryShares;
  readonly #fail: (reason: string) => void;
  readonly #servers = new Set<RequestServer>();
  readonly #undos: (() => void)[];

  constructor(shares: MemoryShares, fail: (reason: string) => void) {
    this.#shares = shares;
    this.#fail = fail;
    this.#undos = [this.#watchServers(), ...this.#watchFrames(), this.#watchDisks(), this.#watchFetchers()];
  }

  /** Call it between events. */
  check(): void {
    for (const { responseBytes, connections } of this.#servers) {
      this.#note('responses', responseBytes, this.#shares.responseBytes, connections.size * MIN_RESPONSE_BYTES);
    }
  }

  stop(): void {
    for (const undo of this.#undos) undo();
  }

  #note(share: keyof BudgetWatch['peaks'], bytes: number, limitBytes: number, graceBytes: number): void {
    this.peaks[share] = Math.max(this.peaks[share], bytes / limitBytes);
    if (bytes > limitBytes + graceBytes) this.#fail(`${share} take ${bytes} bytes, but their share is ${limitBytes}`);
  }

  #watchServers(): () => void {
    const { listen } = RequestServer.prototype;
    const servers = this.#servers;
    return replace(RequestServer.prototype, 'listen', {
      value(this: RequestServer, ...options: Parameters<typeof listen>) {
        servers.add(this);
        return listen.apply(this, options);
      },
    });
  }

  /** Only the leader receives large requests, so one sum covers all brokers. */
  #watchFrames(): (() => void)[] {
    const { take, give } = FramePool.prototype;
    const { peek, stop } = FrameIntake.prototype;
    const frames = new Map<Buffer, FrameIntake>();
    let intake: FrameIntake | null = null;
    const added = (frame: Buffer, owner: FrameIntake): void => {
      frames.set(frame, owner);
      const bytes = frames.keys().reduce((sum, { length }) => sum + length, 0);
      const borrowedBytes = this.#servers.values().reduce((sum, { memory }) => sum + memory.arriving.borrowedBytes, 0);
      if (borrowedBytes > MAX_BORROWED_BYTES) this.#fail(`requests have borrowed ${borrowedBytes} bytes`);
      this.#note('requests', bytes - borrowedBytes, 2 * this.#shares.requestBytes, 2 * PROGRESS_BYTES);
    };
    return [
      replace(FrameIntake.prototype, 'peek', {
        value(this: FrameIntake) {
          intake = this;
          const frame = peek.call(this);
          intake = null;
          return frame;
        },
      }),
      replace(FrameIntake.prototype, 'stop', {
        value(this: FrameIntake) {
          for (const [frame, owner] of frames) if (owner === this) frames.delete(frame);
          stop.call(this);
        },
      }),
      replace(FramePool.prototype, 'take', {
        value(this: FramePool, size: number) {
          const frame = take.call(this, size);
          if (intake !== null && size > 4 * SMALL_FRAME_BYTES) added(frame, intake);
          return frame;
        },
      }),
      replace(FramePool.prototype, 'give', {
        value(this: FramePool, frame: Buffer) {
          frames.delete(frame);
          give.call(this, frame);
        },
      }),
    ];
  }

  #watchDisks(): () => void {
    const { queueCopy } = DiskMonitor.prototype;
    const queued = (bytes: number): void => this.#note('writes', bytes, this.#shares.pendingWriteBytes, 0);
    return replace(DiskMonitor.prototype, 'queueCopy', {
      value(this: DiskMonitor, bytes: Buffer) {
        queued(this.queuedBytes + bytes.length);
        return queueCopy.call(this, bytes);
      },
    });
  }

  /** The leader's own limit would hide a follower that asks for too much, so the request is checked. */
  #watchFetchers(): () => void {
    const { fetch } = LeaderEndpoint.prototype;
    const requested = (bytes: number): void => this.#note('replication', bytes, this.#shares.replicationBytes, 0);
    return replace(LeaderEndpoint.prototype, 'fetch', {
      value(this: LeaderEndpoint, request: Parameters<typeof fetch>[0]) {
        requested(request.maxBytes ?? Number.POSITIVE_INFINITY);
        return fetch.call(this, request);
      },
    });
  }
}
