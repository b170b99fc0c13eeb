import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { isatty } from 'node:tty';
import { expect, it } from 'vitest';
import { isTerminal } from '../../../src/runtime/terminal/is-terminal.ts';

function opened<T>(name: string, use: (descriptor: number) => T): T {
  const descriptor = fs.openSync(name, 'a+');
  try {
    return use(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

it('agrees with Node for devices, files and closed descriptors', () => {
  const file = path.join(fs.mkdtempSync(path.join(tmpdir(), 'kts-terminal-')), 'file');
  for (const name of ['/dev/null', '/dev/ptmx', file]) {
    if (name.startsWith('/dev/') && !fs.existsSync(name)) continue;
    expect(opened(name, isTerminal), name).toBe(opened(name, isatty));
  }
  fs.rmSync(path.dirname(file), { recursive: true });
  expect(isTerminal(99_999)).toBe(false);
});
