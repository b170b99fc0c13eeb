/** Validates the `tracing` option, which the client and the kafkajs API share. */
import { isObject } from '../../base/is-object.ts';

export const TRACING_VALUES = 'true, false or { recordKeys: false }';

export function isTracingOption(value: unknown): boolean {
  return isObject(value)
    ? Object.entries(value).every(([name, given]) => name === 'recordKeys' && typeof (given ?? true) === 'boolean')
    : typeof value === 'boolean';
}
