/** The generic helpers that programs can import from kafkajs's declarations. */

/** The union of an object type's values. */
export type ValueOf<T> = T[keyof T];

/** Forbids the fields that only `T` has. */
export type Without<T, U> = Partial<Record<Exclude<keyof T, keyof U>, never>>;

/** Either type, without the fields of the other. */
export type XOR<T, U> = [T, U] extends [object, object] ? (T & Without<U, T>) | (U & Without<T, U>) : T | U;
