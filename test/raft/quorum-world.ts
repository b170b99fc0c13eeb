/**
 * Several RaftNodes in memory, driven by one seed: a network with loss, delays and partitions, logs that become durable
 * only after a delay, and crashes that lose unsynced data. It checks the safety invariants throughout.
 */

import { expect } from 'vitest';
import { SILENT_LOGGER } from '../../src/base/logger.ts';
import { Seeded } from '../../src/base/seeded.ts';
import { forEachBatch, nextOffsetAt } from '../../src/protocol/batch/batch.ts';
import { bytesOfRecords } from '../../src/protocol/schema.ts';
import type { RaftTransport, RaftTransportEvents } from '../../src/raft/log/raft-log.ts';
import { snapshotBytes } from '../../src/raft/log/snapshot-files.ts';
import type { NodeAddress, RaftRequest, RaftResponse } from '../../src/raft/messages.ts';
import type { CommittedBatch, LeaderAndEpoch, RaftListener, SnapshotReader } from '../../src/raft/raft-client.ts';
import { RaftNode } from '../../src/raft/raft-node.ts';
import type { RaftNodeOptions } from '../../src/raft/raft-options.ts';
import { SUPPORTED_KRAFT_VERSION, staticVoter, type Voter } from '../../src/raft/voters/voters.ts';
import { ManualTime } from '../support/manual-time.ts';
import { MemoryFiles, MemoryRaftLog, settle } from './support.ts';

const DIRECTORY = '/meta/__cluster_metadata-0';
const MAX_DELAY_MS = 8;
const SLOW_SYNC_MS = 200;
const MAX_LATE_MS = 3_000;

export function directoryIdOf(id: number): string {
  return `${String.fromCharCode(64 + id)}EXY6aqzQY-32P5TStzaFg`;
}

/** A log that tracks its durable offset. */
class SlowLog extends MemoryRaftLog {
  durable = 0;
  /** If set, no fsync ever completes. */
  isStuck = false;
  /** If set, appends wait in memory until there is space again. */
  isFull = false;
  canReadWhatWaits = true;
  readonly #pause: () => Promise<void>;

  constructor(pause: () => Promise<void>) {
    super();
    this.#pause = pause;
  }

  override async sync(): Promise<void> {
    const end = this.endOffset();
    await this.#pause();
    if (this.isStuck) await new Promise<never>(() => {});
    while (this.isFull) await this.#pause();
    this.durable = Math.max(this.durable, end);
  }

  override waitsForSpace(): boolean {
    return this.isFull && this.endOffset() > this.durable;
  }

  override read(offset: number): Uint8Array {
    if (!this.isFull || this.canReadWhatWaits) return super.read(offset);
    return Buffer.concat(
      this.batches.filter((batch) => nextOffsetAt(batch, 0) > offset && nextOffsetAt(batch, 0) <= this.durable),
    );
  }

  override truncateTo(offset: number): void {
    super.truncateTo(offset);
    this.durable = Math.min(this.durable, offset);
  }

  override truncateFully(to: { endOffset: number; epoch: number }): void {
    super.truncateFully(to);
    this.durable = to.endOffset;
  }

  /** Simulates a power failure, which loses all or the end of the unsynced data. */
  crash(keepUpTo: number): void {
    const end = Math.max(this.durable, keepUpTo);
    this.batches = this.batches.filter((batch) => {
      let last = 0;
      forEachBatch(batch, (bytes, at) => {
        last = Number(Buffer.from(bytes).readBigInt64BE(at)) + Buffer.from(bytes).readInt32BE(at + 23) + 1;
      });
      return last <= end;
    });
  }
}

/** Records what was delivered to one incarnation of a node. */
class Watcher implements RaftListener {
  readonly #world: QuorumWorld;
  readonly #id: number;
  #next = 0;
  state: string[] = [];
  /** The epoch in which this node was told that it leads. Like a controller, it may write only in that epoch. */
  activeEpoch: number | null = null;

