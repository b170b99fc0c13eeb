/**
 * Reads gzip (RFC 1952) as Java's GZIPInputStream does: after a complete member, anything that is not a valid member
 * header ends the stream. Kafka therefore accepts batches with trailing bytes, and its logs may contain them.
 */
import { zlibModule } from '../../runtime/modules/builtin-modules.ts';
import type { ScratchBuffer } from './scratch-buffer.ts';
import { BoundedOutput, decompressIntoScratch, decompressOnce } from './zlib-call.ts';

const FIXED_HEADER_BYTES = 10;
const TRAILER_BYTES = 8;
const DEFLATE = 8;
const FLAG = { headerCrc: 2, extra: 4, name: 8, comment: 16 } as const;

export function decompressGzip(bytes: Uint8Array, maxBytes: number, scratch?: ScratchBuffer): Buffer {
  const input = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  // A member ends with its decompressed size.
  const expectedBytes = input.length < 4 ? 0 : input.readUIntLE(input.length - 4, 3) + 1;
  const inScratch = scratch && decompressIntoScratch('gzip', input, expectedBytes, maxBytes, scratch);
  if (inScratch) return inScratch;
  const output = new BoundedOutput(maxBytes);
  try {
    decompressOnce('gunzipSync', input, expectedBytes, output);
  } catch (error) {
    // Node treats trailing bytes as a corrupt member, so this failure does not yet prove that the data is corrupt.
    if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE' || headerEnd(input, 0) < 0) throw error;
    decompressMembers(input, output);
  }
  return output.bytes();
}

function decompressMembers(input: Buffer, output: BoundedOutput): void {
  for (let at = headerEnd(input, 0); at >= 0; at = headerEnd(input, at + TRAILER_BYTES)) {
    at += decompressOnce('inflateRawSync', input.subarray(at), 0, output);
    if (at + TRAILER_BYTES > input.length) throw new Error('unexpected end of file');
    if (input.readUInt32LE(at) !== zlibModule().crc32(output.last)) throw new Error('incorrect data check');
    if (input.readUInt32LE(at + 4) !== output.last.length) throw new Error('incorrect length check');
  }
}

/** Returns the position after the member header at `start`, or -1 if there is no complete, valid header. */
function headerEnd(input: Buffer, start: number): number {
  let at = start + FIXED_HEADER_BYTES;
  if (at > input.length || input.readUInt16BE(start) !== 0x1f8b || input[start + 2] !== DEFLATE) return -1;
  const flags = input[start + 3] as number;
  if (flags & FLAG.extra) {
    if (at + 2 > input.length) return -1;
    at += 2 + input.readUInt16LE(at);
  }
  for (const zeroTerminated of [FLAG.name, FLAG.comment]) {
    if (flags & zeroTerminated) at = input.indexOf(0, at) + 1;
    if (at === 0) return -1;
  }
  if (flags & FLAG.headerCrc) {
    if (at + 2 > input.length) return -1;
    if (input.readUInt16LE(at) !== (zlibModule().crc32(input.subarray(start, at)) & 0xffff)) return -1;
    at += 2;
  }
  return at > input.length ? -1 : at;
}
