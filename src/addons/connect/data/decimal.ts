/** Converts decimals to and from text and bytes, as Java's BigDecimal does. */
import { excerpt } from '../../../base/excerpt.ts';
import { DataError } from './data-error.ts';
import type { Schema } from './schema.ts';
import { Decimal } from './value.ts';

/** Bounds the digits and the scale, since `1e999999999` is short to write and slow to expand. PostgreSQL's `numeric` fits. */
const MAX_DECIMAL_DIGITS = 150_000;
const MAX_DECIMAL_BYTES = Math.ceil((MAX_DECIMAL_DIGITS * Math.log2(10)) / 8) + 1;
const DECIMAL = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/;

/** Parses text such as `-12.50` or `1E+3`. The scale is the one that the text shows. */
export function parseDecimal(text: string): Decimal {
  const match = DECIMAL.exec(text);
  if (match === null) throw new DataError(`'${excerpt(text)}' is not a number`);
  const [, sign, whole = '', fraction = '', exponent = '0'] = match;
  if (whole.length + fraction.length > MAX_DECIMAL_DIGITS) throw tooLong();
  return new Decimal(BigInt(`${sign}${whole}${fraction}`), checkedScale(fraction.length - Number(exponent)));
}

function tooLong(): DataError {
  return new DataError(`a decimal has more than ${MAX_DECIMAL_DIGITS} digits`);
}

function checkedScale(scale: number): number {
  if (Math.abs(scale) > MAX_DECIMAL_DIGITS) throw tooLong();
  return scale;
}

/** Prints a decimal without an exponent, like `BigDecimal.toPlainString`. */
export function decimalPlainText({ unscaled, scale }: Decimal): string {
  if (scale <= 0) return unscaled === 0n ? '0' : `${unscaled}${'0'.repeat(-scale)}`;
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

/** Prints a decimal like `BigDecimal.toString`, which uses an exponent for a negative scale and below 0.000001. */
export function decimalText(decimal: Decimal): string {
  const { unscaled, scale } = decimal;
  const digits = String(unscaled < 0n ? -unscaled : unscaled);
  const exponent = digits.length - 1 - scale;
  if (scale >= 0 && exponent >= -6) return decimalPlainText(decimal);
  const mantissa = digits.length === 1 ? digits : `${digits[0]}.${digits.slice(1)}`;
  return `${unscaled < 0n ? '-' : ''}${mantissa}${exponent === 0 ? '' : `E${exponent > 0 ? '+' : ''}${exponent}`}`;
}

/** Drops the fraction. */
export function truncatedDecimal({ unscaled, scale }: Decimal): bigint {
  return scale > 0 ? unscaled / 10n ** BigInt(scale) : unscaled * 10n ** BigInt(-scale);
}

/** Returns the shortest big-endian two's complement form of the unscaled value. */
export function decimalToBytes({ unscaled }: Decimal): Buffer {
  const isNegative = unscaled < 0n;
  let hex = (isNegative ? ~unscaled : unscaled).toString(16);
  if (hex.length % 2 === 1) hex = `0${hex}`;
  else if ((hex[0] as string) >= '8') hex = `00${hex}`;
  const bytes = Buffer.from(hex, 'hex');
  if (isNegative) for (let i = 0; i < bytes.length; i++) bytes[i] = ~(bytes[i] as number);
  return bytes;
}

export function decimalFromBytes(bytes: Uint8Array, scale: number): Decimal {
  if (bytes.length === 0) throw new DataError('a decimal has no bytes');
  if (bytes.length > MAX_DECIMAL_BYTES) throw tooLong();
  const hex = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('hex');
  return new Decimal(BigInt.asIntN(bytes.length * 8, BigInt(`0x${hex}`)), checkedScale(scale));
}

/** Returns the `scale` parameter of a Decimal schema. */
export function schemaScale(schema: Schema): number {
  const scale = schema.parameters?.scale ?? '';
  if (!/^[+-]?\d+$/.test(scale)) throw new DataError("a Decimal schema needs an integer in its parameter 'scale'");
  return checkedScale(Number(scale));
}
