/** A node presents its renewed certificate to other nodes without a restart. */
import { expect, it } from 'vitest';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import type { FileStat } from '../../../src/runtime/runtime.ts';
import { reloadingTls } from '../../../src/security/tls/reloading-tls.ts';
import { certificate } from '../../support/certificates/certificates.ts';

const KEYS: Readonly<Record<string, string>> = {
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.location': '/trust.pem',
};

it('reloads a store when its file changes, and keeps it while the file is corrupt', () => {
  let [text, nowMs, reads] = [certificate('authority').cert, 0, 0];
  const failures: unknown[] = [];
  const files = {
    readFileSync: () => {
      reads++;
      return Buffer.from(text);
    },
    statSync: (path: string): FileStat | null =>
      path === '/trust.pem' ? { size: text.length, modifiedMs: 0, isDirectory: false } : null,
  };
  const current = reloadingTls((name) => KEYS[name] ?? null, {
    files,
    clock: { ...nodeRuntime.clock, monotonicMs: () => nowMs },
    onReloadFailure: (failure) => failures.push(failure),
  });
  const first = current();
  text = 'half of it';
  nowMs += 1_000;
  expect(current()).toBe(first);
  // Every connection would wait for the reload, and a large store is slow to load.
  reads = 0;
  for (let look = 0; look < 65; look++) {
    nowMs += 1_000;
    expect(current()).toBe(first);
  }
  expect(reads).toBe(1);
  expect(failures).toHaveLength(1);
  text = certificate('node').cert;
  expect(current()).toBe(first);
  nowMs += 1_000;
  const second = current();
  expect(second.ca).not.toEqual(first.ca);
  files.statSync = () => {
    throw new Error('EACCES');
  };
  nowMs += 1_000;
  expect(current().ca).toEqual(second.ca);
});
