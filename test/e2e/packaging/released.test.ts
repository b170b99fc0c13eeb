/** The released API is still available. released/fields.ts checks the fields of types. */
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import type { ReleasedFields } from './released/fields.ts';
import type { KafkajsAndSchemaFields } from './released/kafkajs-and-schema-fields.ts';
import { type Surface, surface } from './released/surface.ts';

const today = await surface();

/** Returns every path of `old` that is missing from `now` or has another value. */
function missing(old: unknown, now: unknown, at = ''): readonly string[] {
  if (Array.isArray(old))
    return old.filter((name) => !(now as readonly unknown[])?.includes(name)).map((name) => `${at} ${name}`);
  // An option may become repeatable, since repeating it was a usage error before.
  if (typeof now === 'string' && old === now.replace(' many', '')) return [];
  if (typeof old !== 'object' || old === null) return old === now ? [] : [`${at}: ${old} is now ${now}`];
  return Object.entries(old).flatMap(([key, value]) =>
    missing(value, (now as Record<string, unknown>)?.[key], `${at} ${key}`),
  );
}

it('exports every name of kts/client and kts/broker from the root', () => {
  expect(today.exports['index']).toEqual({ ...today.exports['client'], ...today.exports['broker'] });
});

describe.each(['d51729f', '7f3471f5', 'd2023904'])('programs and scripts that worked with commit %s', (commit) => {
  const released = JSON.parse(
    fs.readFileSync(path.join(import.meta.dirname, 'released', `${commit}.json`), 'utf8'),
  ) as Surface;

  it('find every export with its members', () => {
    expect(missing(released.exports, today.exports)).toEqual([]);
    expect(missing(released.objects, today.objects)).toEqual([]);
  });

  it('find every command with its options and their arity', () => {
    expect(missing(released.options, today.options)).toEqual([]);
  });

  it('get the same exit codes', () => {
    expect(missing(released.exitCodes, today.exitCodes)).toEqual([]);
  });

  it('would fail here if something were removed', () => {
    expect(missing({ a: ['x'], b: { '--c': 'none' } }, { a: [], b: { '--c': 'required' } })).toEqual([
      ' a x',
      ' b --c: none is now required',
    ]);
  });

  it('use fields that the type checker knows', () => {
    const field: ReleasedFields['ClientSettings'] = 'bootstrapServers';
    const kafkajsField: KafkajsAndSchemaFields['kafkajs.KafkaConfig'] = 'brokers';
    expect([field, kafkajsField]).toEqual(['bootstrapServers', 'brokers']);
  });
});
