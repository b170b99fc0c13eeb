import fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { UNASSIGNED_DIR } from '../../../src/base/uuid.ts';
import type { LogManager } from '../../../src/storage/directories/log-manager.ts';
import { batch } from '../support.ts';
import { a, b, DIR_A, DIR_B, open, request, useDirectories } from './managers.ts';

useDirectories();

describe('a partition in two log directories', () => {
  async function openWithDuplicate(): Promise<LogManager> {
    const first = await open();
    const log = first.manager.getOrCreateLog(request('t'));
    log.appendAsLeader(batch({ records: 1 }), 0);
    await first.manager.shutdown();
    fs.cpSync(log.path, join(log.directory === a ? b : a, 't-0'), { recursive: true });
    return (await open()).manager;
  }

  it('rejects two directories with the same partition if the cluster has assigned neither', async () => {
    const manager = await openWithDuplicate();
    expect(() => manager.renameStrays(() => UNASSIGNED_DIR)).toThrow(/Duplicate log directories for t-0/);
    expect([a, b].map((path) => fs.existsSync(join(path, 't-0')))).toEqual([true, true]);
    manager.abandon();
  });

  it.each([
    [DIR_A, false],
    [DIR_A, true],
    [DIR_B, false],
    [DIR_B, true],
  ])('serves no copy in place of the broken one in the assigned %s, with defersLogs %s', async (id, defersLogs) => {
    for (const directory of [a, b]) {
      const { manager } = await open({ directories: [directory] });
      manager.getOrCreateLog(request('t')).appendAsLeader(batch(), 0);
      await manager.shutdown();
    }
    fs.writeFileSync(join(id === DIR_A ? a : b, 't-0', 'partition.metadata'), 'garbage');
    const { manager } = await open({ defersLogs });
    expect(() => manager.renameStrays(() => id)).toThrow(/Duplicate log directories for t-0/);
    manager.abandon();
  });

  it.each([DIR_A, DIR_B])('serves the one of two copies that is in the assigned directory %s', async (assigned) => {
    const manager = await openWithDuplicate();
    expect(manager.renameStrays(() => assigned)).toBe(1);
    expect(manager.getLog('t', 0)?.directoryId).toBe(assigned);
    expect(fs.globSync('t-0.*-stray', { cwd: assigned === DIR_A ? b : a })).toHaveLength(1);
    manager.abandon();
  });

  it.each(['first', 'second'])(
    'serves the %s of two same-named topics, as the cluster says, when an offline disk returns',
    async (present) => {
      const ids = ['xxxxxxxxxxxxxxxxxxxxxA', 'yyyyyyyyyyyyyyyyyyyyyA'];
      for (const [i, directory] of [a, b].entries()) {
        const { manager } = await open({ directories: [directory] });
        manager.getOrCreateLog(request('t', 0, { topicId: ids[i] })).appendAsLeader(batch({ records: i + 1 }), 0);
        await manager.shutdown();
      }
      const { manager } = await open();
      const wanted = present === 'first' ? 0 : 1;
      expect(manager.renameStrays(({ topicId }) => (topicId === ids[wanted] ? DIR_A : null))).toBe(1);
      const log = manager.getLog('t', 0);
      expect([log?.topicId, log?.logEndOffset, log?.directory]).toEqual([ids[wanted], wanted + 1, [a, b][wanted]]);
      expect(fs.readdirSync([b, a][wanted] as string)).toContainEqual(expect.stringMatching(/^t-0\..*-stray$/));
      await manager.shutdown();
    },
  );

  it.each(['first', 'second'])(
    'drops the %s of two directories of one partition if it never held a record',
    async (empty) => {
      const first = await open();
      const log = first.manager.getOrCreateLog(request('t'));
      log.appendAsLeader(batch({ records: 3 }), 0);
      await first.manager.shutdown();
      const [kept, dropped] = empty === 'first' ? [b, a] : [a, b];
      if (log.directory !== kept) fs.renameSync(log.path, join(kept, 't-0'));
      fs.mkdirSync(join(dropped, 't-0'));
      if (empty === 'first')
        fs.copyFileSync(join(kept, 't-0', 'partition.metadata'), join(dropped, 't-0', 'partition.metadata'));
      const { manager } = await open();
      expect(manager.getLog('t', 0)).toMatchObject({ directory: kept, logEndOffset: 3 });
      expect(fs.existsSync(join(dropped, 't-0'))).toBe(false);
      manager.abandon();
    },
  );
});
