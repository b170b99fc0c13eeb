/** Reads signals from a file and from a topic. A channel that fails has a warning, and never stops the stream. */
import { crc32 } from 'node:zlib';
import { causeText } from '../../../../base/logger.ts';
import { sizeText } from '../../../../base/size-text.ts';
import { jsonFields, tryJson } from '../../../../base/try-json.ts';
import { pause } from '../../../../runtime/scheduling/deadline.ts';
import type { Session } from '../session.ts';
import type { RawSignal } from './signals.ts';

type Positions = Readonly<Record<string, string>>;
/** Resolves once the signals have taken effect, and the channels' positions include the new ones. */
type Deliver = (signals: readonly RawSignal[], positions: Positions) => Promise<void>;

const MAX_FILE_BYTES = 1 << 20;

/** The file is never changed. Its position is the length and the checksum of the part that has been read. */
async function readFile({ context }: Session, path: string, positions: Positions, deliver: Deliver): Promise<void> {
  const { files } = context.runtime;
  const stat = files.statSync(path);
  if (stat === null) return;
  if (stat.isDirectory || stat.isSpecial) throw new Error('it is not a regular file');
  if (stat.size > MAX_FILE_BYTES) throw new Error(`it exceeds ${sizeText(MAX_FILE_BYTES)}; empty it`);
  const text = files.readFileSync(path, stat.size).toString();
  const positionAt = (length: number): string => `${length}:${crc32(text.slice(0, length))}`;
  const stored = positions['file'] ?? positionAt(0);
  const length = Number.parseInt(stored, 10);
  const lines = text.slice(positionAt(length) === stored ? length : 0).split('\n');
  const unfinished = tryJson(lines.at(-1) ?? '') === undefined ? (lines.pop() ?? '') : '';
  const file = positionAt(text.length - unfinished.length);
  if (file !== stored) await deliver(lines.filter((line) => line.trim() !== '').map(jsonFields), { file });
}

async function follow({ context, settings }: Session, channel: string, read: () => Promise<void>): Promise<void> {
  const { runtime, signal } = context;
  while (!signal.aborted) {
    try {
      await read();
      context.setWarning?.(channel, null);
    } catch (error) {
      if (!signal.aborted) context.setWarning?.(channel, `cannot read the ${channel}: ${causeText(error)}`);
    }
    await pause(runtime, settings.signals.pollIntervalMs, { signal });
  }
}

export function followChannels(session: Session, positions: Positions, deliver: Deliver): void {
  const { file } = session.settings.signals;
  if (file !== null) void follow(session, `signal file '${file}'`, () => readFile(session, file, positions, deliver));
}
