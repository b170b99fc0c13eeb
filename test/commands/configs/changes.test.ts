import { describe, expect, it } from 'vitest';
import { addedConfigs } from '../../../src/commands/configs/changes.ts';

const read = (text: string) => Object.fromEntries(addedConfigs(text));

describe('--add-config', () => {
  it.each(['a]b', 'a[b', 'ends]', ' blanks', 'a,b', '[x]', 'p=w', 'a],b'])('preserves the password %j', (password) => {
    expect(read(`SCRAM-SHA-256=[iterations=4096,password=${password}]`)).toEqual({
      'SCRAM-SHA-256': `iterations=4096,password=${password}`,
    });
  });

  it('accepts credentials among other configs', () => {
    const others = { consumer_byte_rate: '5', 'cleanup.policy': 'compact,delete' };
    const texts = ['consumer_byte_rate=5', 'SCRAM-SHA-256=[password=a]b]', 'cleanup.policy=[compact,delete]'];
    for (const order of [
      [0, 1, 2],
      [1, 0, 2],
      [0, 2, 1],
    ]) {
      const text = order.map((at) => texts[at]).join(',');
      expect(read(text)).toEqual({ ...others, 'SCRAM-SHA-256': 'password=a]b' });
    }
    expect(read('SCRAM-SHA-256=[password=a],SCRAM-SHA-512=[iterations=4096,password=b]')).toEqual({
      'SCRAM-SHA-256': 'password=a',
      'SCRAM-SHA-512': 'iterations=4096,password=b',
    });
  });
});
