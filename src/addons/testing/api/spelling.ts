/** Lets the compiler check names that are written as literals. Names of the type `string` are checked at run time. */
import type { ApiName } from '../../../protocol/apis.ts';
import type { ErrorCode } from '../../../protocol/error-codes.ts';

/** Only a literal key makes a record's property required. */
type Kind<Given> = Given extends string
  ? Record<never, true> extends Record<Given, true>
    ? 'open'
    : 'literal'
  : never;

/** One of `Names`, or a string that is no literal. Unlike a conditional type, the lookup also accepts a generic string. */
type Spelt<Given, Names> = Names | (Given & { open: string; literal: Names }[Kind<Given>]);

export interface SpeltApi<Api> {
  /** Names from Kafka's protocol guide, such as `Produce` or `OffsetCommit`. */
  readonly api?: Spelt<Api, ApiName> | readonly Spelt<Api, ApiName>[];
}

export interface SpeltError<Name> {
  /** Responds with this error, such as `NOT_LEADER_OR_FOLLOWER`, and does not apply the request. */
  readonly error?: Spelt<Name, keyof typeof ErrorCode> | number;
}
