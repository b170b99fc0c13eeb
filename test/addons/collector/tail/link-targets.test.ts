/** Logs behind symbolic links, on the real file system. test/simulation/collector adds crashes and races. */
import fs from 'node:fs';
import process from 'node:process';
import { describe, expect, it, vi } from 'vitest';
import { LogDirectory } from './log-directory.ts';

const WAIT = { timeout: 60_000, interval: 10 };

function linked(...globs: string[]): LogDirectory {
  const logs = new LogDirectory('links/*.log', ...globs);
  logs.append('pod/0.log', '1\n');
  logs.link('links/web.log', 'pod/0.log');
  return logs;
}

function rotateTwice(logs: LogDirectory): void {
  logs.append('pod/0.log', '2\n');
  logs.rename('pod/0.log', 'pod/0.log.20260131-100000');
  logs.append('pod/0.log', '3\n');
  logs.compress('pod/0.log.20260131-100000');
  logs.rename('pod/0.log', 'pod/0.log.20260131-100001');
  logs.append('pod/0.log', '4\n');
}

describe.skipIf(process.platform === 'win32')('a log behind a symbolic link', () => {
  it('is read through two rotations of its target between two polls', async () => {
    const logs = linked();
    await using _collector = logs.follow();
    await vi.waitUntil(() => logs.lines.length === 1, WAIT);
    rotateTwice(logs);
    await vi.waitUntil(() => logs.lines.includes('4'), WAIT);
    expect(logs.lines).toEqual(['1', '2', '3', '4']);
  });

  it('is read through rotations while the collector is stopped, under the name of the link', async () => {
    const logs = linked();
    await logs.collect();
    rotateTwice(logs);
    expect(await logs.collect()).toEqual(['2', '3', '4']);
    expect(new Set(logs.records.map(({ file }) => file))).toEqual(new Set(['links/web.log']));
    expect(logs.warnings).toEqual([]);
  });

  it('orders missed files by their dates, although an archive is newer than its successor', async () => {
    const logs = linked();
    await logs.collect();
    logs.rename('pod/0.log', 'pod/0.log.20260131-100000');
    logs.append('pod/0.log.20260131-100001', '2\n');
    logs.append('pod/0.log.20260131-100002', '3\n');
    logs.compress('pod/0.log.20260131-100001');
    expect(await logs.collect()).toEqual(['2', '3']);
  });

  it('does not send a file from before the first start when it is compressed', async () => {
    const logs = linked();
    fs.truncateSync(logs.at('pod/0.log'));
    logs.append('pod/0.log.20260131-090000', 'old\n', Date.now() - 60_000);
    await logs.collect();
    logs.compress('pod/0.log.20260131-090000');
    logs.append('pod/0.log', 'new\n');
    expect(await logs.collect()).toEqual(['new']);
  });

  it('is followed once a dangling link gets its target', async () => {
    const logs = new LogDirectory('links/*.log');
    logs.link('links/web.log', 'pod/0.log');
    await using collector = logs.follow();
    await collector.ready;
    logs.append('pod/0.log', '1\n');
    await vi.waitFor(() => expect(logs.lines).toEqual(['1']), WAIT);
  });

  it.each([
    ['leads to another file', (logs: LogDirectory) => logs.link('links/web.log', 'other/1.log'), ['5']],
    ['is removed', (logs: LogDirectory) => fs.rmSync(logs.at('links/web.log')), []],
  ])('is finished if the link %s', async (_, change, later) => {
    const logs = linked();
    await logs.collect();
    rotateTwice(logs);
    logs.append('other/1.log', '5\n');
    change(logs);
    expect(await logs.collect()).toEqual(['2', '3', '4', ...later]);
    logs.rename('pod/0.log', 'pod/0.log.20260131-100002');
    logs.append('pod/0.log', 'no longer linked\n');
    expect(await logs.collect()).toEqual([]);
  });

  it('includes the dated files that the link has passed', async () => {
    const logs = new LogDirectory('current');
    for (const day of [1, 2, 3]) {
      logs.append(`days/app-2026-01-0${day}.log`, `${day}\n`);
      logs.link('current', `days/app-2026-01-0${day}.log`);
      if (day !== 2) await logs.collect();
    }
    expect(logs.lines).toEqual(['1', '2', '3']);
  });

  it('is finished if a link to its directory changes', async () => {
    const logs = new LogDirectory('current/app.log');
    logs.append('v1/app.log', '1\n');
    logs.link('current', 'v1');
    await logs.collect();
    logs.append('v1/app.log', '2\n');
    logs.append('v2/app.log', '3\n');
    logs.link('current', 'v2');
    expect(await logs.collect()).toEqual(['2', '3']);
  });

  it('is read once if several paths lead to it, also after the first is removed', async () => {
    const logs = linked('pod/*');
    logs.link('links/web.2.log', 'pod/0.log');
    await logs.collect();
    rotateTwice(logs);
    await logs.collect();
    fs.rmSync(logs.at('links/web.log'));
    logs.append('pod/0.log', '5\n');
    logs.compress('pod/0.log.20260131-100001');
    await logs.collect();
    expect(logs.lines).toEqual(['1', '2', '3', '4', '5']);
  });

  it("keeps its position while the target's directory is not mounted", async () => {
    const logs = linked();
    await logs.collect();
    logs.rename('pod', 'unmounted');
    await logs.collect();
    logs.rename('unmounted', 'pod');
    logs.append('pod/0.log', '2\n');
    expect(await logs.collect()).toEqual(['2']);
  });

  it('is not disturbed by a link to itself', async () => {
    const logs = linked();
    logs.link('links/loop.log', 'links/loop.log');
    expect(await logs.collect()).toEqual(['1']);
  });
});
