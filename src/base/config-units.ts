/** Converts durations and sizes in config values, such as `retention.ms=7d`, to and from the numbers that brokers take. */
import { parseSpan, UNIT_MS } from './duration.ts';
import { EXIT, KtsError } from './kts-error.ts';

const TIME_KEY_MS: Readonly<Record<string, number>> = { ms: 1, seconds: 1000, minutes: 60_000, hours: 3_600_000 };
const TIME_KEY = /\.(ms|seconds|minutes|hours)$/;
const SIZE_KEY = /(?:\.bytes|\.buffer\.size|\.throttled\.rate|\.bytes\.per\.second|_byte_rate)$/;
const SIZE = /^(\d+(?:\.\d+)?) *(?:([kmgt])(i?)(b?)|b)$/i;

const EXACT_UNITS = {
  ms: (['d', 'h', 'm', 's'] as const).map((name) => [name, UNIT_MS[name]] as const),
  bytes: ['TiB', 'GiB', 'MiB', 'KiB'].map((name, index) => [name, 1024 ** (4 - index)] as const),
};

export function unitOfKey(key: string): 'ms' | 'bytes' | undefined {
  return key.endsWith('.ms') ? 'ms' : SIZE_KEY.test(key) ? 'bytes' : undefined;
}

function invalidValue(key: string, value: string, reason: string): KtsError {
  return new KtsError(`invalid value '${value}' for ${key}: ${reason}`, { exitCode: EXIT.usage });
}

function parseSize(key: string, value: string): number | undefined {
  const match = SIZE.exec(value);
  if (match === null) return undefined;
  const [, amount, letter, binary, suffix] = match;
  if (letter === undefined) return Math.round(Number(amount));
  const prefix = letter.toUpperCase();
  // `1G` is a power of 1024 for the JVM, and a power of 1000 for Kubernetes.
  if (!binary && !suffix) {
    throw invalidValue(key, value, `write ${amount}${prefix}iB for powers of 1024, or ${amount}${prefix}B for 1000`);
  }
  return Math.round(Number(amount) * (binary ? 1024 : 1000) ** ('KMGT'.indexOf(prefix) + 1));
}

function parseAmount(key: string, value: string): number | undefined {
  const unit = TIME_KEY.exec(key)?.[1];
  if (unit === undefined) return SIZE_KEY.test(key) ? parseSize(key, value) : undefined;
  const ms = parseSpan(value);
  if (ms === undefined) return undefined;
  const amount = ms / (TIME_KEY_MS[unit] as number);
  if (!Number.isInteger(amount)) throw invalidValue(key, value, `it must be a whole number of ${unit}`);
  return amount;
}

/** Replaces a duration or a size with a number in the key's unit. Any other value is left for the broker to validate. */
export function expandUnit<Value extends string | null>(key: string, value: Value): Value | string {
  if (typeof value !== 'string') return value;
  const amount = parseAmount(key, value.trim());
  if (amount === undefined) return value;
  if (!Number.isSafeInteger(amount)) throw invalidValue(key, value, 'it is too large');
  return String(amount);
}

export function expandUnits(configs: Iterable<readonly [string, string]>): Map<string, string> {
  return new Map([...configs].map(([key, value]) => [key, expandUnit(key, value)]));
}

export function expandConfigs(configs: Readonly<Record<string, string>> | undefined): Record<string, string> {
  return Object.fromEntries(expandUnits(Object.entries(configs ?? {})));
}

/** Writes a number with the largest unit that represents it exactly. `expandUnit` reverses this. */
export function withUnit(key: string, value: string): string {
  if (!/^[1-9]\d{0,14}$/.test(value)) return value;
  const keyUnit = unitOfKey(key);
  const unit = keyUnit && EXACT_UNITS[keyUnit].find(([, factor]) => Number(value) % factor === 0);
  return unit === undefined ? value : `${Number(value) / unit[1]}${unit[0]}`;
}
