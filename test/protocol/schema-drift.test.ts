import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { APIS, type Api, ApiKey, advertisedVersions, firstFlexibleVersion } from '../../src/protocol/apis.ts';
import { planMessage, type StructPlan } from '../../src/protocol/compiler/plan.ts';
import { ERROR_ROWS } from '../../src/protocol/error-codes.ts';
import { EMPTY_BYTES, type Field, type Message, parseVersions, STRUCT_DEFAULT } from '../../src/protocol/schema.ts';
import { FACTS, type FieldFact, type MessageFact, versionsOf } from './facts.ts';
import { SCHEMAS, schemaOf } from './schemas.ts';

const PRIMITIVES = new Set(
  'bool int8 int16 uint16 int32 uint32 int64 bigint64 float64 string bytes records uuid'.split(' '),
);

/** Normalizes a fact so that it can be compared with a schema. */
function describeFact(fact: FieldFact): unknown {
  return {
    name: fact.name,
    type: fact.type,
    array: fact.array,
    versions: fact.versions,
    nullable: fact.nullable,
    tagged: fact.tagged,
    tag: fact.tag,
    flexible: fact.flexible,
    ignorable: fact.ignorable,
    mapKey: fact.mapKey,
    entityType: fact.entityType,
    declaredDefault: fact.hasDefault ? fact.absent : 'none declared',
    fields: fact.fields?.map(describeFact) ?? null,
  };
}

function describeSchema(name: string, { spec }: Field, fact: FieldFact | undefined): unknown {
  const struct = typeof spec.type === 'string' ? null : spec.type;
  return {
    name,
    type: typeof spec.type === 'string' ? spec.type : spec.type.name,
    array: spec.array,
    versions: spec.versions,
    nullable: spec.nullable,
    tagged: spec.tagged,
    tag: spec.tag,
    flexible: spec.flexible,
    ignorable: spec.ignorable,
    mapKey: spec.mapKey,
    entityType: spec.entityType,
    declaredDefault: describeDefault(name, { spec }, fact),
    fields:
      struct === null
        ? null
        : Object.entries(struct.fields).map(([inner, field]) =>
            describeSchema(
              inner,
              field,
              fact?.fields?.find((candidate) => candidate.name === inner),
            ),
          ),
  };
}

/**
 * A schema may declare the type's zero value as the default where Kafka does so implicitly; no other difference is
 * allowed.
 */
function describeDefault(name: string, { spec }: Field, fact: FieldFact | undefined): unknown {
  if (!spec.hasDefault) return 'none declared';
  const value =
    spec.default === STRUCT_DEFAULT ? undefined : spec.default === EMPTY_BYTES ? Buffer.alloc(0) : spec.default;
  if (fact?.hasDefault) return value;
  expect({ name, value }).toEqual({ name, value: fact?.absent });
  return 'none declared';
}

const NOT_RECORDED = 'an API is added with its facts: internals/testing.md, "Following the next Kafka"';

describe('the schemas and the recorded facts', () => {
  it('cover the same messages', () => {
    expect(SCHEMAS.map((schema) => schema.name).sort(), NOT_RECORDED).toEqual(FACTS.map((fact) => fact.name).sort());
  });

  it.each(FACTS.map((fact) => [fact.name, fact] as const))('%s', (_name, fact: MessageFact) => {
    const schema: Message = schemaOf(fact.name);
    expect({
      kind: schema.kind,
      apiKey: schema.apiKey,
      versions: schema.validVersions,
      flexible: schema.flexible,
    }).toEqual({
      kind: fact.kind,
      apiKey: fact.apiKey,
      versions: parseVersions(fact.validVersions),
      flexible: fact.flexible,
    });
    const own = Object.entries(schema.fields).map(([name, field]) =>
      describeSchema(
        name,
        field,
        fact.fields.find((candidate) => candidate.name === name),
      ),
    );
    expect(own).toStrictEqual(fact.fields.map(describeFact));
  });

  it('use primitives that the codec knows', () => {
    const check = (field: FieldFact): void => {
      if (field.fields === null) expect(PRIMITIVES).toContain(field.type);
      else field.fields.forEach(check);
    };
    for (const fact of FACTS) fact.fields.forEach(check);
  });
});

