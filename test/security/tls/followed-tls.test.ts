/** A node whose certificate is renewed shows the new one to other nodes, without a restart. */
import { expect, it } from 'vitest';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import type { FileStat } from '../../../src/runtime/runtime.ts';
import { followedTls } from '../../../src/security/tls/followed-tls.ts';
import { certificate } from '../../support/certificates/certificates.ts';

const KEYS: Readonly<Record<string, string>> = {
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.location': '/trust.pem',
};

it('is read again when its file has changed, and kept while that is broken', () => {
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
  const current = followedTls((name) => KEYS[name] ?? null, {
    files,
    clock: { ...nodeRuntime.clock, monotonicMs: () => nowMs },
    kept: (failure) => failures.push(failure),
  });
  const first = current();
  text = 'half of it';
  nowMs += 1_000;
  expect(current()).toBe(first);
  // Each connection would wait for it, and a large store takes its time.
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
