/**
 * The position file of Flume's TAILDIR source: `[{"inode":2496,"pos":12,"file":"/var/log/app.log"}]`. Flume cannot
 * read an entry that has a further field.
 */
import { tryJson } from '../../../base/try-json.ts';

export interface FlumePosition {
  /** In decimal, because an inode may exceed the exact range of a number. */
  readonly inode: string;
  readonly pos: number;
  readonly file: string;
}

export function formatPositions(positions: readonly FlumePosition[]): string {
  const entries = positions.map(
    ({ inode, pos, file }) => `{"inode":${inode},"pos":${pos},"file":${JSON.stringify(file)}}`,
  );
  return `[${entries.join(',')}]`;
}

function parseJson(text: string): unknown {
  return tryJson(text, (key, value, context?: { source?: string }) =>
    key === 'inode' && typeof value === 'number' ? context?.source : value,
  );
}

function isPosition(value: unknown): value is FlumePosition {
  const { inode, pos, file } = Object(value) as Partial<FlumePosition>;
  const isInode = typeof inode === 'string' && /^-?\d+$/.test(inode);
  return isInode && Number.isSafeInteger(pos) && (pos as number) >= 0 && typeof file === 'string';
}

/** Flume does not write the file atomically. From an incomplete file, the complete entries are returned. */
export function parsePositions(text: string): { readonly positions: FlumePosition[]; readonly isComplete: boolean } {
  const whole = parseJson(text);
  if (Array.isArray(whole) && whole.every(isPosition)) return { positions: whole, isComplete: true };
  const entries = text.match(/\{(?:[^"{}]|"(?:[^"\\]|\\.)*")*\}/g) ?? [];
  return { positions: entries.map(parseJson).filter(isPosition), isComplete: false };
}
