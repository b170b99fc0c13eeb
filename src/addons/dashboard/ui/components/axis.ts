/** Chooses the ticks of a chart's value axis: round numbers, all in one unit. */

const MAX_STEPS = 4;

export interface Axis {
  /** The index of the unit. */
  readonly unit: number;
  /** From 0 to the top of the axis, in the unit of the data. */
  readonly ticks: number[];
}

/** `unitSizes` are ascending. The top of the axis is at least `max`, which must be positive. */
export function planAxis(max: number, unitSizes: readonly number[]): Axis {
  const unit = Math.max(
    0,
    unitSizes.findLastIndex((size) => max >= 2 * size),
  );
  const size = unitSizes[unit] as number;
  const smallest = Math.max(1, max / size / MAX_STEPS);
  const magnitude = 10 ** Math.floor(Math.log10(smallest));
  const step = ([1, 2, 5].find((factor) => factor * magnitude >= smallest) ?? 10) * magnitude * size;
  return { unit, ticks: Array.from({ length: Math.ceil(max / step) + 1 }, (_, index) => index * step) };
}
