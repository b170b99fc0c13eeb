/**
 * Observes the running nodes: the metadata that each considers committed, its quorum leader, and who appends to a
 * partition as leader. The methods are wrapped once in this process, without support from product code.
 */
import { Partition } from '../../src/broker/partition/partition.ts';
import { MetadataLoader } from '../../src/metadata/loader.ts';
import { NO_LEADER_CHANGE } from '../../src/metadata/partition.ts';
import { decodeRecord, type MetadataRecord } from '../../src/metadata/records.ts';
import { crc32c } from '../../src/protocol/batch/crc32c.ts';
import { QuorumStateFile } from '../../src/raft/election/quorum-state.ts';
import type { CommittedBatch, LeaderAndEpoch } from '../../src/raft/raft-client.ts';
import { RaftNode } from '../../src/raft/raft-node.ts';
import { WORLD_OWNER, type World } from '../support/sim/world.ts';
import { watchFetches } from './fetch-watch.ts';
import { Terms } from './terms.ts';

let current: Watch | null = null;

export interface Placement {
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

export class Watch {
  readonly #world: World;
  /** By raft epoch. */
  readonly #leaders = new Map<number, number>();
  /** By partition and its leader's epoch: the log that was appended to. */
  readonly #partitionLeaders = new Map<string, string>();
  /** By offset: what was committed there. */
  readonly #committed = new Map<number, string>();
  readonly #topicIds = new Map<string, string>();
  /** By partition, as committed last. */
  readonly #placements = new Map<string, Placement>();
  /** The ISRs that controllers have appended, with the last offset of each batch. */
  #proposed: { readonly offset: number; readonly isr: readonly number[] }[] = [];
  readonly terms = new Terms();
  committedOffset = -1;
  leaders = 0;
  /** The leader of the latest epoch. */
  leader = -1;
  /** Called once for each committed record, before any node acts on it. */
  onRecord: (record: MetadataRecord) => void = () => {};
  #epoch = -1;

  constructor(world: World) {
    this.#world = world;
    install();
    current = this;
  }

  stop(): void {
    current = null;
  }

