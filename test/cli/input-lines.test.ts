import { expect, it } from 'vitest';
import type { Input } from '../../src/cli/input.ts';
import { inputLines, MAX_SHELL_LINE_BYTES } from '../../src/cli/input-lines.ts';

it('decodes a character that spans two chunks', async () => {
  const text = Buffer.from('größe\nnéant');
  const pieces = [text.subarray(0, 3), text.subarray(3, 10), text.subarray(10)];
  const read = async (target: Buffer) => pieces.shift()?.copy(target) ?? 0;
  expect(await Array.fromAsync(inputLines({ read } as unknown as Input))).toEqual(['größe', 'néant']);
});

it('rejects an endless line soon after the limit', async () => {
  let total = 0;
  const read = (target: Buffer) => {
    total += target.fill('x').length;
    return target.length;
  };
  await expect(Array.fromAsync(inputLines({ read } as unknown as Input))).rejects.toThrow(
    'line 1 of standard input is longer',
  );
  expect(total).toBeLessThan(2 * MAX_SHELL_LINE_BYTES);
});
