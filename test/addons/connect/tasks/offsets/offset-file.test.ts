import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { openOffsetFile } from '../../../../../src/addons/connect/tasks/offsets/offset-file.ts';
import { formatOffsets, parseOffsetsRequest } from '../../../../../src/addons/connect/tasks/offsets/offset-json.ts';
import { OffsetTable } from '../../../../../src/addons/connect/tasks/offsets/offset-table.ts';
import { deserializeMap, serializeMap } from '../../../../../src/addons/connect/tasks/offsets/serialized-map.ts';
import { nodeRuntime } from '../../../../../src/runtime/node/node-runtime.ts';
import { temporaryFolder } from '../support/host.ts';

/** Written by Java's ObjectOutputStream: a map with one offset, and one with two offsets and a deleted one. */
const HEADER =
  'rO0ABXNyABFqYXZhLnV0aWwuSGFzaE1hcAUH2sHDFmDRAwACRgAKbG9hZEZhY3RvckkACXRocmVzaG9sZHhwP0AAAAAAAAx3CAAAABAAAAA';
const ONE = Buffer.from(
  `${HEADER}BdXIAAltCrPMX+AYIVOACAAB4cAAAABZbImEiLHsieSI6MSwieCI6IsOpIn1ddXEAfgACAAAAGHsibHNuIjo5MDA3MTk5MjU0NzQwOTkzfXg=`,
  'base64',
);
const THREE = Buffer.from(
  `${HEADER}DdXIAAltCrPMX+AYIVOACAAB4cAAAAAhbImIiLHt9XXVxAH4AAgAAAAl7Im4iOjEuNX11cQB+AAIAAAASWyJhIix7IngiOiJnb25lIn1dcHVxAH4AAgAAABZbImEiLHsieSI6MSwieCI6IsOpIn1ddXEAfgACAAAAGHsibHNuIjo5MDA3MTk5MjU0NzQwOTkzfXg=`,
  'base64',
);
const OFFSET = { partition: { y: 1n, x: 'é' }, offset: { lsn: 9007199254740993n } };

function fileWith(content?: Buffer): string {
  const file = path.join(temporaryFolder(), 'connect.offsets');
  if (content !== undefined) fs.writeFileSync(file, content);
  return file;
}

it('writes the bytes that Java writes', async () => {
  const file = fileWith();
  await openOffsetFile(nodeRuntime, file).write('a', [OFFSET]);
  expect(fs.readFileSync(file)).toEqual(ONE);
  expect(serializeMap(deserializeMap(THREE))).toEqual(THREE);
});

it("reads Java's file, and keeps Java's spelling of a key", async () => {
  const file = fileWith(THREE);
  const store = openOffsetFile(nodeRuntime, file);
  expect(await store.read('a')).toEqual([OFFSET]);
  expect(await store.read('b')).toEqual([{ partition: {}, offset: { n: 1.5 } }]);
  await store.write('a', [{ partition: { x: 'é', y: 1 }, offset: { lsn: 2 } }]);
  await store.write('b', [{ partition: {}, offset: null }]);
  expect(deserializeMap(fs.readFileSync(file)).map(String)).toEqual([
    '["a",{"x":"gone"}],',
    '["a",{"y":1,"x":"é"}],{"lsn":2}',
  ]);
});

it('rejects every truncation, and throws only RangeErrors for mutations', () => {
  expect(() => openOffsetFile(nodeRuntime, fileWith(THREE.subarray(0, 99)))).toThrow('cannot read the offset file');
  for (let at = 0; at < THREE.length; at++) {
    expect(() => deserializeMap(THREE.subarray(0, at))).toThrow(RangeError);
    try {
      deserializeMap(Buffer.from(THREE).fill(0xff, at, at + 1));
    } catch (error) {
      expect(error).toBeInstanceOf(RangeError);
    }
  }
});

it('does not report an offset that it could not write', async () => {
  const file = fileWith();
  const store = openOffsetFile(nodeRuntime, file);
  fs.mkdirSync(file);
  await expect(store.write('a', [OFFSET])).rejects.toThrow('cannot write the offset file');
  expect(await store.read('a')).toEqual([]);
  expect(() => openOffsetFile(nodeRuntime, path.join(file, 'missing', 'offsets'))).toThrow(
    'its directory does not exist',
  );
});

it('takes the newest of two spellings, writes both, and confines a corrupt offset to its connector', () => {
  const table = new OffsetTable();
  table.apply({ key: '["a",{"x":1,"y":2}]', value: '{"n":2}' }, 20);
  table.apply({ key: '["a",{"y":2,"x":1}]', value: '{"n":1}' }, 10);
  table.apply({ key: 'not JSON', value: '{}' });
  table.apply({ key: '["b",{}]', value: '[1]' });
  expect(table.offsets('a')).toEqual([{ partition: { x: 1n, y: 2n }, offset: { n: 2n } }]);
  expect(table.records('a', [{ partition: { x: 1, y: 2 }, offset: null }])).toHaveLength(2);
  expect(() => table.offsets('b')).toThrow('the stored offset of {} is corrupt');
});

it('keeps 64-bit integers in requests and responses', () => {
  const body =
    '{"offsets":[{"partition":{"__proto__":"a"},"offset":{"lsn":9223372036854775807}},{"partition":{},"offset":null}]}';
  expect(formatOffsets(parseOffsetsRequest(body))).toBe(body);
});

it.each([
  ['{', 'not valid JSON'],
  ['{"offsets":[]}', 'need to be provided'],
  ['{"offsets":[{"partition":{},"ofset":{}}]}', 'needs a partition and an offset'],
  ['{"offsets":[{"partition":{"a":[]},"offset":{}}]}', 'is not a partition or an offset'],
  ['{"offsets":[{"partition":{},"offset":{"a":9223372036854775808}}]}', 'at most 64 bits'],
])('rejects the request %s', (body, reason) => expect(() => parseOffsetsRequest(body)).toThrow(reason));