  onLeader({ leaderId, epoch }: LeaderAndEpoch): void {
    if (leaderId < 0 || this.#world.isVoid) return;
    if (epoch > this.#epoch) {
      this.#epoch = epoch;
      this.leader = leaderId;
    }
    const before = this.#leaders.get(epoch);
    if (before === undefined) {
      this.#leaders.set(epoch, leaderId);
      this.leaders++;
    } else if (before !== leaderId) this.#world.fail(`epoch ${epoch} has two leaders: ${before} and ${leaderId}`);
  }

  onCommit({ baseOffset, lastOffset, epoch, values }: CommittedBatch): void {
    if (this.#world.isVoid) return;
    let text = `${lastOffset} of epoch ${epoch}`;
    for (const value of values) text += ` ${crc32c(value)}`;
    const before = this.#committed.get(baseOffset);
    if (before === undefined) {
      this.#committed.set(baseOffset, text);
      this.committedOffset = Math.max(this.committedOffset, lastOffset);
      for (const value of values) this.#noteRecord(value);
      for (const value of values)
        this.#world.say(WORLD_OWNER, () => `committed ${baseOffset} ${describeRecord(value)}`);
    } else if (before !== text) {
      this.#world.fail(`committed metadata at offset ${baseOffset} was up to ${before}, and now is up to ${text}`);
    }
  }

  onProposed(values: readonly Uint8Array[], offset: number): void {
    if (this.#world.isVoid) return;
    for (const { type, value } of values.map((one) => decodeRecord(one))) {
      if (type === 'partitionChange' && value.isr !== null) this.#proposed.push({ offset, isr: value.isr });
    }
  }

  /** The committed ISR of every partition, and the ISRs that may still be committed. */
  get isrs(): (readonly number[])[] {
    this.#proposed = this.#proposed.filter(({ offset }) => offset > this.committedOffset);
    return [...this.#placements.values(), ...this.#proposed].map(({ isr }) => isr);
  }

  /** Returns the last committed assignment, which a broker may not know yet. */
  placementOf(topic: string, partition: number): Placement | undefined {
    return this.#placements.get(`${this.#topicIds.get(topic)}-${partition}`);
  }

  #noteRecord(value: Uint8Array): void {
    const record = decodeRecord(value);
    this.onRecord(record);
    if (record.type === 'topic') {
      const { name, topicId } = record.value as { readonly name: string; readonly topicId: string };
      this.#topicIds.set(name, topicId);
    }
    if (record.type === 'removeTopic') {
      const { topicId } = record.value as { readonly topicId: string };
      for (const key of this.#placements.keys()) if (key.startsWith(`${topicId}-`)) this.#placements.delete(key);
    }
    if (record.type !== 'partition' && record.type !== 'partitionChange') return;
    const { topicId, partitionId, leader, replicas, isr } = record.value as {
      readonly leader: number;
      readonly topicId: string;
      readonly partitionId: number;
      readonly replicas: readonly number[] | null;
      readonly isr: readonly number[] | null;
    };
    const key = `${topicId}-${partitionId}`;
    const before = this.#placements.get(key) ?? { leader, replicas: [], isr: [] };
    this.#placements.set(key, {
      leader: leader === NO_LEADER_CHANGE ? before.leader : leader,
      replicas: replicas ?? before.replicas,
      isr: isr ?? before.isr,
    });
  }

  onFetchProblem(reason: string): void {
    if (!this.#world.isVoid) this.#world.fail(reason);
  }

  onState(partition: Partition): void {
    if (!this.#world.isVoid) this.terms.onState(partition);
  }

  onAppend(partition: string, epoch: number, leader: number): void {
    if (this.#world.isVoid) return;
    const key = `${partition} ${epoch}`;
    const before = this.#partitionLeaders.get(key);
    if (before === undefined) this.#partitionLeaders.set(key, String(leader));
    else if (before !== String(leader)) {
      this.#world.fail(`${partition} is led by ${before} and by ${leader} in epoch ${epoch}`);
    }
  }
}

function describeRecord(value: Uint8Array): string {
  return JSON.stringify(decodeRecord(value), (_, field) => (typeof field === 'bigint' ? String(field) : field));
}

let installed = false;

function install(): void {
  if (installed) return;
  installed = true;
  watchFetches((reason) => current?.onFetchProblem(reason));
  const { onCommit, onLeaderChange } = MetadataLoader.prototype;
  MetadataLoader.prototype.onCommit = function (batch) {
    current?.onCommit(batch);
    onCommit.call(this, batch);
  };
  MetadataLoader.prototype.onLeaderChange = function (leader) {
    current?.onLeader(leader);
    onLeaderChange.call(this, leader);
  };
  const { scheduleAppend } = RaftNode.prototype;
  RaftNode.prototype.scheduleAppend = function (epoch, values) {
    const offset = scheduleAppend.call(this, epoch, values);
    current?.onProposed(values, offset);
    return offset;
  };
  // Observe the quorum state that a node persists, even if it never commits anything in that epoch.
  const { write } = QuorumStateFile.prototype;
  QuorumStateFile.prototype.write = function (state, ...rest) {
    current?.onLeader({ leaderId: state.leaderId, epoch: state.epoch });
    write.call(this, state, ...rest);
  };
  const { append, applyState } = Partition.prototype;
  Partition.prototype.applyState = function (state) {
    applyState.call(this, state);
    current?.onState(this);
  };
  Partition.prototype.append = function (...batch) {
    const result = append.apply(this, batch);
    current?.onAppend(`${this.log.name} (${this.log.topicId})`, this.leaderEpoch, this.leader);
    return result;
  };
}
