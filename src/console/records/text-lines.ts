/**
 * The lines of a text as people save it: compressed with gzip or zstd, with a byte-order mark, in UTF-16, with the line
 * ends of Windows, without one at its end. The beginning of the data tells, not its name.
 */
import { isUtf8 } from 'node:buffer';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { looksLikeUtf16, textMark } from '../../base/text-encoding.ts';
import { splitZstdFrames, startsWithZstdFrame } from '../../protocol/compression/zstd.ts';

export type Chunks = AsyncIterable<Buffer>;

export interface TextLine {
  /** From 1 on. */
  readonly number: number;
  /** Undefined when the line is not UTF-8. */
  readonly text: string | undefined;
}

const NEWLINE = 10;
const MAGIC_BYTES = 4;

/** The same chunks, after a look at the first bytes. */
async function begun(chunks: Chunks): Promise<{ readonly head: Buffer; readonly all: Chunks }> {
  const iterator = chunks[Symbol.asyncIterator]();
  let head: Buffer = Buffer.alloc(0);
  while (head.length < MAGIC_BYTES) {
    const next = await iterator.next();
    if (next.done) break;
    head = Buffer.concat([head, next.value]);
  }
  async function* all(): Chunks {
    if (head.length > 0) yield head;
    for (let next = await iterator.next(); !next.done; next = await iterator.next()) yield next.value;
  }
  return { head, all: all() };
}

async function* inflated(chunks: Chunks, inflate: ReturnType<typeof createGunzip>): Chunks {
  let failure: unknown;
  const feeding = (async () => {
    try {
      for await (const chunk of chunks) {
        if (inflate.destroyed) return;
        if (!inflate.write(chunk))
          await new Promise((resolve) => inflate.once('drain', resolve).once('close', resolve));
      }
      inflate.end();
    } catch (error) {
      failure = error;
      inflate.destroy();
    }
  })();
  try {
    for await (const chunk of inflate) yield chunk as Buffer;
  } catch (error) {
    throw failure ?? error;
  }
  await feeding;
}

async function* decompressed(chunks: Chunks): Chunks {
  const { head, all } = await begun(chunks);
  if (head[0] === 0x1f && head[1] === 0x8b) yield* inflated(all, createGunzip());
  else if (startsWithZstdFrame(head)) {
    for await (const frame of splitZstdFrames(all)) yield* inflated(frame, createZstdDecompress());
  } else yield* all;
}

/** As UTF-8, without a mark. Bytes that claim to be UTF-8 are left as they are. */
async function* asUtf8(chunks: Chunks): Chunks {
  const { head, all } = await begun(chunks);
  const mark = textMark(head);
  const encoding = mark?.encoding ?? looksLikeUtf16(head) ?? 'UTF-8';
  if (encoding === 'UTF-8') {
    let skipped = mark?.size ?? 0;
    for await (const chunk of all) {
      yield chunk.subarray(skipped);
      skipped = 0;
    }
    return;
  }
  // The decoder takes the mark away.
  const decoder = new TextDecoder(encoding);
  for await (const chunk of all) yield Buffer.from(decoder.decode(chunk, { stream: true }));
  yield Buffer.from(decoder.decode());
}

function lineOf(bytes: Buffer, number: number): TextLine {
  return { number, text: isUtf8(bytes) ? bytes.toString() : undefined };
}

/** The lines of each chunk together, without the empty ones. */
export async function* textLines(chunks: Chunks): AsyncGenerator<readonly TextLine[]> {
  let rest: Buffer[] = [];
  let number = 1;
  for await (const chunk of asUtf8(decompressed(chunks))) {
    const lines: TextLine[] = [];
    let start = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
      const part = chunk.subarray(start, end);
      const line = lineOf(rest.length === 0 ? part : Buffer.concat([...rest, part]), number++);
      rest = [];
      start = end + 1;
      if (line.text?.trim() !== '') lines.push(line);
    }
    // The memory of the chunk may be used again.
    if (start < chunk.length) rest.push(Buffer.from(chunk.subarray(start)));
    if (lines.length > 0) yield lines;
  }
  const last = Buffer.concat(rest);
  // A text without any line feed may have the line ends of old Macs.
  const parts = number === 1 ? last.toString('latin1').split('\r') : [last.toString('latin1')];
  const lines = parts.map((part, i) => lineOf(Buffer.from(part, 'latin1'), number + i));
  yield lines.filter(({ text }) => text?.trim() !== '');
}
