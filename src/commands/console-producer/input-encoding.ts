/**
 * Detects how the input of console-producer was saved. Records are bytes and are sent unchanged, but a byte-order mark
 * is not part of the first record, and UTF-16 is refused before it reaches the topic. Kafka's tool sends both. So does
 * strict mode, with a warning.
 */
import { EXIT } from '../../base/kts-error.ts';
import { looksLikeUtf16, textMark } from '../../base/text-encoding.ts';
import type { CommandContext } from '../../console/command.ts';
import { CommandError } from '../../console/command-error.ts';

/** Binary records may begin with the same two bytes, but do not consist of lines of UTF-16. */
function hasLinesOf(encoding: string, bytes: Buffer): boolean {
  const newline = encoding === 'UTF-16LE' ? 0x0a00 : 0x000a;
  for (let at = 2; at + 1 < bytes.length; at += 2) if (bytes.readUInt16BE(at) === newline) return true;
  return looksLikeUtf16(bytes.subarray(2)) === encoding;
}

const CONVERT = 'convert it first: iconv -f UTF-16 -t UTF-8';

/** How many of the first bytes are not part of the text. */
export function bytesBeforeText({ mode, output }: CommandContext, bytes: Buffer): number {
  const isStrict = mode === 'strict';
  const say = (line: string) => output.err(`${isStrict ? 'WARN' : 'kts:'} ${line}\n`);
  const mark = textMark(bytes);
  if (mark === undefined) {
    const encoding = looksLikeUtf16(bytes);
    if (encoding !== undefined) say(`the input looks like ${encoding} and is sent unchanged; ${CONVERT}`);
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
    say(`the input is ${mark.encoding} and is sent unchanged; ${CONVERT}`);
    return 0;
  }
  if (isStrict) say('the input begins with a byte-order mark, which becomes part of the first record');
  return isStrict ? 0 : mark.size;
}
