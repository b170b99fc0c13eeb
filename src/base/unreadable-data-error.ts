/** The base of errors that decoding the same bytes again would repeat. */
import { KtsError } from './kts-error.ts';

/** A worker does not retry a record whose deserializer rejects with such an error. */
export class UnreadableDataError extends KtsError {}
