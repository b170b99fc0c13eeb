/** Collects the result of ListGroups or ListTransactions, which would take many times the memory of the packed state. */
import type { PureSteps } from '../../base/steps.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

/** Joins the pages of all shards. Throws POLICY_VIOLATION if they have more than `maxCount` items. */
export function* collectListing<Item>(
  shards: readonly Iterable<readonly Item[]>[],
  maxCount: number = Number.POSITIVE_INFINITY,
): PureSteps<Item[]> {
  const items: Item[] = [];
  for (const page of Iterator.concat(...shards)) {
    for (const item of page) items.push(item);
    if (items.length > maxCount) {
      throw new KafkaError(ErrorCode.POLICY_VIOLATION, `The memory budget has room to list ${maxCount} entries.`);
    }
    yield;
  }
  return items;
}
