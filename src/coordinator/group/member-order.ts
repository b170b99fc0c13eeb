/**
 * The order in which assignors get the members of a group: who gets one partition or task more depends on it, and kts must
 * find what Kafka finds. Kafka fills a HashMap with the members that the group has, as they come out of its TimelineHashMap, and
 * then with new ones. Members that share a bucket of the HashMap stay in this order.
 */
import { inSetOrder, javaHashCode } from '../../base/java/order.ts';

/** Kafka's secondary hash, after Knuth: the highest bits of the product choose the slot. */
const MULTIPLIER = -7_046_029_254_386_353_131n;
const LOAD_FACTOR = 0.75;

/** The members that a group has in its log, with the size of the table that Kafka keeps them in. It only grows. */
export class MemberTable<M> extends Map<string, M> {
  #bits = 1;

  override set(memberId: string, member: M): this {
    // Kafka makes room for one more also where a member only changes.
    if ((this.size + 1) * LOAD_FACTOR > 2 ** this.#bits) this.#bits++;
    return super.set(memberId, member);
  }

  /** Which members come first; of those in one slot the newest does. */
  slotOf(memberId: string): number {
    return Number(BigInt.asUintN(64, BigInt(javaHashCode(memberId)) * MULTIPLIER) >> BigInt(64 - this.#bits));
  }
}

/** `isAdded`: Kafka has put a new member into the group by now, as it does in share groups. */
export function inMemberOrder<M extends { readonly memberId: string }>(
  members: ReadonlyMap<string, M>,
  former: MemberTable<unknown>,
  isAdded = false,
): M[] {
  const isKnown = ({ memberId }: M) => isAdded || former.has(memberId);
  const all = [...members.values()];
  const known = all
    .filter(isKnown)
    .toReversed()
    .map((member) => ({ member, slot: former.slotOf(member.memberId) }))
    .sort((a, b) => a.slot - b.slot)
    .map(({ member }) => member);
  return inSetOrder([...known, ...all.filter((member) => !isKnown(member))], ({ memberId }) => memberId);
}
