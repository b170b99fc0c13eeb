/** Parses numbers as Java does. The result is undefined where Java throws a NumberFormatException. */

/** `Integer.parseInt`, or its equivalent for a type of another size. */
export function javaInteger(text: string, bits = 32): bigint | undefined {
  if (!/^[+-]?0*\d{1,19}$/.test(text)) return undefined;
  const value = BigInt(text);
  return BigInt.asIntN(bits, value) === value ? value : undefined;
}

/** `Double.parseDouble`, without its hexadecimal form. The caller trims the text. */
export function javaDouble(text: string): number | undefined {
  const isValid = /^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?[fFdD]?)$/.test(text);
  return isValid ? Number.parseFloat(text) : undefined;
}
