/** Converts durations and sizes in config values, such as `retention.ms=7d`, to and from the numbers that brokers take. */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { parseSpan } from '../records/time.ts';

const TIME_KEY_MS: Readonly<Record<string, number>> = { ms: 1, seconds: 1000, minutes: 60_000, hours: 3_600_000 };
const TIME_KEY = /\.(ms|seconds|minutes|hours)$/;
const SIZE_KEY = /(?:\.bytes|\.buffer\.size|\.throttled\.rate|\.bytes\.per\.second|_byte_rate)$/;
const SIZE = /^(\d+(?:\.\d+)?) ?(?:([kmgt])(i?)(b?)|b)$/i;

type Units = readonly (readonly [name: string, factor: number])[];

const TIME_UNITS: Units = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1000],
];
const SIZE_UNITS: Units = [
  ['TiB', 2 ** 40],
  ['GiB', 2 ** 30],
  ['MiB', 2 ** 20],
  ['KiB', 2 ** 10],
];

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
export function expandUnit(key: string, value: string): string {
  const amount = parseAmount(key, value.trim());
  if (amount === undefined) return value;
  if (!Number.isSafeInteger(amount)) throw invalidValue(key, value, 'it is too large');
  return String(amount);
}

export function expandUnits(configs: Iterable<readonly [string, string]>): Map<string, string> {
  return new Map([...configs].map(([key, value]) => [key, expandUnit(key, value)]));
}

/** Writes a number with the largest unit that represents it exactly. `expandUnit` reverses this. */
export function withUnit(key: string, value: string): string {
  if (!/^[1-9]\d{0,14}$/.test(value)) return value;
  const units = key.endsWith('.ms') ? TIME_UNITS : SIZE_KEY.test(key) ? SIZE_UNITS : [];
  const unit = units.find(([, factor]) => Number(value) % factor === 0);
  return unit === undefined ? value : `${Number(value) / unit[1]}${unit[0]}`;
}
