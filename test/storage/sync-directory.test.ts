import { describe, expect, it, vi } from 'vitest';
import type { FileHandle, Files } from '../../src/runtime/runtime.ts';
import { syncDirectory, syncFile } from '../../src/storage/sync-directory.ts';

function failingSync(code: string) {
  const close = vi.fn();
  const handle: Partial<FileHandle> = { close, sync: () => Promise.reject(Object.assign(new Error(code), { code })) };
  return { close, files: { openSync: () => handle as FileHandle } as Partial<Files> as Files };
}

describe('syncDirectory', () => {
  it('ignores the EPERM that Windows returns for a directory, and closes the handle', async () => {
    const { files, close } = failingSync('EPERM');
    await syncDirectory(files, 'logs');
    expect(close).toHaveBeenCalledOnce();
  });

  it('reports disk errors, and every error of a regular file', async () => {
    await expect(syncDirectory(failingSync('EIO').files, 'logs')).rejects.toThrow('EIO');
    await expect(syncFile(failingSync('EPERM').files, 'file')).rejects.toThrow('EPERM');
  });
});
