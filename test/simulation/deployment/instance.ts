/** A service instance that processes its group's records in one of several typical styles. */

import type { Seeded } from '../../../src/base/seeded.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import type { ConsumerRecord } from '../../../src/client/consumer/record.ts';
import type { ConsumerSettings } from '../../../src/client/consumer/settings.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import { clusterClient } from '../client.ts';
import type { DeploymentLedger } from './ledger.ts';

export const GROUP_ID = 'service';

export const MAX_POLL_INTERVAL_MS = 3_000;

export const STYLES = ['poll', 'pollCommit', 'pollDone', 'loop', 'loopCommit', 'pauseResume'] as const;
export type Style = (typeof STYLES)[number];

export interface InstanceOptions {
  readonly process: SimProcess;
  readonly name: string;
  readonly bootstrapServers: string;
  readonly ledger: DeploymentLedger;
  readonly topics: readonly string[] | RegExp;
  readonly style: Style;
  readonly workMs: number;
  readonly settings: Partial<ConsumerSettings>;
  readonly counts: Map<string, number>;
  /** The fraction of records that take so long that the instance is removed from the group. */
  readonly slowFraction: number;
}

export class Instance {
  readonly consumer: Consumer;
  readonly #options: InstanceOptions;
  readonly #random: Seeded;
  #isStopping = false;
  readonly #finished: Promise<void>;

  constructor(options: InstanceOptions) {
    const { process, bootstrapServers, name, settings, style, ledger } = options;
    this.#options = options;
    this.#random = process.random.fork('instance');
    const cluster = clusterClient({ runtime: process.runtime, random: this.#random, bootstrapServers }, name);
    this.consumer = new Consumer(cluster, {
      groupId: GROUP_ID,
      offsetReset: 'earliest',
      sessionTimeoutMs: 6_000,
      heartbeatIntervalMs: 1_000,
      autoCommitIntervalMs: 1_000,
      autoCommit: style === 'poll' || style === 'loop' || style === 'pauseResume',
      maxPollIntervalMs: options.slowFraction > 0 ? MAX_POLL_INTERVAL_MS : 60_000,
      rebalanceTimeoutMs: 10_000,
      maxPollRecords: this.#random.pick(options.slowFraction > 0 ? [3, 20] : [3, 20, 500]),
      interceptors: [
        {
          onCommit: (offsets) => {
            for (const one of offsets) ledger.committed(name, one);
          },
        },
      ],
      ...settings,
    });
    this.#finished = this.#run();
  }

  /** Stops gracefully, as in a deployment. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    if (this.#options.style.startsWith('loop')) await this.consumer.close();
    await this.#finished;
  }

  #run(): Promise<void> {
    const { style, topics, process } = this.#options;
    // If not every batch is committed, commit the rest on revocation.
    this.consumer.subscribe(topics, style === 'pollDone' ? { onRevoked: () => this.#commit() } : {});
    return this.#work().catch((error: unknown) => {
      const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
      process.world.fail(`${this.#options.name} (${style}) ended: ${text}`);
    });
  }

  async #work(): Promise<void> {
    const { style, process } = this.#options;
    for (;;) {
      try {
        await (style.startsWith('loop') ? this.#loop() : this.#poll());
        return;
      } catch (error) {
        // The group must first notice that the previous instance of a static member was killed.
        if (!(error instanceof KafkaError) || error.code !== ErrorCode.UNRELEASED_INSTANCE_ID) throw error;
        await pause(process.runtime, 1_000);
      }
    }
  }

  async #poll(): Promise<void> {
    const { style } = this.#options;
    let records: readonly ConsumerRecord[] = [];
    while (!this.#isStopping) {
      if (style === 'pauseResume') this.#pauseAndSeek();
      records = await this.consumer.poll(500);
      for (const record of records) {
        if (style === 'pollDone' && this.#isStopping) break;
        await this.#handle(record);
        if (style === 'pollDone') this.consumer.done(record);
      }
      if (style === 'pollCommit') for (const record of records) this.consumer.done(record);
      if (style === 'pollCommit' || (style === 'pollDone' && this.#random.chance(0.5))) await this.#commit();
    }
    if (style === 'pollDone') await this.#commit();
    // Mark the last records as done, because no further poll will and close() does not.
    else for (const record of records) this.consumer.done(record);
    await this.consumer.close();
  }

  /** Pauses and resumes partitions, and seeks to the current position. */
  #pauseAndSeek(): void {
    const { consumer } = this;
    const random = this.#random;
    const { assignment, paused } = consumer;
    if (paused.length > 0 && random.chance(0.5)) consumer.resume(paused);
    if (assignment.length === 0) return;
    if (random.chance(0.03)) consumer.pause([random.pick(assignment)]);
  }

  async #loop(): Promise<void> {
    const { style } = this.#options;
    for await (const record of this.consumer) {
      await this.#handle(record);
      if (style !== 'loopCommit') continue;
      this.consumer.done(record);
      await this.#commit();
    }
  }

  async #handle(record: ConsumerRecord): Promise<void> {
    const { ledger, name, process, workMs, slowFraction } = this.#options;
    ledger.started(name, record);
    if (slowFraction > 0 && this.#random.chance(slowFraction)) await pause(process.runtime, 2 * MAX_POLL_INTERVAL_MS);
    if (workMs > 0) await pause(process.runtime, this.#random.float() * workMs);
    ledger.finished(name, record);
  }

  async #commit(): Promise<void> {
    const { counts, process, ledger, name } = this.#options;
    await this.consumer.commit().catch((error: unknown) => {
      process.world.say(process, () => `${name} could not commit: ${String(error)}`);
      counts.set('rejectedCommits', (counts.get('rejectedCommits') ?? 0) + 1);
      ledger.allowRedelivery();
    });
  }
}
