/** Converts decimal digits to the nearest double without creating the string that `parseFloat` needs. */

/** The powers of ten that a double holds exactly. */
const POWERS = Float64Array.from({ length: 23 }, (_, exponent) => Number(`1e${exponent}`));
const MAX_SIGNIFICAND = 1e20;
const SPLITTER = 2 ** 27 + 1;
/** Far more than the relative error of a quotient's correction. */
const MARGIN = 2 ** -40;

function upperHalf(value: number): number {
  const scaled = value * SPLITTER;
  return scaled - (scaled - value);
}

/** Returns exactly what `a * b` loses by rounding (Dekker's algorithm). */
function productError(a: number, b: number): number {
  const upperA = upperHalf(a);
  const upperB = upperHalf(b);
  const lowerA = a - upperA;
  const lowerB = b - upperB;
  return upperA * upperB - a * b + upperA * lowerB + lowerA * upperB + lowerA * lowerB;
}

/**
 * Divides an integer by ten to the power of `places`. `digits` is the integer with rounding errors, which its exact lowest
 * 32 bits correct. Returns NaN if there are too many digits or places, or if the result is almost halfway between doubles.
 */
export function decimalToDouble(digits: number, lowBits: number, places: number): number {
  if (digits > MAX_SIGNIFICAND || places < 0 || places >= POWERS.length) return Number.NaN;
  const divisor = POWERS[places] as number;
  const quotient = digits / divisor;
  if (digits <= Number.MAX_SAFE_INTEGER) return quotient;
  const lost = (lowBits - (digits | 0)) | 0;
  const correction = (digits - quotient * divisor + lost - productError(quotient, divisor)) / divisor;
  const nearest = quotient + correction * (1 + MARGIN);
  return nearest === quotient + correction * (1 - MARGIN) ? nearest : Number.NaN;
}
