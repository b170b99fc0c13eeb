/**
 * Allocates producer ids from blocks granted by the controller (AllocateProducerIds). The next block is requested when
 * 90% of the current one is used, so that producers do not have to wait.
 */
import type { Logger } from '../../base/logger.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';

export interface ProducerIdBlock {
  readonly first: number;
  readonly size: number;
}

const PREFETCH_SHARE = 0.9;

/**
 * Returns the part of a new block after the ids that the logs already know, which may be empty. This covers logs
 * that `ProducerIdGuard` has no checkpoint for, such as those that Kafka has written.
 */
export function unusedPart(block: ProducerIdBlock, logs: Iterable<UnifiedLog>, logger: Logger): ProducerIdBlock {
  const end = block.first + block.size;
  let { first } = block;
  for (const { producers } of logs) first = Math.max(first, producers.highestIdBelow(end) + 1);
  if (first > block.first) {
    logger.warn(
      `Skipping producer ids ${block.first} to ${first - 1}, because this broker's logs already have some of them. If the controllers were restored from an old copy, partitions without a replica here may drop a new producer's records as duplicates`,
    );
  }
  return { first, size: end - first };
}

export class ProducerIdAllocator {
  readonly #requestBlock: () => Promise<ProducerIdBlock>;
  readonly #minProducerId: () => number;
  #next = 0;
  #end = 0;
  #prefetchAt = 0;
  #following: ProducerIdBlock | null = null;
  #pendingBlock: Promise<void> | null = null;

  constructor(requestBlock: () => Promise<ProducerIdBlock>, minProducerId: () => number = () => 0) {
    this.#minProducerId = minProducerId;
    this.#requestBlock = requestBlock;
  }

  /** Returns a new id. Throws the retriable COORDINATOR_LOAD_IN_PROGRESS while no block can be obtained. */
  async next(): Promise<number> {
    while (this.#next >= this.#end || this.#next < this.#minProducerId()) {
      if (this.#following) this.#take(this.#following);
      else await this.#fetchNextBlock();
    }
    const id = this.#next++;
    if (this.#next >= this.#prefetchAt && !this.#following) this.#fetchNextBlock().catch(() => undefined);
    return id;
  }

  #take(block: ProducerIdBlock): void {
    this.#next = block.first;
    this.#end = block.first + block.size;
    this.#prefetchAt = block.first + Math.floor(block.size * PREFETCH_SHARE);
    this.#following = null;
  }

  #fetchNextBlock(): Promise<void> {
    this.#pendingBlock ??= this.#requestBlock()
      .then((block) => {
        this.#following = block;
      })
      .catch((cause: unknown) => {
        const message = 'failed to get a block of producer ids from the controller';
        throw new KafkaError(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, message, { cause });
      })
      .finally(() => {
        this.#pendingBlock = null;
      });
    return this.#pendingBlock;
  }
}
