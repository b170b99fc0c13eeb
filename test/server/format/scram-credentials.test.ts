import { expect, it } from 'vitest';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { scramRecord } from '../../../src/server/format/scram-credentials.ts';

/** Gives every credential the same salt. */
const random = { ...nodeRuntime.random, bytes: (size: number) => Buffer.alloc(size, 7) };
const recordOf = (password: string) => scramRecord({ mechanism: 'SCRAM-SHA-256', name: 'ana', password }, random);

it('builds the same record from fields as from an --add-scram value', () => {
  expect(recordOf('secret')).toEqual(scramRecord('SCRAM-SHA-256=[name=ana,password=secret]', random));
});

it('uses the whole password if it contains a comma', () => {
  expect(recordOf('secret,x=y')).not.toEqual(recordOf('secret'));
});
