/**
 * Input saved on Windows: a byte-order mark is not part of the first record, and UTF-16 is detected before it is sent.
 */
import { beforeEach, describe, expect, it } from 'vitest';
import { bytesBeforeText } from '../../../src/commands/console-producer/input-encoding.ts';
import { commandContext, MemoryOutput } from '../../support/run-tool.ts';

let output: MemoryOutput;
beforeEach(() => {
  output = new MemoryOutput({});
});

const skipped = (mode: 'default' | 'strict', text: string, encoding: BufferEncoding = 'utf8') =>
  bytesBeforeText(commandContext({ mode, output }), Buffer.from(text, encoding));

describe('a byte-order mark', () => {
  it('is skipped', () => {
    expect([skipped('default', '\uFEFFone\n'), skipped('default', 'one\n')]).toEqual([3, 0]);
    expect(output.errors).toBe('');
  });

  it("is sent with a warning in strict mode, as Kafka's tool sends it", () => {
    expect(skipped('strict', '\uFEFFone\n')).toBe(0);
    expect(output.errors).toMatch(/^WARN the input begins with a byte-order mark/);
  });
});

describe('UTF-16', () => {
  it.each(['one\n', 'ж\n'])('is rejected with a conversion command: %j', (text) => {
    expect(() => skipped('default', `\uFEFF${text}`, 'utf16le')).toThrow(
      expect.objectContaining({
        message: 'the input is UTF-16LE, but records are sent without conversion',
        hint: expect.stringContaining('iconv -f UTF-16 -t UTF-8'),
      }),
    );
  });

  it('causes only a warning if it has no mark, or in strict mode', () => {
    expect([skipped('default', 'one\n', 'utf16le'), skipped('strict', '\uFEFFone\n', 'utf16le')]).toEqual([0, 0]);
    expect(output.errors.split('\n')).toEqual([
      expect.stringMatching(/^kts: the input looks like UTF-16LE/),
      expect.stringMatching(/^WARN the input is UTF-16LE/),
      '',
    ]);
  });

  it('is not confused with binary records that start with the same bytes', () => {
    expect(skipped('default', '\xff\xfe\x00\xc3\x28\n\x80\n', 'latin1')).toBe(0);
    expect(output.errors).toBe('');
  });
});
