/** Checks shared by the option tables of the admin functions. */

import { isObject } from '../base/is-object.ts';
import { ConfigError } from '../config/config-error.ts';

export function isIndex(value: unknown): boolean {
  return Number.isInteger(value) && Number(value) >= 0;
}

export function isPartition(value: unknown): boolean {
  return isObject(value) && typeof value['topic'] === 'string' && isIndex(value['partition']);
}

export function requireOption(call: string, options: object, name: string): void {
  if (!Object.hasOwn(options, name)) throw new ConfigError(`${call} needs ${name}`);
}
