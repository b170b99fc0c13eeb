import { describe, expect, it } from 'vitest';
import type { RecordView } from '../../../src/admin/records/record-view.ts';
import {
  type Framing,
  MAX_FAILED_SCHEMA_REQUESTS,
  SCHEMA_RETRY_MS,
  SchemaDecoder,
  type SchemaDecoderOptions,
} from '../../../src/admin/records/schema-decoder.ts';
import { EXIT, KtsError } from '../../../src/base/kts-error.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { RegistryError } from '../../../src/schemas/registry-api.ts';
import type { RegistryClient } from '../../../src/schemas/registry-client.ts';
import { parseSchema } from '../../../src/schemas/schema.ts';
import { encodeFrame } from '../../../src/schemas/wire-format.ts';
import { startMemoryRegistry } from '../../support/memory-registry.ts';
import { avroRecord } from '../../support/schema-registry.ts';

const recordOf = (value: Buffer): RecordView => ({
  offset: 0,
  timestamp: 0,
  isLogAppendTime: false,
  headers: [],
  key: null,
  value,
});

function setUp(failure: Error, requestMs = 0) {
  const state = { nowMs: 0, requests: 0, failure: failure as Error | undefined };
  const schemaById = async () => {
    state.requests++;
    state.nowMs += requestMs;
    if (state.failure !== undefined) throw state.failure;
    return { schemaType: 'AVRO', schema: '"int"' };
  };
  const registry = { schemaById, references: async () => [] } as unknown as RegistryClient;
  const decoder = new SchemaDecoder({ registry, clock: { ...nodeRuntime.clock, monotonicMs: () => state.nowMs } });
  const read = async (id: number) => {
    const record = recordOf(Buffer.concat([encodeFrame(id, undefined), Buffer.of(14)]));
    await decoder.prepare(record, 'orders');
    const { decoding, value } = decoder.decode(record, 0, 'orders');
    return decoding?.value?.error ?? String(value);
  };
  return { state, read };
}

it('sends no request to an unreachable registry until the retry time', async () => {
  const { state, read } = setUp(new KtsError('no route', { exitCode: EXIT.unreachable }));
  expect([await read(1), await read(2)]).toEqual(['cannot load schema 1: no route', 'no route']);
  expect(state.requests).toBe(1);
  Object.assign(state, { nowMs: SCHEMA_RETRY_MS, failure: undefined });
  expect([await read(1), await read(1)]).toEqual(['7', '7']);
  expect(state.requests).toBe(2);
});

it('limits the requests for binary data that resembles schema ids', async () => {
  const { state, read } = setUp(new RegistryError(40403, 'Schema not found'));
  for (let id = 1; id <= MAX_FAILED_SCHEMA_REQUESTS; id++) await read(id);
  expect([await read(1), await read(1e6)]).toEqual(['the registry has no schema 1', 'too many unknown schema ids']);
  // Each id is requested with and without the subject.
  expect(state.requests).toBe(2 * MAX_FAILED_SCHEMA_REQUESTS);
});

it('sends no further request after the retries of a rate limit have failed', async () => {
  const { state, read } = setUp(new RegistryError(42901, 'slow down'));
  expect([await read(1), await read(2)]).toEqual(['cannot load schema 1: slow down', 'slow down']);
  expect(state.requests).toBe(1);
});

it('does not wait for the retries of every record if the registry responds with status 500', async () => {
  const { state, read } = setUp(new RegistryError(50001, 'store failed'), 7_000);
  for (let record = 0; record < 100; record++) expect(await read(1 + (record % 10))).toContain('store failed');
  expect(state.requests).toBe(3);
});

it('loads other schemas after status 500 for one', async () => {
  const { state, read } = setUp(new RegistryError(50001, 'store failed'));
  await read(1);
  state.failure = undefined;
  expect(await read(2)).toBe('7');
});

async function decoded(options: Omit<SchemaDecoderOptions, 'clock'> | SchemaDecoder, value: Buffer, topic = 'orders') {
  const decoder =
    options instanceof SchemaDecoder ? options : new SchemaDecoder({ ...options, clock: nodeRuntime.clock });
  await decoder.prepare(recordOf(value), topic);
  const record = decoder.decode(recordOf(value), 0, topic);
  return record.decoding?.value?.error ?? String(record.value);
}

const framed = (id: number, payload: Buffer, indexes?: number[]) => Buffer.concat([encodeFrame(id, indexes), payload]);

it("decodes the same id with the schema of each topic's context", async () => {
  const { client } = await startMemoryRegistry();
  await client.register('people-value', { schemaType: 'AVRO', schema: avroRecord('Person', 'age:long') });
  await client.register(':.linked:payments-value', { schemaType: 'AVRO', schema: avroRecord('Payment', 'cents:long') });
  const decoder = new SchemaDecoder({ registry: client, clock: nodeRuntime.clock });
  const results: string[] = [];
  for (const topic of ['people', 'payments', 'people', 'copy'])
    results.push(await decoded(decoder, framed(1, Buffer.of(8)), topic));
  expect(results).toEqual(['{"age":4}', '{"cents":4}', '{"age":4}', '{"age":4}']);
});

it('does not parse a payload that a rule has encrypted', async () => {
  const { client } = await startMemoryRegistry();
  const ruleSet = { encodingRules: [{ name: 'seal', type: 'ENCRYPT_PAYLOAD' }] };
  await client.register('orders-value', { schemaType: 'AVRO', schema: '"int"', ruleSet });
  expect(await decoded({ registry: client }, framed(1, Buffer.of(8)))).toContain("ENCRYPT_PAYLOAD rule 'seal'");
});

describe('with an Avro file', async () => {
  const schema = await parseSchema({ type: 'AVRO', schema: avroRecord('Status', 'code:int', 'text:string') });
  const read = (bytes: Buffer, framing?: Framing) => decoded({ value: { schema, message: undefined, framing } }, bytes);
  const payloadOf = (code: number, text: string) => schema.codec().encode({ code, text });

  it('uses the only framing that fits', async () => {
    expect(await read(payloadOf(0, 'stopped'))).toBe('{"code":0,"text":"stopped"}');
    expect(await read(framed(1, payloadOf(0, 'stopped')))).toBe('{"code":0,"text":"stopped"}');
  });

  it('reports a record that fits both framings, unless one is stated', async () => {
    const bytes = payloadOf(0, 'Pump seven is running');
    expect(await read(bytes)).toContain('pass --value-framing confluent or bare');
    expect(await read(bytes, 'bare')).toBe('{"code":0,"text":"Pump seven is running"}');
    expect(await read(bytes, 'confluent')).toBe('{"code":56,"text":"seven is running"}');
  });

  it('does not fall back from the stated framing', async () => {
    expect(await read(payloadOf(1, 'a'), 'confluent')).toContain('has no schema id');
    expect(await read(payloadOf(0, 'stopped'), 'confluent')).toContain('does not fit');
    expect(await read(framed(1, payloadOf(1, 'a')), 'bare')).toContain('does not fit');
  });
});

it('asks for the message if the indexes of a Protobuf record are ambiguous', async () => {
  const text =
    'message M { map<int32, int32> m = 1; message A { optional int32 a = 1; } message B { optional int32 b = 1; } }';
  const schema = await parseSchema({ type: 'PROTOBUF', schema: text });
  const bytes = framed(1, Buffer.of(8, 7), [0, 1]);
  expect(await decoded({ value: { schema, message: undefined } }, bytes)).toMatch(/M\.B, M\.A; .*--value-message$/);
  expect(await decoded({ value: { schema, message: 'M.A' } }, bytes)).toBe('{"a":7}');
});
