/** The rows of the result table: each measurement's target, whether it was met, and its formatting. */
import type { EngineName } from './broker.ts';

/** A target for the ratio to Kafka's value, and bounds for the value itself. All are optional. */
export interface Limit {
  readonly ratio?: number;
  /** The upper bound. */
  readonly value?: number;
  readonly atLeast?: number;
}

export interface Row {
  readonly key: string;
  readonly title: string;
  readonly better: 'less' | 'more';
  /** `times` is a minimum factor by which kts is better. `share` is a maximum fraction of Kafka's value. */
  readonly ratio: 'times' | 'share';
  readonly digits?: number;
  readonly must?: Limit;
  readonly aim?: Limit;
}

/** The common fields of a row that measures time or CPU time. */
export const COST = { better: 'less', ratio: 'share', digits: 2 } as const;

/** Like `COST`, for a row in which Kafka must need at least `factor` times as much as kts. */
export function leadOf(factor: number): Omit<Row, 'key' | 'title'> {
  return { ...COST, must: { ratio: Number((1 / factor).toFixed(3)) } };
}

/** All runs of one row, in the order in which they were made. */
export type Runs = Partial<Record<EngineName, readonly number[]>>;

export interface Outcome {
  readonly row: Row;
  readonly runs: Runs;
  readonly kts: number | null;
  /** The value of Kafka or the other rival. */
  readonly rival: number | null;
  readonly ratio: number | null;
  readonly verdict: 'aim' | 'met' | 'MISSED' | '';
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length >> 1;
  const upper = sorted[middle] as number;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] as number) + upper) / 2;
}

/** Returns the value that `share` of the values do not exceed. */
export function percentile(values: readonly number[], share: number): number {
  if (values.length === 0) throw new Error('no request was timed');
  return Float64Array.from(values).sort()[Math.floor((values.length - 1) * share)] as number;
}

function reached(row: Row, limit: Limit, value: number, ratio: number | null): boolean | null {
  const hasBound = limit.value !== undefined || limit.atLeast !== undefined;
  const inside = hasBound ? value <= (limit.value ?? Infinity) && value >= (limit.atLeast ?? 0) : null;
  if (limit.ratio === undefined) return inside;
  if (ratio === null) return inside === false ? false : null;
  return (row.ratio === 'times' ? ratio >= limit.ratio : ratio <= limit.ratio) && inside !== false;
}

export function judge(row: Row, runs: Runs): Outcome {
  const kts = runs.kts?.length ? median(runs.kts) : null;
  const rivals = runs.kafka ?? runs.former;
  const rival = rivals?.length ? median(rivals) : null;
  let ratio: number | null = null;
  if (kts !== null && rival !== null) {
    ratio = row.ratio === 'times' && row.better === 'less' ? rival / kts : kts / rival;
  }
  let verdict: Outcome['verdict'] = '';
  // Targets refer to Kafka and do not apply to a comparison with another build.
  if (kts !== null && row.must !== undefined && runs.former === undefined) {
    const must = reached(row, row.must, kts, ratio);
    const aim = row.aim === undefined ? null : reached(row, row.aim, kts, ratio);
    if (must !== null) verdict = !must ? 'MISSED' : aim === true ? 'aim' : 'met';
  }
  return { row, runs, kts, rival, ratio, verdict };
}

function figure(value: number | null, digits: number): string {
  if (value === null) return '-';
  return value.toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits });
}

function limitText(row: Row, limit: Limit | undefined): string {
  if (limit === undefined) return '';
  const parts: string[] = [];
  if (limit.ratio !== undefined) parts.push(row.ratio === 'times' ? `${limit.ratio}x` : `<= ${limit.ratio}`);
  if (limit.value !== undefined) parts.push(`<= ${limit.value.toLocaleString('en')}`);
  if (limit.atLeast !== undefined) parts.push(`>= ${limit.atLeast.toLocaleString('en')}`);
  return parts.join(', ');
}

const WIDTHS = [58, 11, 11, 8, 11, 11] as const;

function line(cells: readonly string[]): string {
  const padded = cells.map((cell, i) => {
    const width = WIDTHS[i];
    if (width === undefined) return cell === '' ? '' : `  ${cell}`;
    return i === 0 ? cell.padEnd(width) : cell.padStart(width);
  });
  return padded.join('').trimEnd();
}

export function headLine(rival = 'Kafka'): string {
  return line(['', 'kts', rival, 'ratio', 'required', 'aim', 'outcome']);
}

export function outcomeLine({ row, kts, rival, ratio, verdict }: Outcome): string {
  const digits = row.digits ?? 0;
  const ratioText = ratio === null ? '-' : row.ratio === 'times' ? `${ratio.toFixed(2)}x` : ratio.toFixed(2);
  const words = { aim: 'met, and the aim', met: 'met', MISSED: 'MISSED', '': '' };
  return line([
    row.title,
    figure(kts, digits),
    figure(rival, digits),
    ratioText,
    limitText(row, row.must),
    limitText(row, row.aim),
    words[verdict],
  ]);
}
