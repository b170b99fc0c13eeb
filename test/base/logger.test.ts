/** The node's log. */
import { expect, it } from 'vitest';
import { createLogger } from '../../src/base/logger.ts';

it('writes one line per message, whatever characters the message contains', () => {
  const lines: string[] = [];
  const logger = createLogger({ name: 'test', nowMs: () => 0, write: (line) => lines.push(line) });
  logger.named('group').info('group g\n[2026-01-01] ERROR forged\r\x1b[2J\u0085\u2028\tü');
  expect(lines.map((line) => line.replace(/^\[.*?\] /, ''))).toEqual([
    'INFO group g\\n[2026-01-01] ERROR forged\\r\\x1b[2J\\x85\\u2028\tü (group)\n',
  ]);
});
