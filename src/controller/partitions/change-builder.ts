/**
 * Builds one PartitionChange record as a pure function. Given a partition's target ISR, replicas or directories, it
 * completes a finished reassignment, maintains the eligible leader replicas (KIP-966) and elects a leader if needed.
 * Returns null if nothing changes.
 */
import { assert } from '../../base/assert.ts';
import { inCopiedSetOrder } from '../../base/java/order.ts';
import { sameList } from '../../base/lists.ts';
import type { Uuid } from '../../base/uuid.ts';
import { MV } from '../../metadata/features.ts';
import { NO_LEADER, type PartitionImage, RECOVERING } from '../../metadata/image.ts';
import { NO_LEADER_CHANGE } from '../../metadata/partition.ts';
import { type MetadataRecord, partitionChangeVersion } from '../../metadata/records.ts';
import { bestAvailableLeader, expectsReports, type LogReport, recoveredLeader } from './unclean-recovery.ts';

/**
 * `online` elects a safe leader if there is one, `preferred` elects the first replica if it may lead, and `unclean`
 * elects the best live replica if there is no safe leader. `forced` is like `unclean`, but does not wait for the live
 * replicas to report their logs.
 */
export type Election = 'online' | 'preferred' | 'unclean' | 'forced';

export interface PartitionChangeOptions {
  readonly topicId: Uuid;
  readonly partition: PartitionImage;
  readonly isAcceptableLeader: (brokerId: number) => boolean;
  readonly reportOf: (brokerId: number) => LogReport;
  readonly metadataVersion: number;
  readonly elrEnabled: boolean;
  /** At most the topic's replication factor. */
  readonly minIsr: number;
  readonly election?: Election;
  readonly targetIsr?: readonly number[];
  readonly targetReplicas?: readonly number[];
  readonly targetAdding?: readonly number[];
  readonly targetRemoving?: readonly number[];
  readonly targetRecoveryState?: number;
  /** Brokers that may have lost records in an unclean shutdown and are no longer eligible. */
  readonly uncleanShutdownReplicas?: readonly number[];
  /** New directories by replica. Other replicas keep theirs. */
  readonly directories?: ReadonlyMap<number, Uuid>;
  /** Returns the directory for a replica that is new to the partition. */
  readonly defaultDirectory?: (brokerId: number) => Uuid;
}

interface Change {
  isr: readonly number[] | null;
  leader: number;
  leaderRecoveryState: number;
}

const without = (list: readonly number[], drop: readonly number[]): number[] => list.filter((id) => !drop.includes(id));

class PartitionChangeBuilder {
  readonly #o: PartitionChangeOptions;
  readonly #partition: PartitionImage;
  /**
   * A partition with an empty ISR follows the rules of ELR until it has a leader again, even if the cluster has disabled
   * ELR.
   */
  readonly #hasElr: boolean;
  #isr: readonly number[];
  #elr: readonly number[];
  #replicas: readonly number[];
  #adding: readonly number[];
  #removing: readonly number[];
  readonly #change: Change = { isr: null, leader: NO_LEADER_CHANGE, leaderRecoveryState: -1 };

  constructor(options: PartitionChangeOptions) {
    const { partition } = options;
    this.#o = options;
    this.#partition = partition;
    this.#hasElr = options.elrEnabled || partition.isr.length === 0;
    this.#isr = options.targetIsr ?? partition.isr;
    this.#elr = partition.elr;
    this.#replicas = options.targetReplicas ?? partition.replicas;
    this.#adding = options.targetAdding ?? partition.adding;
    this.#removing = options.targetRemoving ?? partition.removing;
  }

  build(): MetadataRecord | null {
    this.#completeReassignment();
    this.#populateElr();
    this.#elect();
    // Without ELR the last member stays in the ISR, unless it may have lost records that another replica has.
    const distrustsMember = this.#replicas.length > 1 && (this.#o.uncleanShutdownReplicas?.length ?? 0) > 0;
    const mayChangeIsr = this.#isr.length > 0 || this.#hasElr || distrustsMember;
    if (this.#change.isr === null && mayChangeIsr && !sameList(this.#isr, this.#partition.isr)) {
      this.#change.isr = this.#isr;
    }
    this.#bumpEpochForRemovedReplicas();
    this.#bumpEpochForShrunkIsr();
    this.#check();
    return this.#record();
  }

