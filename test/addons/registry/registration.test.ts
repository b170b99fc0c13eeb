import { expect, it, vi } from 'vitest';
import { Registration } from '../../../src/addons/registry/registration.ts';
import { SchemaParser } from '../../../src/addons/registry/schema-parser.ts';
import { RegistryState } from '../../../src/addons/registry/store/state.ts';
import { MAX_WORK_MS } from '../../../src/addons/registry/work-limit.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';

const requestOf = (doc: string) => {
  const schema = JSON.stringify({ type: 'fixed', name: 'F', doc, size: 1 });
  return { schemaType: 'AVRO', schema, id: undefined, version: undefined, normalize: false } as const;
};

/** Registers 20 versions. On the clock, each parse of a stored schema takes `cost.ms`. */
async function setUp(defaultLevel: string) {
  const state = new RegistryState();
  const parser = new SchemaParser(state);
  const parseStored = vi.spyOn(parser, 'parseStored');
  const cost = { ms: 0 };
  const clock = { ...nodeRuntime.clock, monotonicMs: () => parseStored.mock.calls.length * cost.ms };
  const registration = new Registration({ state, parser, defaultLevel, runtime: { ...nodeRuntime, clock } });
  for (let version = 1; version <= 20; version++) {
    const { records } = await registration.plan('s', requestOf(`version ${version}`));
    for (const { key, value } of records) state.replay(key, value);
  }
  return { state, registration, parseStored, cost };
}

it('parses each earlier version once, however many versions follow', async () => {
  const { state, parseStored } = await setUp('NONE');
  expect(state.versions('s')).toHaveLength(20);
  expect(parseStored).toHaveBeenCalledTimes(19);
});

it('ends a transitive check that takes too long, and serves other requests during it', async () => {
  const { registration, parseStored, cost } = await setUp('FULL_TRANSITIVE');
  parseStored.mockClear();
  cost.ms = MAX_WORK_MS / 4;
  const other = vi.fn();
  nodeRuntime.timers.soon(other);
  await expect(registration.plan('s', requestOf('new'))).rejects.toMatchObject({ code: 50002 });
  expect(parseStored).toHaveBeenCalledTimes(5);
  expect(other).toHaveBeenCalled();
});
