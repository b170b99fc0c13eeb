import { expect, it } from 'vitest';
import { decodeMessage } from '../../../../../../src/addons/connect/connectors/postgres/replication/pgoutput.ts';
import { Seeded } from '../../../../../../src/base/seeded.ts';

function frame(...parts: readonly (string | readonly number[])[]): Buffer {
  const header = Buffer.alloc(25);
  header.writeBigUInt64BE(42n, 1);
  return Buffer.concat([header, ...parts.map((part) => Buffer.from(part))]);
}

const OID = [0, 0, 0, 9];
const UPDATE = frame('U', OID, 'K', [0, 2], 't', [0, 0, 0, 1], '1n', 'N', [0, 2], 't', [0, 0, 0, 3], '茶u');
const RELATION = frame('R', OID, 'public\0t\0d', [0, 1], [1], 'id\0', [0, 0, 0, 23], [255, 255, 255, 255]);

it('distinguishes null from an unchanged TOAST value', () => {
  const tuples = { before: ['1', null], after: ['茶', undefined] };
  expect(decodeMessage(UPDATE)).toEqual({ type: 'UPDATE', lsn: 42n, relationOid: 9, ...tuples });
});

it('keeps a byte order mark at the start of a value', () => {
  expect(decodeMessage(frame('I', OID, 'N', [0, 1], 't', [0, 0, 0, 4], '\uFEFFa'))).toMatchObject({
    after: ['\uFEFFa'],
  });
});

it('decodes a relation', () => {
  const columns = [{ name: 'id', isIdentity: true, typeOid: 23, modifier: -1 }];
  expect(decodeMessage(RELATION)).toMatchObject({ relation: { oid: 9, schema: 'public', name: 't', columns } });
});

it('rejects every truncated message, and survives mutations', () => {
  const random = new Seeded('pgoutput');
  for (const whole of [UPDATE, RELATION]) {
    for (let end = 0; end < whole.length; end++)
      expect(() => decodeMessage(whole.subarray(0, end))).toThrow(RangeError);
    for (let run = 0; run < 300; run++) {
      const mutated = Buffer.from(whole);
      mutated[25 + random.int(whole.length - 25)] = random.int(256);
      try {
        decodeMessage(mutated);
      } catch (error) {
        expect(error).toBeInstanceOf(RangeError);
      }
    }
  }
});
