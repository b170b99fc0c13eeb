/** Decides what happens in one seed, and names the application's topics and groups. */
import type { Seeded } from '../../../src/base/seeded.ts';

export const ORDERS = 'orders';
export const REPARTITION = 'shop-carts-repartition';
export const CHANGELOG = 'shop-carts-changelog';
export const INVOICES = 'invoices';
export const BILLING_GROUP = 'shop';
export const PARTITIONS = [0, 1];
/** The `growth` trait adds the last one. */
export const ORDER_PARTITIONS = [0, 1, 2];

/** Routines and oddities occur in a healthy cluster, so only disturbances may raise an alarm. */
const ROUTINES = ['compaction', 'purging', 'growth', 'eventTime'] as const;
const ODDITIES = ['futureTimestamp', 'unusualNames'] as const;
const DISTURBANCES = ['kills', 'denials', 'deletions', 'slowness'] as const;

/**
 * These are only used on request. The first two run the first transaction protocol on several brokers. `blockedOutput`
 * replaces the random `denials`: the mirror may not read the invoices from some moment on.
 */
type Requested = 'equalClocks' | 'skewedClocks' | 'blockedOutput';

export type Trait = (typeof ROUTINES | typeof ODDITIES | typeof DISTURBANCES)[number] | Requested;

export function randomTraits(random: Seeded): Trait[] {
  const some = (traits: readonly Trait[], share: number) => traits.filter(() => random.chance(share));
  return [...some(ROUTINES, 0.6), ...some(ODDITIES, 0.2), ...some(DISTURBANCES, random.pick([0, 0.4, 0.7]))];
}

export class Plan {
  readonly traits: readonly Trait[];
  readonly isDisturbed: boolean;
  /** A compacted topic that is written without transactions. */
  readonly prices: string;
  readonly routingGroup: string;

  constructor(traits: readonly Trait[]) {
    this.traits = traits;
    this.isDisturbed = DISTURBANCES.some((trait) => this.has(trait)) || this.has('skewedClocks');
    // MirrorMaker leaves out such names by default.
    this.prices = this.has('unusualNames') ? 'prices.replica' : 'prices';
    this.routingGroup = this.has('unusualNames') ? 'connect-routing' : BILLING_GROUP;
  }

  get topics(): string[] {
    return [ORDERS, REPARTITION, CHANGELOG, INVOICES, this.prices];
  }

  has(trait: Trait): boolean {
    return this.traits.includes(trait);
  }
}
