/**
 * Detects the encoding of console-producer's input. Records are sent as raw bytes, but default mode removes a
 * byte-order mark and rejects UTF-16 before it reaches the topic. Strict mode sends both unchanged, as Kafka's tool
 * does, and prints a warning.
 */
import { EXIT } from '../../base/kts-error.ts';
import { looksLikeUtf16, textMark } from '../../base/text-encoding.ts';
import type { CommandContext } from '../../cli/command.ts';
import { CommandError } from '../../cli/command-error.ts';

/** Binary records may start with the same two bytes as a UTF-16 mark, so look for UTF-16 text as well. */
function hasLinesOf(encoding: string, bytes: Buffer): boolean {
  const newline = encoding === 'UTF-16LE' ? 0x0a00 : 0x000a;
  for (let at = 2; at + 1 < bytes.length; at += 2) if (bytes.readUInt16BE(at) === newline) return true;
  return looksLikeUtf16(bytes.subarray(2)) === encoding;
}

const CONVERT = 'convert it first: iconv -f UTF-16 -t UTF-8';

/** Returns the number of leading bytes that are not part of the text. */
export function bytesBeforeText({ mode, output }: CommandContext, bytes: Buffer): number {
  const isStrict = mode === 'strict';
  const warn = (line: string) => output.err(`${isStrict ? 'WARN' : 'kts:'} ${line}\n`);
  const mark = textMark(bytes);
  if (mark === undefined) {
    const encoding = looksLikeUtf16(bytes);
    if (encoding !== undefined) warn(`the input looks like ${encoding} and is sent unchanged; ${CONVERT}`);
    return 0;
  }
  if (mark.encoding !== 'UTF-8') {
    if (!hasLinesOf(mark.encoding, bytes)) return 0;
    if (!isStrict) {
      throw new CommandError(`the input is ${mark.encoding}, but records are sent without conversion`, {
        stage: 'usage',
        exitCode: EXIT.usage,
        hint: CONVERT,
      });
    }
    warn(`the input is ${mark.encoding} and is sent unchanged; ${CONVERT}`);
    return 0;
  }
  if (isStrict) warn('the input begins with a byte-order mark, which becomes part of the first record');
  return isStrict ? 0 : mark.size;
}
