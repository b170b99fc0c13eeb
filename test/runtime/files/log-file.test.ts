import { closeSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LogFile } from '../../../src/runtime/files/log-file.ts';

const HOUR_MS = 3_600_000;
let root: string;
let nowMs: number;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'kts-log-file-'));
  // The file's modification time comes from the real clock.
  nowMs = Date.now();
});

afterEach(() => rmSync(root, { recursive: true, force: true }));

const open = () => new LogFile(join(root, 'logs', 'server.log'), () => nowMs);
const textOf = (name: string) => readFileSync(join(root, 'logs', name), 'utf8');

describe('the log file of a node', () => {
  it('is created with its directory, and shared by all writers', () => {
    const [one, other] = [open(), open()];
    one.write('a\n');
    one.flush();
    other.write('b\n');
    other.flush();
    one.write('c\n');
    one.flush();
    one.close();
    other.close();
    expect(textOf('server.log')).toBe('a\nb\nc\n');
  });

  it('drops lines after close, even if its descriptor has been reused', () => {
    const log = open();
    log.close();
    const other = join(root, 'data');
    const descriptor = openSync(other, 'w');
    log.write('late\n');
    log.flush();
    closeSync(descriptor);
    expect(readFileSync(other, 'utf8')).toBe('');
  });

  it('is rotated once every hour', () => {
    const [one, other] = [open(), open()];
    one.write('before\n');
    one.flush();
    utimesSync(join(root, 'logs', 'server.log'), nowMs / 1000, nowMs / 1000);
    const third = open();
    nowMs += HOUR_MS;
    one.write('behind\n');
    one.flush();
    third.write('behind too\n');
    third.flush();
    other.write('and this\n');
    other.flush();
    for (const file of [one, other, third]) file.close();
    const rotated = readdirSync(join(root, 'logs')).filter((name) => name !== 'server.log');
    expect(rotated).toEqual([expect.stringMatching(/^server\.log\.\d{4}-\d\d-\d\d-\d\d$/)]);
    expect(textOf(rotated[0] as string)).toBe('before\n');
    expect(textOf('server.log')).toBe('behind\nbehind too\nand this\n');
  });
});
