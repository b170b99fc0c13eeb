/** The replica comparison detects a differing byte and an extra batch, and tolerates different start offsets. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { compareReplicas } from './support/replica-bytes.ts';

const ALL = Number.MAX_SAFE_INTEGER;
let root: string;

beforeEach(() => {
  root = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-replicas-'));
});

afterEach(() => fs.rmSync(root, { recursive: true, force: true }));

/** Writes one record per batch, with offsets from `first` up to but excluding `end`. */
function replica(name: string, first: number, end: number, change: (bytes: Buffer) => void = () => {}) {
  const directory = path.join(root, name);
  fs.mkdirSync(directory);
  const batches = Array.from({ length: end - first }, (_, at) => {
    const bytes = Buffer.from(buildBatch([{ value: Buffer.from(`record ${first + at}`), timestamp: 1_000 }]));
    bytes.writeBigInt64BE(BigInt(first + at));
    return bytes;
  });
  const whole = Buffer.concat(batches);
  change(whole);
  // Preallocated zeros after the last batch.
  fs.writeFileSync(
    path.join(directory, `${String(first).padStart(20, '0')}.log`),
    Buffer.concat([whole, Buffer.alloc(100)]),
  );
  return { name, path: directory };
}

describe('the replica comparison', () => {
  it('starts at the highest start offset', () => {
    expect(compareReplicas([replica('a', 0, 10), replica('b', 4, 10)], ALL).batches).toBe(6);
  });

  it('stops at the given end offset', () => {
    expect(compareReplicas([replica('a', 0, 10), replica('b', 0, 8)], 8).batches).toBe(8);
  });

  it('detects a missing batch', () => {
    expect(() => compareReplicas([replica('a', 0, 10), replica('b', 0, 9)], ALL)).toThrow(/b none/);
  });

  it('detects a differing byte', () => {
    const changed = replica('b', 0, 10, (bytes) =>
      bytes.writeUInt8(bytes.readUInt8(bytes.length - 2) ^ 1, bytes.length - 2),
    );
    expect(() => compareReplicas([replica('a', 0, 10), changed], ALL)).toThrow(/batch 9 .* differs/);
  });
});