  constructor(world: QuorumWorld, id: number) {
    this.#world = world;
    this.#id = id;
  }

  onSnapshot(snapshot: SnapshotReader): void {
    expect(snapshot.id.endOffset).toBeGreaterThanOrEqual(this.#next);
    this.#next = snapshot.id.endOffset;
    this.state = [...snapshot.batches()].flat().map((value) => Buffer.from(value).toString());
    // All snapshots at the same offset must have the same content.
    this.#world.agree(`state before ${this.#next}`, this.state.join(' '), this.#id);
  }

  onCommit(batch: CommittedBatch): void {
    expect(batch.baseOffset).toBe(this.#next);
    this.#next = batch.lastOffset + 1;
    const values = batch.values.map((value) => Buffer.from(value).toString());
    this.state.push(...values);
    const text = `e${batch.epoch} to ${batch.lastOffset} [${values.join(' ')}]`;
    this.#world.agree(`batch at ${batch.baseOffset}`, text, this.#id);
    this.#world.agree(`state before ${this.#next}`, this.state.join(' '), this.#id);
  }

  onLeaderChange({ leaderId, epoch }: LeaderAndEpoch): void {
    this.activeEpoch = leaderId === this.#id ? epoch : null;
  }

  get next(): number {
    return this.#next;
  }
}

export interface Member {
  readonly id: number;
  readonly files: MemoryFiles;
  readonly log: SlowLog;
  node: RaftNode;
  watcher: Watcher;
  isUp: boolean;
  /** Incremented on each start. Responses addressed to an earlier incarnation are lost. */
  life: number;
  highWatermark: number;
  fatal: unknown;
  /** Resolves when this incarnation ends. */
  whenGone: PromiseWithResolvers<null>;
}

export interface WorldOptions {
  readonly seed: number;
  readonly voters: number;
  readonly dynamic?: boolean;
  readonly prompt?: boolean;
  readonly retentionBytes?: number;
}

export class QuorumWorld {
  readonly time = new ManualTime(1_000_000);
  readonly random: Seeded;
  readonly members = new Map<number, Member>();
  readonly #options: WorldOptions;
  readonly #leaders = new Map<number, number>();
  readonly #agreed = new Map<string, { text: string; by: number }>();
  /** The `from>to` links that drop all messages. */
  readonly cut = new Set<string>();
  lossPercent = 0;
  /** The percentage of requests that are delivered again later. */
  repeatPercent = 0;

  constructor(options: WorldOptions) {
    this.#options = options;
    this.random = new Seeded(`quorum ${options.seed}`);
    for (let id = 1; id <= options.voters; id++) this.add(id);
  }

  get isDynamic(): boolean {
    return this.#options.dynamic === true;
  }

  #voters(): Voter[] {
    const ids = Array.from({ length: this.#options.voters }, (_, index) => index + 1);
    if (this.#options.dynamic !== true) return ids.map((id) => staticVoter(id, endpointOf(id)));
    return ids.map((id) => ({
      id,
      directoryId: directoryIdOf(id),
      endpoints: [endpointOf(id)],
      kraftVersion: SUPPORTED_KRAFT_VERSION,
    }));
  }

  /** Adds a node without starting it. In a dynamic quorum, only the first node initially knows the voters. */
  add(id: number): Member {
    const files = new MemoryFiles();
    const log = new SlowLog(() => this.pause(this.random.int(this.random.int(3) === 0 ? SLOW_SYNC_MS : MAX_DELAY_MS)));
    if (this.#options.dynamic === true && id <= this.#options.voters) {
      const head = { lastContainedLogTimestampMs: 5, kraftVersion: 1, voters: this.#voters(), nowMs: 5, epoch: 0 };
      files.content.set(`${DIRECTORY}/00000000000000000000-0000000000.checkpoint`, snapshotBytes(head, []));
    }
    const member = { id, files, log, isUp: false, life: 0, highWatermark: -1, fatal: null } as unknown as Member;
    this.members.set(id, member);
    return member;
  }

  start(id: number, options: Partial<RaftNodeOptions> = {}): void {
    const member = this.member(id);
    member.isUp = true;
    member.life++;
    member.whenGone = Promise.withResolvers();
    member.highWatermark = -1;
    const { life } = member;
    member.node = new RaftNode({
      nodeId: id,
      directoryId: directoryIdOf(id),
      clusterId: 'c',
      log: member.log,
      directory: DIRECTORY,
      staticVoters: this.#options.dynamic === true ? null : this.#voters(),
      localEndpoints: [endpointOf(id)],
      listenerNames: ['CONTROLLER'],
      bootstrapServers: this.#voters().map((voter) => ({ host: 'n', port: voter.id })),
      retentionBytes: this.#options.retentionBytes ?? -1,
      retentionMs: -1,
      transport: this.#transport(id, life),
      prompt: this.#options.prompt ?? false,
      random: this.random,
      snapshotMaxBytes: 100,
      files: member.files.asFiles(),
      clock: this.time,
      timers: {
        after: (delayMs, run) => this.time.after(delayMs, () => member.life === life && member.isUp && run()),
        soon: (run) => this.time.soon(() => member.life === life && member.isUp && run()),
      },
      logger: SILENT_LOGGER,
      onFatal: (cause) => {
        member.fatal = cause;
      },
      ...options,
    });
    member.watcher = new Watcher(this, id);
    member.node.register(member.watcher);
    member.node.start();
  }

  startAll(): void {
    for (const id of this.members.keys()) this.start(id);
  }

  crash(id: number): void {
    const member = this.member(id);
    member.isUp = false;
    member.life++;
    member.whenGone.resolve(null);
    const { log } = member;
    const span = log.endOffset() - log.startOffset() + 1;
    log.crash(this.random.int(2) === 0 ? 0 : log.startOffset() + this.random.int(span));
  }

  member(id: number): Member {
    const member = this.members.get(id);
    if (member === undefined) throw new Error(`there is no node ${id}`);
    return member;
  }

  get up(): Member[] {
    return [...this.members.values()].filter(({ isUp }) => isUp);
  }

  leader(): Member | null {
    const leading = this.up.filter(({ id, node }) => node.leaderAndEpoch().leaderId === id);
    return leading.sort((a, b) => b.node.leaderAndEpoch().epoch - a.node.leaderAndEpoch().epoch)[0] ?? null;
  }

  pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.time.after(ms, resolve));
  }

  #transport(from: number, life: number): RaftTransport {
    let events: RaftTransportEvents = { refused: () => {} };
    const isAlive = (): boolean => this.member(from).isUp && this.member(from).life === life;
    return {
      start: (to) => {
        events = to;
      },
      send: async (to, request, timeoutMs) => {
        const response = await this.#carry(from, to, request, timeoutMs).catch((error: Error) => error);
        // A dead node receives nothing.
        if (!isAlive()) return new Promise<RaftResponse>(() => {});
        if (!(response instanceof Error)) return response;
        if (response.message === 'refused') events.refused(to);
        throw response;
      },
      kraftVersionsOf: async (address) => {
        if (this.members.get(address.port)?.isUp !== true) throw new Error('refused');
        return SUPPORTED_KRAFT_VERSION;
      },
      close: () => {},
    };
  }

  async #carry(from: number, to: NodeAddress, request: RaftRequest, timeoutMs: number): Promise<RaftResponse> {
    const target = this.members.get(to.port);
    await this.pause(1 + this.random.int(MAX_DELAY_MS));
    if (target === undefined) throw new Error('refused');
    if (this.#isLost(from, target.id)) return this.#silence(timeoutMs);
    if (!target.isUp) throw new Error('refused');
    const { life } = target;
    if (this.repeatPercent > 0 && this.random.int(100) < this.repeatPercent) void this.#repeat(target, request);
    const response = await Promise.race([target.node.handle(structuredClone(request)), target.whenGone.promise]);
    // The process has exited, which closes the connection; the reconnect is refused.
    if (response === null) throw new Error('refused');
    // As on a real connection, a snapshot's bytes are read from its file when the response is sent.
    const { slice } = response;
    const sent =
      slice === undefined ? response : { ...response, slice: { ...slice, bytes: bytesOfRecords(slice.bytes) } };
    await this.pause(1 + this.random.int(MAX_DELAY_MS));
    if (target.life !== life || this.#isLost(target.id, from)) return this.#silence(timeoutMs);
    return structuredClone(sent);
  }

  /** Redelivers a request and discards the response. */
  async #repeat(target: Member, request: RaftRequest): Promise<void> {
    await this.pause(this.random.int(MAX_LATE_MS));
    if (target.isUp) await target.node.handle(structuredClone(request));
  }

  async #silence(timeoutMs: number): Promise<never> {
    await this.pause(timeoutMs);
    throw new Error('no answer');
  }

  #isLost(from: number, to: number): boolean {
    return this.cut.has(`${from}>${to}`) || this.random.int(100) < this.lossPercent;
  }

