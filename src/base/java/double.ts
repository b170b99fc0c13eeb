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
  let digits = 2;
  while (digits < MAX_FLOAT_DIGITS && Math.fround(Number(value.toPrecision(digits))) !== value) digits++;
  // `toPrecision` rounds a tie away from zero, and Java rounds it to the even digit.
  const longer = value.toExponential(digits);
  const even = Number(longer.replace('5e', 'e'));
  const isTie = /[02468]5e/.test(longer) && Number(longer) === value && Math.fround(even) === value;
  return javaDoubleText(isTie ? even : Number(value.toPrecision(digits)));
}
