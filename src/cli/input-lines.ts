/** Reads the lines of a pipe or a file, for shells that take their commands from standard input. */
import { StringDecoder } from 'node:string_decoder';
import { usageError } from './command-error.ts';
import type { Input } from './input.ts';

const CHUNK_BYTES = 64 * 1024;
/** The longest command line of a shell. */
export const MAX_SHELL_LINE_BYTES = 4 << 20;

export async function* inputLines(input: Input): AsyncGenerator<string> {
  const chunk = Buffer.alloc(CHUNK_BYTES);
  // A multi-byte character can span two chunks.
  const decoder = new StringDecoder('utf8');
  let rest = '';
  let restBytes = 0;
  let number = 1;
  for (let size = await input.read(chunk, 0); size > 0; size = await input.read(chunk, 0)) {
    const bytes = chunk.subarray(0, size);
    const firstEnd = bytes.indexOf('\n');
    if (restBytes + (firstEnd < 0 ? size : firstEnd) > MAX_SHELL_LINE_BYTES) {
      const message = `line ${number} of standard input is longer than the limit of ${MAX_SHELL_LINE_BYTES >> 20} MiB`;
      throw usageError(message, 'write one command per line');
    }
    restBytes = firstEnd < 0 ? restBytes + size : size - 1 - bytes.lastIndexOf('\n');
    const lines = decoder.write(bytes).split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() as string;
    number += lines.length;
    yield* lines;
  }
  rest += decoder.end();
  if (rest !== '') yield rest;
}