  /** Advances time, and checks the invariants after each step. */
  async run(ms: number): Promise<void> {
    const end = this.time.nowMs() + ms;
    while (this.time.nowMs() < end) {
      this.time.advance(Math.min(2, end - this.time.nowMs()));
      await settle();
      this.check();
    }
  }

  check(): void {
    for (const member of this.up) {
      if (member.fatal !== null) throw member.fatal;
      const { leaderId, epoch } = member.node.leaderAndEpoch();
      if (leaderId === member.id) {
        const known = this.#leaders.get(epoch) ?? member.id;
        expect(known, `two leaders of epoch ${epoch}`).toBe(member.id);
        this.#leaders.set(epoch, member.id);
      }
      const highWatermark = member.node.highWatermark();
      expect(highWatermark, `the high watermark of node ${member.id}`).toBeGreaterThanOrEqual(member.highWatermark);
      member.highWatermark = highWatermark;
    }
  }

  /** Asserts that all nodes receive the same value for `what`. */
  agree(what: string, text: string, by: number): void {
    const known = this.#agreed.get(what);
    if (known === undefined) this.#agreed.set(what, { text, by });
    else expect(text, `${what}: node ${by} against node ${known.by}`).toBe(known.text);
  }

  /** Ends all faults, then expects every node to be up, to agree on a leader and to have all committed records. */
  async heal(boundMs: number): Promise<void> {
    this.cut.clear();
    this.lossPercent = 0;
    this.repeatPercent = 0;
    for (const member of this.members.values()) if (!member.isUp) this.start(member.id);
    for (let waited = 0; waited < boundMs; waited += 50) {
      await this.run(50);
      if (await this.isWhole()) return;
    }
    const where = this.up.map(
      ({ id, node, log }) =>
        `${id}: ${JSON.stringify(node.leaderAndEpoch())} hw ${node.highWatermark()} end ${log.endOffset()}`,
    );
    throw new Error(`not healed after ${boundMs} ms\n${where.join('\n')}`);
  }

  async isWhole(): Promise<boolean> {
    const leader = this.leader();
    if (leader === null) return false;
    const { epoch } = leader.node.leaderAndEpoch();
    const end = leader.log.endOffset();
    return this.up.every(
      ({ node, log, watcher }) =>
        node.leaderAndEpoch().leaderId === leader.id &&
        node.leaderAndEpoch().epoch === epoch &&
        log.endOffset() === end &&
        node.highWatermark() === end &&
        watcher.next === end,
    );
  }
}

export function endpointOf(id: number) {
  return { name: 'CONTROLLER', host: 'n', port: id };
}
