/**
 * Kafka's text checkpoint format: a line with the version (0), a line with the number of entries, then one entry per
 * line. A missing or empty file has no entries. Unparsable content, or leader epochs that are not ascending, cause an
 * error that names the file.
 */
import type { Files } from '../../runtime/runtime.ts';
import type { EpochEntry } from '../log/leader-epoch-cache.ts';

const VERSION = '0';

export class CorruptCheckpointError extends Error {
  override readonly name = 'CorruptCheckpointError';
}

/** Maps `topic-partition` to an offset. */
export type OffsetCheckpoint = Map<string, number>;

export function encodeOffsetHeader(entries: number): string {
  return `${VERSION}\n${entries}\n`;
}

export function encodeOffsetEntry(log: { readonly topic: string; readonly partition: number }, offset: number): string {
  return `${log.topic} ${log.partition} ${offset}\n`;
}

export function readOffsetCheckpoint(files: Files, path: string): OffsetCheckpoint {
  const offsets: OffsetCheckpoint = new Map();
  for (const line of linesOf(readText(files, path), path)) {
    const [topic, partition, offset, ...more] = line.split(' ');
    if (topic === undefined || more.length > 0) throw malformed(path, line);
    offsets.set(`${topic}-${number(partition, path, line)}`, number(offset, path, line));
  }
  return offsets;
}

/** Reads entries that consist of a name and at least `minNumbers` integers. */
export function readNumberRows(files: Files, path: string, minNumbers: number): { name: string; numbers: number[] }[] {
  return linesOf(readText(files, path), path).map((line) => {
    const [name = '', ...fields] = line.split(' ');
    if (fields.length < minNumbers) throw malformed(path, line);
    return { name, numbers: fields.map((field) => number(field, path, line)) };
  });
}

export function encodeEpochCheckpoint(entries: readonly EpochEntry[]): string {
  return `${VERSION}\n${entries.length}\n${entries.map((e) => `${e.epoch} ${e.startOffset}\n`).join('')}`;
}

export function readEpochCheckpoint(files: Files, path: string): EpochEntry[] {
  return decodeEpochCheckpoint(readText(files, path), path);
}

export function decodeEpochCheckpoint(text: string, path: string): EpochEntry[] {
  let last: EpochEntry = { epoch: -1, startOffset: -1 };
  return linesOf(text, path).map((line) => {
    const [epoch, startOffset, ...more] = line.split(' ');
    if (more.length > 0) throw malformed(path, line);
    const entry = { epoch: number(epoch, path, line), startOffset: number(startOffset, path, line) };
    if (entry.epoch <= last.epoch || entry.startOffset <= last.startOffset) throw malformed(path, line);
    last = entry;
    return entry;
  });
}

function readText(files: Files, path: string): string {
  try {
    return files.readFileSync(path).toString('utf8');
  } catch (error) {
    if ((error as { code?: string }).code === 'ENOENT') return '';
    throw error;
  }
}

function linesOf(text: string, path: string): string[] {
  if (text === '') return [];
  const lines = text.split('\n');
  if (lines.at(-1) === '') lines.pop();
  if (lines[0] !== VERSION)
    throw new CorruptCheckpointError(`Unrecognized version of the checkpoint file ${path}: ${lines[0]}`);
  const count = number(lines[1], path, lines[1] ?? '');
  if (lines.length - 2 !== count) {
    throw new CorruptCheckpointError(
      `Expected ${count} entries in checkpoint file ${path}, but found ${lines.length - 2}`,
    );
  }
  return lines.slice(2);
}

function number(text: string | undefined, path: string, line: string): number {
  if (text === undefined || !/^-?\d+$/.test(text)) throw malformed(path, line);
  const value = Number(text);
  if (!Number.isSafeInteger(value)) throw malformed(path, line);
  return value;
}

function malformed(path: string, line: string): CorruptCheckpointError {
  return new CorruptCheckpointError(`Malformed line in checkpoint file (${path}): '${line}'`);
}
