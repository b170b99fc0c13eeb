/** Files whose syncs do nothing, for data that is discarded when the process ends. On macOS each sync flushes the whole drive. */
import type { FileHandle, Files } from '../runtime.ts';

export function unsyncedFiles(files: Files): Files {
  const replaceFileSync: Files['replaceFileSync'] = (path, content) => {
    files.writeFileSync(`${path}.tmp`, content);
    files.renameSync(`${path}.tmp`, path);
  };
  const own: Partial<Files> = {
    openSync: (path, mode, permissions): FileHandle =>
      Object.assign(files.openSync(path, mode, permissions), { sync: async () => {}, syncSync: () => {} }),
    replaceFileSync,
    replaceFile: async (path, content) => replaceFileSync(path, content),
    syncDirectorySync: () => {},
    fileSystemOf: async () => null,
    writeBackBytes: () => null,
  };
  return new Proxy(files, { get: (_, name: keyof Files) => own[name] ?? files[name]?.bind(files) });
}
