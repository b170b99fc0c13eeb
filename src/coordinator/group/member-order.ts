/**
 * Reproduces the order in which Kafka passes members to assignors, which decides who gets an extra partition or task.
 * Kafka fills a HashMap with the existing members, in the iteration order of its TimelineHashMap, and then with the new
 * ones. Members that share a HashMap bucket stay in that order.
 */
import { inSetOrder, javaHashCode } from '../../base/java/order.ts';

/** Kafka's secondary hash, from Knuth: the top bits of the product select the slot. */
const MULTIPLIER = -7_046_029_254_386_353_131n;
const LOAD_FACTOR = 0.75;

/** A group's members as recorded in the log, plus the size of Kafka's hash table for them, which only grows. */
export class MemberTable<M> extends Map<string, M> {
  #bits = 1;

  override set(memberId: string, member: M): this {
    // Kafka reserves room for one more entry even when a member is only updated.
    if ((this.size + 1) * LOAD_FACTOR > 2 ** this.#bits) this.#bits++;
    return super.set(memberId, member);
  }

  /** Returns the member's slot, which determines iteration order. Within a slot, the newest member comes first. */
  slotOf(memberId: string): number {
    return Number(BigInt.asUintN(64, BigInt(javaHashCode(memberId)) * MULTIPLIER) >> BigInt(64 - this.#bits));
  }
}

/**
 * `isAdded` means that Kafka has already added the new member to the group at this point, as it does for share groups.
 */
export function inMemberOrder<M extends { readonly memberId: string }>(
  members: ReadonlyMap<string, M>,
  previous: MemberTable<unknown>,
  isAdded = false,
): M[] {
  const isKnown = ({ memberId }: M) => isAdded || previous.has(memberId);
  const all = [...members.values()];
  const known = all
    .filter(isKnown)
    .toReversed()
    .map((member) => ({ member, slot: previous.slotOf(member.memberId) }))
    .sort((a, b) => a.slot - b.slot)
    .map(({ member }) => member);
  return inSetOrder([...known, ...all.filter((member) => !isKnown(member))], ({ memberId }) => memberId);
}
