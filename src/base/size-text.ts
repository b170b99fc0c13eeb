/** Formats byte counts for display, such as `12.5 MiB`. */

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'] as const;

/** Returns the size in the largest unit that fits. A size below 100 of a larger unit than bytes needs one decimal. */
export function scaledSize(bytes: number): { size: number; unit: string; hasDecimal: boolean } {
  let size = bytes;
  let power = 0;
  for (; size >= 1024 && power < UNITS.length - 1; power++) size /= 1024;
  return { size, unit: UNITS[power] as string, hasDecimal: power > 0 && size < 100 };
}

export function sizeText(bytes: number): string {
  const { size, unit, hasDecimal } = scaledSize(bytes);
  return `${hasDecimal ? size.toFixed(1) : Math.round(size)} ${unit}`;
}