describe('the API and error tables', () => {
  it('list every API once, with the recorded key, versions and listeners', () => {
    const facts = FACTS.filter(({ kind }) => kind === 'request');
    const recorded = facts.map(({ name, apiKey, validVersions, flexible, listeners }) => [
      apiKey,
      name,
      validVersions,
      flexible,
      [...listeners].sort(),
    ]);
    const declared = APIS.map((api) => [api.key, `${api.name}Request`, api.versions, api.flexible, api.listeners]);
    expect(declared, NOT_RECORDED).toEqual(recorded.sort(([one], [other]) => Number(one) - Number(other)));
  });

  it('know the first flexible version of every API, and of no other key', () => {
    expect(firstFlexibleVersion(ApiKey.Produce)).toBe(9);
    expect(firstFlexibleVersion(ApiKey.SaslHandshake)).toBe(Number.POSITIVE_INFINITY);
    for (const key of [-1, 4, 5, 6, 7, 95, 32767]) expect(firstFlexibleVersion(key)).toBeUndefined();
  });

  it('generate docs/reference/protocol-apis.md', async () => {
    const oldVersions = ({ restored, versions }: Api) => {
      const last = Number.parseInt(versions, 10) - 1;
      return restored ? ['0', ...(last > 0 ? [last] : [])].join('-') : '';
    };
    const rows = APIS.map((api) => {
      const min = Number.parseInt(api.versions, 10);
      const { max } = advertisedVersions(api);
      const listeners = api.listeners.join(', ');
      return `| ${api.name} | ${api.key} | ${min}-${max} | ${oldVersions(api)} | ${listeners} | ${api.authorization.join(', ')} |`;
    });
    const head = [
      '# Protocol APIs',
      '',
      'This table lists the APIs of Apache Kafka 4.4.0, their versions and the listeners that serve them. The last column shows',
      'the permissions that a client needs when ACLs are enforced. See [Differences from Kafka](differences.md) for what kts',
      'does not implement. The old versions are those that Kafka 4 removed, and that kts brokers still accept from',
      '[old clients](../guides/deploy/old-clients.md).',
      '',
      'This page is generated from `src/protocol/apis.ts` by `npx vitest run test/protocol/schema-drift.test.ts -u`.',
      '',
      '| API | Key | Versions | Old versions | Listeners | Required permissions |',
      '|---|---|---|---|---|---|',
    ];
    await expect(`${[...head, ...rows].join('\n')}\n`).toMatchFileSnapshot('../../docs/reference/protocol-apis.md');
  });

  it('contain the recorded error codes', () => {
    const facts = JSON.parse(readFileSync(new URL('../fixtures/protocol/error-codes.json', import.meta.url), 'utf8'));
    expect(ERROR_ROWS).toEqual(facts);
  });
});

describe('what the codec relies on', () => {
  const plans = FACTS.flatMap((fact) =>
    versionsOf(fact).map((version) => [fact.name, version, planMessage(schemaOf(fact.name), version)] as const),
  );

  function everyStruct(plan: StructPlan, visit: (plan: StructPlan, inTag: boolean) => void, inTag = false): void {
    visit(plan, inTag);
    for (const field of plan.fields) {
      if (field.struct !== null && field.mode !== 'absent')
        everyStruct(field.struct, visit, inTag || field.mode === 'tagged');
    }
  }

  it('array elements take at least one byte, so that counts are bounded by the remaining bytes', () => {
    for (const [name, version, plan] of plans) {
      everyStruct(plan, (struct) => {
        for (const field of struct.fields) {
          if (field.array && field.mode !== 'absent') {
            expect([name, version, field.path, field.minElementSize > 0]).toEqual([name, version, field.path, true]);
          }
        }
      });
    }
  });

  it('tagged fields hold no records', () => {
    for (const [, , plan] of plans) {
      everyStruct(plan, (struct, inTag) => {
        for (const field of struct.fields) {
          if (field.primitive === 'records')
            expect([field.path, inTag || field.mode === 'tagged']).toEqual([field.path, false]);
        }
      });
    }
  });

  it('no default is an array with elements', () => {
    for (const [, , plan] of plans) {
      everyStruct(plan, (struct) => {
        for (const field of struct.fields) {
          if (Array.isArray(field.absentValue)) expect(field.absentValue).toEqual([]);
        }
      });
    }
  });

  it('no struct has a field named unknownTags', () => {
    for (const [, , plan] of plans) {
      everyStruct(plan, (struct) => {
        expect(struct.fields.map((field) => field.name)).not.toContain('unknownTags');
      });
    }
  });
});
