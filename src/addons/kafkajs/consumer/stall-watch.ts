/**
 * Detects a handler that makes no progress. kafkajs sends no heartbeats meanwhile, and probes rely on the missing events.
 * Here the heartbeats continue, so that a slow handler keeps its partitions unless the program sets `maxPollInterval`.
 */
import { nodeClock } from '../../../runtime/node/node-time.ts';
import type { Logger } from '../types/config.ts';
import type { OwnedPartition } from './partitions.ts';

export class StallWatch {
  /** The partitions whose handler is running, including those that were taken away meanwhile. */
  readonly running = new Set<OwnedPartition>();
  readonly #limitMs: number;
  readonly #logger: Logger;
  #isLogged = false;

  constructor(limitMs: number, logger: Logger) {
    this.#limitMs = limitMs;
    this.#logger = logger;
  }

  /** Describes a handler that has stalled, and logs that once. Returns undefined if there is none. */
  check(): string | undefined {
    const nowMs = nodeClock.monotonicMs();
    const stalled = this.running
      .values()
      .find((owned) => owned.awaitedCommits === 0 && nowMs - owned.progressAtMs > this.#limitMs);
    const text =
      stalled &&
      `the handler for ${stalled.topic}-${stalled.partition} has neither returned nor called heartbeat() for ${this.#limitMs} ms`;
    if (text !== undefined && !this.#isLogged) this.#logger.warn(`The consumer is stalled: ${text}`);
    this.#isLogged = text !== undefined;
    return text;
  }
}

/** The time that a handler waits for an unavailable coordinator does not count towards a stall. */
export function whileCommitting(partitions: readonly OwnedPartition[], commit: Promise<void>): Promise<void> {
  const startedMs = nodeClock.monotonicMs();
  for (const owned of partitions) owned.awaitedCommits++;
  return commit.finally(() => {
    const nowMs = nodeClock.monotonicMs();
    for (const owned of partitions) {
      owned.awaitedCommits--;
      owned.progressAtMs = Math.min(nowMs, owned.progressAtMs + nowMs - startedMs);
    }
  });
}
