/** What the table says about one command or route: its right answer, and the states in which it must admit a gap. */
import { ENGINE, type Facts, type State } from './states.ts';

/** A pattern for the output. JSON is matched without white space. */
export type Pattern = RegExp | ((facts: Facts) => RegExp);

export interface Admission {
  /** The exit code or the HTTP status. */
  readonly code: number;
  /** Names what is missing and why. It is matched against stderr, or against the error or the gaps of a response. */
  readonly says: RegExp;
  /** The part of the answer that must still be there. */
  readonly has?: Pattern;
  /** The right answer is possible too. */
  readonly isOptional?: boolean;
}

export interface Row {
  /** The answer in every state that `except` does not list. It comes with exit code 0 or status 200, and without a note. */
  readonly right: Pattern;
  readonly except?: Readonly<Partial<Record<State, Admission | { readonly right: Pattern }>>>;
}

const NO_CONTROLLER = /no active controller responds/;
export const DENIED = /permission|authoriz/i;

/** The two states in which partition 1 of every topic is unavailable. `place` is what the note must name. */
export function withoutBroker2(code: number, place: string, has?: Pattern): NonNullable<Row['except']> {
  const rest = has && { has };
  return {
    'offline partition': { code, says: new RegExp(`${place}.*no leader`), ...rest },
    'lost quorum and broker': { code, says: /broker 2.*not respond/, ...rest },
  };
}

export function withoutQuorum(code: number, has?: Pattern): NonNullable<Row['except']> {
  const admission = { code, says: NO_CONTROLLER, ...(has && { has }) };
  return { 'lost quorum': admission, 'lost quorum and broker': admission };
}

/** A controller of Apache Kafka that is no longer active still lists reassignments, if the broker happens to ask it. */
export function reassignmentsWithoutQuorum(code: number): NonNullable<Row['except']> {
  const admission = { code, says: NO_CONTROLLER, isOptional: ENGINE === 'kafka' };
  return { 'lost quorum': admission, 'lost quorum and broker': admission };
}