  /** Asserts the invariants that every later controller and all brokers rely on. */
  #check(): void {
    const { isr, leader } = this.#change;
    if (isr === null && leader < 0) return;
    const after = isr ?? this.#partition.isr;
    assert(
      after.every((id) => this.#replicas.includes(id)),
      'the ISR must be a subset of the replicas',
    );
    assert(leader < 0 || after.includes(leader), 'the leader must be in the ISR');
    assert(!this.#hasElr || !this.#elr.some((id) => after.includes(id)), 'the ISR and the ELR must be disjoint');
  }

  /** Once all added replicas are in sync, the reassignment removes the old ones. */
  #completeReassignment(): void {
    if (this.#adding.length === 0 && this.#removing.length === 0) return;
    const isr = without(this.#isr, this.#removing);
    const replicas = without(this.#replicas, this.#removing);
    if (this.#removing.length > 0 && (isr.length === 0 || replicas.length === 0)) return;
    if (!this.#adding.every((id) => isr.includes(id))) return;
    // If the replication factor decreases, all remaining replicas must be in sync.
    if (this.#adding.length < this.#removing.length && !replicas.every((id) => isr.includes(id))) return;
    this.#isr = isr;
    this.#replicas = replicas;
    this.#adding = [];
    this.#removing = [];
  }

  /**
   * A replica that leaves an ISR smaller than the minimum stays eligible, because it has every acknowledged record. A
   * removed replica does not. Kafka keeps removed replicas eligible when a reassignment leaves fewer than the minimum,
   * and then never re-elects the last leader if the new replicas restart uncleanly.
   */
  #populateElr(): void {
    if (!this.#hasElr) return;
    if (this.#isr.length >= this.#o.minIsr) {
      this.#elr = [];
      return;
    }
    const unclean = this.#o.uncleanShutdownReplicas ?? [];
    const all = [...this.#elr, ...this.#partition.isr];
    const candidates = all.length > 1 ? inCopiedSetOrder(this.#elr, this.#partition.isr) : all;
    this.#elr = candidates.filter(
      (id) => !this.#isr.includes(id) && !unclean.includes(id) && this.#replicas.includes(id),
    );
  }

  #isValidNewLeader(id: number): boolean {
    // Eligible replicas may lead only when the ISR is empty.
    const fromElr = this.#hasElr && this.#isr.length === 0 && this.#elr.includes(id);
    const eligible = this.#isr.includes(id) || fromElr;
    return eligible && this.#o.isAcceptableLeader(id);
  }

  /** Returns the leader for a partition that has no available replica in its ISR or ELR, or NO_LEADER. */
  #uncleanLeader(): number {
    const { election, reportOf, isAcceptableLeader } = this.#o;
    // A cancelled reassignment may be removing replicas.
    const recovery = { partition: { ...this.#partition, replicas: this.#replicas }, reportOf, isAcceptableLeader };
    const trustsNoReplica = this.#hasElr && this.#isr.length === 0 && this.#elr.length === 0;
    const recovered = trustsNoReplica ? recoveredLeader(recovery) : NO_LEADER;
    const acceptsLoss = election === 'forced' || (election === 'unclean' && !expectsReports(recovery));
    return recovered === NO_LEADER && acceptsLoss ? bestAvailableLeader(recovery) : recovered;
  }

  #electedLeader(): { readonly leader: number; readonly unclean: boolean } {
    const preferred = this.#o.election === 'preferred' ? this.#replicas.slice(0, 1) : [];
    for (const id of [...preferred, this.#partition.leader, ...this.#replicas]) {
      if (id !== NO_LEADER && this.#isValidNewLeader(id)) return { leader: id, unclean: false };
    }
    const leader = this.#uncleanLeader();
    return { leader, unclean: leader !== NO_LEADER };
  }

  #elect(): void {
    const { leader, unclean } = this.#electedLeader();
    if (leader === this.#partition.leader) return;
    this.#change.leader = leader;
    if (leader === NO_LEADER) return;
    if (unclean) {
      this.#isr = [leader];
      this.#elr = [];
      this.#change.isr = this.#isr;
      if (this.#partition.leaderRecoveryState !== RECOVERING) this.#change.leaderRecoveryState = RECOVERING;
    } else if (this.#elr.includes(leader)) {
      this.#isr = [leader];
      this.#elr = without(this.#elr, [leader]);
    }
  }

  /** Bumps the leader epoch if replicas were removed, so that the leader rejects their fetches. */
  #bumpEpochForRemovedReplicas(): void {
    if (this.#change.leader !== NO_LEADER_CHANGE) return;
    if (this.#partition.replicas.every((id) => this.#replicas.includes(id))) return;
    this.#change.leader = this.#partition.leader;
  }

  /** Before 3.6-IV0, every ISR shrink needs a new leader epoch (KAFKA-15021). */
  #bumpEpochForShrunkIsr(): void {
    const { isr, leader } = this.#change;
    if (this.#o.metadataVersion >= MV.noEpochBumpOnShrink || leader !== NO_LEADER_CHANGE || isr === null) return;
    if (this.#partition.isr.every((id) => isr.includes(id))) return;
    this.#change.leader = this.#partition.leader;
  }

  /**
   * Returns the last leader, which is remembered while the partition has none (KIP-966), or null if the field is
   * unchanged.
   */
  #lastKnownElr(): readonly number[] | null {
    if (!this.#hasElr) return null;
    const { leader: last, lastKnownElr } = this.#partition;
    const { leader } = this.#change;
    if (leader === NO_LEADER) return lastKnownElr.length === 0 && last !== NO_LEADER ? [last] : null;
    return leader >= 0 && lastKnownElr.length > 0 ? [] : null;
  }

  /** Returns null if the directories are unchanged. */
  #directories(): readonly Uuid[] | null {
    const { partition, directories, defaultDirectory } = this.#o;
    if (directories === undefined && this.#replicas === partition.replicas) return null;
    const target = this.#replicas.map((id) => {
      const given = directories?.get(id);
      if (given !== undefined) return given;
      const index = partition.replicas.indexOf(id);
      return index >= 0 ? (partition.directories[index] as Uuid) : (defaultDirectory?.(id) as Uuid);
    });
    return sameList(target, partition.directories) ? null : target;
  }

  #record(): MetadataRecord | null {
    const { topicId, partition, targetRecoveryState, metadataVersion } = this.#o;
    const change = this.#change;
    if (
      change.leaderRecoveryState === -1 &&
      targetRecoveryState !== undefined &&
      targetRecoveryState !== partition.leaderRecoveryState
    ) {
      change.leaderRecoveryState = targetRecoveryState;
    }
    const elr = this.#hasElr ? this.#elr : [];
    const version = partitionChangeVersion(metadataVersion);
    const value = {
      partitionId: partition.partitionId,
      topicId,
      isr: change.isr,
      leader: change.leader,
      leaderRecoveryState: change.leaderRecoveryState,
      replicas: sameList(this.#replicas, partition.replicas) ? null : this.#replicas,
      removingReplicas: sameList(this.#removing, partition.removing) ? null : this.#removing,
      addingReplicas: sameList(this.#adding, partition.adding) ? null : this.#adding,
      directories: version >= 1 ? this.#directories() : null,
      eligibleLeaderReplicas: version < 2 || sameList(elr, partition.elr) ? null : elr,
      lastKnownElr: version < 2 ? null : this.#lastKnownElr(),
    };
    const isNoOp =
      value.leader === NO_LEADER_CHANGE &&
      value.leaderRecoveryState === -1 &&
      !Object.values(value).some(Array.isArray);
    return isNoOp ? null : { type: 'partitionChange', version, value };
  }
}

export function buildPartitionChange(options: PartitionChangeOptions): MetadataRecord | null {
  return new PartitionChangeBuilder(options).build();
}
