/** The file system calls that wait for a disk, in a form that can be sent to a thread. */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { loadIntoCache } from './kernel/page-cache.ts';
import { startWritingPages } from './kernel/sync-file-range.ts';

export type BlockingCall =
  | { readonly kind: 'fdatasync'; readonly fd: number }
  | { readonly kind: 'load'; readonly fd: number; readonly position: number; readonly length: number }
  | { readonly kind: 'sync_file_range'; readonly fd: number; readonly position: number; readonly length: number }
  | { readonly kind: 'replace'; readonly path: string; readonly content: Uint8Array | string }
  | { readonly kind: 'remove'; readonly path: string };

export function runBlockingCall(call: BlockingCall): void {
  if (call.kind === 'fdatasync') fs.fdatasyncSync(call.fd);
  else if (call.kind === 'load') loadIntoCache(call.fd, call.position, call.length);
  else if (call.kind === 'sync_file_range') startWritingPages(call.fd, call.position, call.length);
  else if (call.kind === 'replace') replaceFile(call.path, call.content);
  else fs.rmSync(call.path, { recursive: true, force: true });
}

export function syncDirectory(path: string): void {
  const fd = fs.openSync(path, fs.constants.O_RDONLY);
  try {
    fs.fsyncSync(fd);
  } finally {
    fs.closeSync(fd);
  }
}

function replaceFile(path: string, content: Uint8Array | string): void {
  const temporary = `${path}.tmp`;
  const fd = fs.openSync(temporary, 'w');
  try {
    fs.writeFileSync(fd, content);
    fs.fsyncSync(fd);
  } finally {
    fs.closeSync(fd);
  }
  fs.renameSync(temporary, path);
  syncDirectory(dirname(path));
}
