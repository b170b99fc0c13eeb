/** A collector that cannot read or list its logs reports that, and sends the lines once it can. */
import fs from 'node:fs';
import { expect, it, vi } from 'vitest';
import { nodeFollowedFiles } from '../../../../src/runtime/files/followed-files.ts';
import { FailingDisk } from '../../../support/failing-disk.ts';
import { LogDirectory } from './log-directory.ts';

const WAIT = { timeout: 60_000, interval: 5 };

/** The collector has sent `a`. Since then, the log got `b`, was rotated, and got `c`. */
async function rotatedLog(name = 'app.log') {
  const [logs, disk] = [new LogDirectory('*.log'), new FailingDisk()];
  logs.files = disk.followedFiles;
  logs.append(name, 'a\n');
  if (name !== 'app.log') logs.link('app.log', name);
  await logs.collect();
  logs.append(name, 'b\n');
  logs.rename(name, `${name}.1`);
  logs.append(name, 'c\n');
  return { logs, disk };
}

/** Returns the paths that make `tail-source --once` fail. */
async function unreadableInRun(logs: LogDirectory) {
  const collector = logs.follow({ once: true });
  await collector.done;
  return collector.status().unreadable;
}

it.each([
  ['list', 'EIO', 'renamed'],
  ['stat', 'EIO', 'renamed'],
  ['read', 'EIO', 'renamed'],
  ['open', 'EACCES', 'renamed'],
  ['open', 'EACCES', 'compressed'],
  ['decompress', 'EIO', 'compressed'],
  ['list', 'EIO', 'linked'],
])('skips no line whenever %s starts to fail with %s for a %s log', async (method, code, kind) => {
  for (let passing = 0, calls = 1; passing < calls; passing++) {
    const { logs, disk } = await rotatedLog(kind === 'linked' ? 'pod/0.log' : 'app.log');
    if (kind === 'compressed') logs.compress('app.log.1');
    calls = 0;
    disk.code = code;
    disk.fails = (call) => call.startsWith(`${method} `) && calls++ >= passing;
    if ((await unreadableInRun(logs)).length === 0) expect(logs.lines, `call ${passing}`).toEqual(['a', 'b', 'c']);
    // A failure can end the run before its later calls.
    if (calls > passing) calls = passing + 2;
    disk.repair();
    await logs.collect();
    expect(new Set(logs.lines), `call ${passing}: ${logs.warnings}`).toEqual(new Set('abc'));
  }
});

it('catches up without a restart when the disk responds again', async () => {
  const { logs, disk } = await rotatedLog();
  await using collector = logs.follow();
  await vi.waitUntil(() => logs.lines.includes('c'), WAIT);
  disk.failAt(/^(?:list|stat|read) /, 'EIO');
  logs.append('app.log', 'd\n');
  await vi.waitUntil(() => collector.status().unreadable.includes(logs.root), WAIT);
  disk.repair();
  await vi.waitUntil(() => logs.lines.includes('d'), WAIT);
  expect(logs.lines).toEqual(['a', 'b', 'c', 'd']);
});

it('notices a copytruncate that the reader sees before the next poll', async () => {
  const logs = new LogDirectory('*.log');
  let isRotationDue = false;
  const open = (path: string) => {
    const file = nodeFollowedFiles.open(path);
    const stat = file.stat.bind(file);
    vi.spyOn(file, 'stat').mockImplementation(() => {
      if (!isRotationDue) return stat();
      isRotationDue = false;
      logs.append('pod/0.log.1', fs.readFileSync(path));
      fs.truncateSync(path);
      const truncated = stat();
      logs.append('app.log', 'c\n');
      return truncated;
    });
    return file;
  };
  logs.files = { ...nodeFollowedFiles, open, watch: () => () => {} };
  // The copy is beside the link's target, where no search for new files finds it.
  logs.append('pod/0.log', 'a long line\n');
  logs.link('app.log', 'pod/0.log');
  await using _collector = logs.follow();
  await vi.waitUntil(() => logs.lines.length > 0, WAIT);
  isRotationDue = true;
  logs.append('app.log', 'b\n');
  await expect.poll(() => logs.lines, WAIT).toEqual(['a long line', 'b', 'c']);
});

it('keeps the position in an archive that it may not read, until the permission is granted', async () => {
  const { logs, disk } = await rotatedLog();
  logs.compress('app.log.1');
  disk.failAt(/^open .*gz$/, 'EACCES');
  for (let run = 0; run < 2; run++) expect(await unreadableInRun(logs)).toEqual([logs.at('app.log.1.gz')]);
  disk.repair();
  expect(await unreadableInRun(logs)).toEqual([]);
  expect(logs.lines).toEqual(['a', 'c', 'b']);
});

