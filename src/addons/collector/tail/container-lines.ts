/**
 * The log formats of container runtimes, and the joining of their partial lines. A runtime writes a long line in parts,
 * usually of 16 KiB, and the parts of standard output and standard error can alternate.
 */
import { jsonFields } from '../../../base/try-json.ts';

/** One line of a log file: a line of the container's output, or a part of it. */
export interface ContainerEntry {
  /** Empty for a line in neither format. */
  readonly stream: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: Buffer;
  readonly isPartial: boolean;
}

/** A line of the container's output. */
export interface ContainerLine<Place> {
  readonly stream: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Where the first part is. */
  readonly place: Place;
  readonly parts: Buffer[];
  bytes: number;
  /** The runtime's time of the last part. */
  lastTime: string;
  /** Whether an earlier record has the start of the line. */
  readonly isRest: boolean;
}

/** How long a partial line waits for its next part. A container that ends within a line never writes that part. */
export const PARTIAL_LINE_TIMEOUT_MS = 10_000;

const CR = 13;
const OPENING_BRACE = 0x7b;
/** `TIME STREAM TAGS TEXT`. The first tag is P for a partial line, and F for a full line or the last part. */
const CRI_PREFIX = /^(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)) (stdout|stderr) ([PF])(?::[^ ]*)?(?: |$)/;
const MAX_CRI_PREFIX_BYTES = 128;

function parseCri(line: Buffer): ContainerEntry | undefined {
  const match = CRI_PREFIX.exec(line.toString('latin1', 0, MAX_CRI_PREFIX_BYTES));
  if (match === null) return undefined;
  const [prefix, time = '', stream = '', tag] = match;
  return { stream, headers: { stream, time }, text: line.subarray(prefix.length), isPartial: tag === 'P' };
}

/** Docker's `json-file` driver ends the text of a last part with a line feed. `attrs` has the labels that it adds. */
function parseDocker(line: Buffer): ContainerEntry | undefined {
  const { log = '', stream, time, attrs } = jsonFields(line.toString());
  if (typeof log !== 'string' || (stream !== 'stdout' && stream !== 'stderr') || typeof time !== 'string')
    return undefined;
  const labels = Object.entries(attrs ?? {}).filter(([, value]) => typeof value === 'string');
  const isPartial = !log.endsWith('\n');
  const text = Buffer.from(isPartial ? log : log.slice(0, -1));
  return { stream, headers: { ...Object.fromEntries(labels), stream, time }, text, isPartial };
}

/** `line` has no line feed. The entry's text may be a view of it. */
export function parseEntry(line: Buffer): ContainerEntry {
  const entry = line[0] === OPENING_BRACE ? parseDocker(line) : parseCri(line);
  return entry ?? { stream: '', headers: {}, text: line, isPartial: false };
}

export function textOf({ parts }: ContainerLine<unknown>): Buffer {
  const text = parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
  return text.at(-1) === CR ? text.subarray(0, -1) : text;
}

export class LineJoiner<Place> {
  /** The lines that have not been taken, in the order of their first parts. */
  lines: ContainerLine<Place>[] = [];
  /** The line of each stream that waits for a further part. */
  readonly open = new Map<string, ContainerLine<Place>>();
  /** The streams whose next part continues a line that has been taken. */
  readonly cutStreams = new Set<string>();
  /** The parts that are still views of the caller's buffer. */
  #views: { readonly parts: Buffer[]; readonly index: number }[] = [];

  /** Stops waiting for the partial lines that are overdue at the time of an entry of the other stream. */
  expire({ stream, headers }: ContainerEntry): void {
    for (const line of this.open.values()) {
      const waitedMs = line.stream === stream ? 0 : Date.parse(headers['time'] ?? '') - Date.parse(line.lastTime);
      if (waitedMs >= PARTIAL_LINE_TIMEOUT_MS) this.open.delete(line.stream);
    }
  }

  add({ stream, headers, text, isPartial }: ContainerEntry, place: Place): void {
    let line = this.open.get(stream);
    if (line === undefined) {
      line = { stream, headers, place, parts: [], bytes: 0, lastTime: '', isRest: this.cutStreams.delete(stream) };
      this.lines.push(line);
    }
    this.#views.push({ parts: line.parts, index: line.parts.push(text) - 1 });
    line.bytes += text.length;
    line.lastTime = headers['time'] ?? '';
    if (isPartial) this.open.set(stream, line);
    else this.open.delete(stream);
  }

  /** Copies the parts, so that the caller can reuse its buffer. */
  keep(): void {
    for (const { parts, index } of this.#views) parts[index] = Buffer.from(parts[index] as Buffer);
    this.#views = [];
  }

  /** Removes all lines. The later parts of an open line above `maxLineBytes` become the rest of that line. */
  take(maxLineBytes: number): ContainerLine<Place>[] {
    const { lines } = this;
    for (const line of this.open.values())
      if (line.isRest || line.bytes > maxLineBytes) this.cutStreams.add(line.stream);
    this.lines = [];
    this.open.clear();
    this.#views = [];
    return lines;
  }
}
