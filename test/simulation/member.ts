/** A consumer group member that polls, pauses, and commits what it has read. */

import type { Seeded } from '../../src/base/seeded.ts';
import { Consumer } from '../../src/client/consumer/consumer.ts';
import { groupMetadata } from '../../src/client/consumer/transactional-offsets.ts';
import type { TopicPartition } from '../../src/client/offsets.ts';
import { pause } from '../../src/runtime/scheduling/deadline.ts';
import type { SimProcess } from '../support/sim/sim-process.ts';
import { clusterClient } from './client.ts';
import type { Ledger } from './ledger.ts';
import type { MembersLedger } from './members-ledger.ts';

export const GROUP = 'readers';
/** The possible maximum processing times of a member. */
const PAUSES_MS = [0, 50, 200];

export interface MemberOptions {
  readonly process: SimProcess;
  readonly random: Seeded;
  readonly bootstrapServers: string;
  readonly topic: string;
  readonly ledger: Ledger;
  readonly members: MembersLedger;
}

export class Member {
  readonly #options: MemberOptions;
  readonly #name: string;
  readonly #consumer: Consumer;
  /** By partition: the last record that was read. */
  readonly #last = new Map<number, number>();

  constructor(options: MemberOptions, name: string) {
    const { random, process } = options;
    this.#options = options;
    this.#name = name;
    this.#consumer = new Consumer(clusterClient({ ...options, runtime: process.runtime }, name), {
      groupId: GROUP,
      groupProtocol: random.pick(['classic', 'consumer']),
      autoCommit: false,
      offsetReset: 'earliest',
      sessionTimeoutMs: 6_000,
      heartbeatIntervalMs: 1_000,
      rebalanceTimeoutMs: 10_000,
      fetchMaxWaitMs: random.pick([50, 500]),
      maxPollRecords: random.pick([10, 500]),
    });
  }

  /** Reads until `isOver`, and then leaves the group. */
  async run(isOver: () => boolean): Promise<void> {
    const { process, random, topic } = this.#options;
    const pauseMs = random.pick(PAUSES_MS);
    this.#consumer.subscribe([topic], {
      onAssigned: (partitions) => {
        this.#options.members.assigned(this.#name, this.#forget(partitions), process.world.nowMs);
      },
      onRevoked: (partitions) => this.#options.members.revoked(this.#name, this.#forget(partitions)),
    });
    while (!isOver()) {
      const isBusy = await this.#read();
      if (isBusy && random.chance(0.5)) await this.#commit();
      if (isBusy) await pause(process.runtime, random.float() * pauseMs);
    }
    await this.#consumer.close({ timeoutMs: 1_000 });
  }

  #forget(partitions: readonly TopicPartition[]): number[] {
    for (const { partition } of partitions) this.#last.delete(partition);
    return partitions.map(({ partition }) => partition);
  }

  /** Returns false if the poll was empty. */
  async #read(): Promise<boolean> {
    const { process, topic, ledger, members } = this.#options;
    const records = await this.#consumer.poll(500).catch(() => {
      // Log the error and continue.
      return pause(process.runtime, 100).then(() => []);
    });
    for (const { partition, offset, value } of records) {
      const before = this.#last.get(partition);
      if (before !== undefined && offset <= before) {
        process.world.fail(`${this.#name} was given ${topic}-${partition} at ${offset} behind ${before}`);
      }
      this.#last.set(partition, offset);
      ledger.consumed(topic, partition, offset, (value as Buffer).toString());
      members.read(partition, offset);
    }
    return records.length > 0;
  }

  async #commit(): Promise<void> {
    const { process, topic, ledger, members } = this.#options;
    const offsets = [...this.#last].map(([partition, last]) => ({ topic, partition, offset: last + 1 }));
    const sent = members.committing(this.#name, groupMetadata(this.#consumer), process.world.nowMs);
    try {
      await this.#consumer.commit(offsets);
    } catch {
      return;
    }
    members.committed(sent);
    for (const { partition, offset } of offsets) ledger.commit(topic, partition, offset);
  }
}
