/** Compares measured counts with the recorded ones. */

/** Values by name, such as `function calls`. */
export type Counts = Readonly<Record<string, number>>;
/** Counts by scenario, such as `produce`. */
export type Costs = Readonly<Record<string, Counts>>;

export const TOLERANCE_PERCENT = 3;

export interface Comparison {
  /** The scenario and the name of the count. */
  readonly title: string;
  readonly recorded: number | undefined;
  readonly measured: number;
  readonly verdict: 'unchanged' | 'risen' | 'fallen' | 'not recorded';
}

function verdictOf(recorded: number | undefined, measured: number): Comparison['verdict'] {
  if (recorded === undefined) return 'not recorded';
  if (Math.abs(measured - recorded) * 100 <= recorded * TOLERANCE_PERCENT) return 'unchanged';
  return measured > recorded ? 'risen' : 'fallen';
}

export function compareCosts(recordedCosts: Costs, measuredCosts: Costs): Comparison[] {
  return Object.entries(measuredCosts).flatMap(([scenario, counts]) =>
    Object.entries(counts).map(([name, measured]) => {
      const recorded = recordedCosts[scenario]?.[name];
      return { title: `${scenario}: ${name}`, recorded, measured, verdict: verdictOf(recorded, measured) };
    }),
  );
}

export function isFailure({ verdict }: Comparison): boolean {
  return verdict === 'risen' || verdict === 'not recorded';
}

/** Merges two runs count by count, with `Math.min` or `Math.max`. */
export function mergeCosts(first: Costs, second: Costs, choose: (a: number, b: number) => number): Costs {
  const merged = Object.entries({ ...first, ...second }).map(([scenario, counts]) => {
    const chosen = Object.entries(counts).map(([name, value]) => [
      name,
      choose(first[scenario]?.[name] ?? value, value),
    ]);
    return [scenario, Object.fromEntries(chosen)];
  });
  return Object.fromEntries(merged);
}

export function comparisonLine({ title, recorded, measured, verdict }: Comparison): string {
  const column = (value: number | undefined): string => (value?.toLocaleString('en') ?? '').padStart(12);
  const percent = recorded ? (measured / recorded - 1) * 100 : 0;
  const change = percent.toLocaleString('en', { maximumFractionDigits: 1, signDisplay: 'exceptZero' });
  const remark = verdict === 'unchanged' ? '' : `  ${verdict}`;
  return `${title.padEnd(40)}${column(recorded)}${column(measured)}${change.padStart(8)}%${remark}`;
}