it('reports the loss in a truncated archive, and sends the later lines', async () => {
  const { logs } = await rotatedLog();
  logs.compress('app.log.1');
  fs.truncateSync(logs.at('app.log.1.gz'), 12);
  await logs.collect();
  expect(logs.lines).toEqual(['a', 'c']);
  expect(logs.warnings).toEqual([expect.stringMatching(/after offset 2 is lost|cannot read app.log.1.gz/)]);
});

it('reports the loss if the directory of a link target cannot be listed', async () => {
  const { logs, disk } = await rotatedLog('pod/0.log');
  disk.failAt(/^list .*pod$/, 'EACCES');
  await logs.collect();
  expect(logs.lines).toEqual(['a', 'c']);
  expect(logs.warnings.join()).toMatch(/cannot list pod.*after offset 2 is lost/);
});

it.each([
  ['other', 'a line\n', 'is not a position file'],
  ['other.kts', '{"version":99}', 'has version 99'],
])('does not overwrite the file %s, which it cannot read as positions', async (name, text, message) => {
  const logs = new LogDirectory('*.log');
  logs.append('other', name === 'other' ? '' : '[]');
  logs.append(name, text);
  await expect(logs.collect({ positionFile: logs.at('other') })).rejects.toThrow(message);
  expect(fs.readFileSync(logs.at(name), 'utf8')).toBe(text);
});

it('sends each line once if the log rotates between its listing and its opening', async () => {
  const { logs, disk } = await rotatedLog();
  disk.fails = (call) => {
    if (!call.startsWith('open ')) return false;
    disk.repair();
    logs.rename('app.log.1', 'app.log.2');
    logs.rename('app.log', 'app.log.1');
    logs.append('app.log', 'd\n');
    return false;
  };
  expect(await logs.collect()).toEqual(['b', 'c', 'd']);
});

it.each([
  ['must be synchronous', Promise.resolve()],
  ['has no topic', { value: 'a' }],
  ['invalid partition', { topic: 'logs', value: 'a', partition: -1 }],
  ['invalid timestamp', { topic: 'logs', value: 'a', timestamp: Number.NaN }],
])('does not move past a line that it cannot route (%s)', async (message, routed) => {
  const logs = new LogDirectory('*.log');
  logs.append('app.log', 'a\n');
  await expect(logs.collect({ route: () => routed as never })).rejects.toThrow(message);
  expect(await logs.collect()).toEqual(['a']);
});

it('reports the loss if it cannot examine the unusual name to which a log was rotated', async () => {
  const { logs, disk } = await rotatedLog();
  logs.rename('app.log.1', 'saved');
  disk.failAt(/^stat .*saved$/, 'EIO');
  await logs.collect();
  expect(logs.lines).toEqual(['a', 'c']);
  expect(logs.warnings.join()).toContain('after offset 2 is lost');
});

it.each([
  ['from its start', ''],
  ['after a hole', '\0'.repeat(4096)],
])('repeats no line whenever copytruncate cuts a log that is then written %s', async (_, hole) => {
  for (let passing = 0, calls = 1; passing < calls; passing++) {
    const { logs, disk } = await rotatedLog();
    logs.rename('app.log.1', 'app.log.2');
    logs.append('app.log.1', 'c\n');
    const truncate = () => {
      fs.truncateSync(logs.at('app.log'));
      logs.append('app.log', `${hole}d\n`);
    };
    calls = 0;
    disk.fails = (call) => {
      if (call.startsWith('read ') && calls++ === passing) truncate();
      return false;
    };
    await logs.collect();
    disk.repair();
    if (calls <= passing) truncate();
    await logs.collect();
    expect(logs.lines, `call ${passing}: ${logs.warnings}`).toEqual(['a', 'b', 'c', 'd']);
  }
});

it('continues at its position after the handle of a file has gone stale', async () => {
  const { logs, disk } = await rotatedLog();
  let isStale = false;
  logs.files = {
    ...nodeFollowedFiles,
    open: (path) => (isStale ? nodeFollowedFiles : disk.followedFiles).open(path),
  };
  await using _collector = logs.follow();
  await vi.waitUntil(() => logs.lines.includes('c'), WAIT);
  isStale = true;
  disk.failAt(/./, 'ESTALE');
  logs.append('app.log', 'd\n');
  await vi.waitUntil(() => logs.lines.includes('d'), WAIT);
  expect(logs.lines).toEqual(['a', 'b', 'c', 'd']);
});

it("skips no line of a file that it may not read when it takes over Flume's positions", async () => {
  const [logs, disk] = [new LogDirectory('*.log'), new FailingDisk()];
  const file = logs.at('app.log');
  logs.files = disk.followedFiles;
  logs.append('app.log', 'a\nb\n');
  logs.append('state/positions.json', JSON.stringify([{ inode: fs.statSync(file).ino, pos: 2, file }]));
  disk.failAt(/^open /, 'EACCES');
  expect(await unreadableInRun(logs)).toEqual([file]);
  disk.repair();
  expect(await logs.collect()).toContain('b');
});
