/** The safety of the file for jps in a shared directory. test/cli/nodes/jps-entry.long.test.ts reads it with a JDK. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { writePerfData } from '../../../src/runtime/node/perf-data.ts';

describe.runIf(process.platform === 'linux')('writePerfData', () => {
  let root: string;
  let directory: string;
  const write = () => writePerfData({ command: ['kafka.Kafka', '配置.properties'], vmArguments: [] }, root);

  beforeEach(() => {
    root = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-perf-data-'));
    directory = path.join(root, `hsperfdata_${os.userInfo().username}`);
  });
  afterEach(() => fs.rmSync(root, { recursive: true }));

  it('replaces a link under its pid with a private file, and leaves the target unchanged', () => {
    const [target, file] = [path.join(root, 'target'), path.join(directory, String(process.pid))];
    fs.writeFileSync(target, 'kept');
    fs.mkdirSync(directory, 0o755);
    fs.symlinkSync(target, file);
    write();
    expect(fs.readFileSync(target, 'utf8')).toBe('kept');
    expect(fs.lstatSync(file).mode).toBe(fs.constants.S_IFREG | 0o600);
    expect(fs.readFileSync(file, 'utf8')).toContain('sun.rt.javaCommand\0kafka.Kafka 配置.properties\0');
  });

  function expectRejection(): void {
    expect(write).toThrow('is not a private directory');
    expect(fs.readdirSync(directory)).toEqual([]);
  }

  it('rejects a link in place of the directory', () => {
    fs.symlinkSync(fs.mkdtempSync(path.join(root, 'other')), directory);
    expectRejection();
  });

  it('rejects a directory that others can write to', () => {
    fs.mkdirSync(directory);
    fs.chmodSync(directory, 0o777);
    expectRejection();
  });

  // Only root can give a directory away.
  it.runIf(process.getuid?.() === 0)("rejects another user's directory", () => {
    fs.mkdirSync(directory, 0o755);
    fs.chownSync(directory, 1, 1);
    expectRejection();
  });
});
