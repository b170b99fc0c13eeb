/** Java's Double.toString, which Kafka's tools print. */
export function javaDoubleText(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  const size = Math.abs(value);
  if (size === 0) return Object.is(value, -0) ? '-0.0' : '0.0';
  if (size >= 1e-3 && size < 1e7) return Number.isInteger(value) ? `${value}.0` : String(value);
  const [digits, exponent] = value.toExponential().split('e') as [string, string];
  return `${digits.includes('.') ? digits : `${digits}.0`}E${exponent.replace('+', '')}`;
}

const MAX_FLOAT_DIGITS = 9;

/** Java's Float.toString: prints the fewest digits that distinguish the value from other floats. */
export function javaFloatText(value: number): string {
  if (value === 0) return javaDoubleText(value);
  for (let digits = 2; digits < MAX_FLOAT_DIGITS; digits++) {
    const short = roundedHalfEven(value, digits);
    if (Math.fround(short) === value) return javaDoubleText(short);
  }
  return javaDoubleText(roundedHalfEven(value, MAX_FLOAT_DIGITS));
}

/** `toPrecision` rounds a tie away from zero, and Java rounds it to the even digit. */
function roundedHalfEven(value: number, digits: number): number {
  const longer = value.toExponential(digits);
  const isTieAfterEvenDigit = /[02468]5e/.test(longer) && Number(longer) === value;
  return Number(isTieAfterEvenDigit ? longer.replace('5e', 'e') : value.toPrecision(digits));
}
