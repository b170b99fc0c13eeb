/**
 * Compares kts's converters, transforms and predicates with Kafka's and Debezium's on generated schemas, values and
 * configs. `KTS_TEST_SEED` and `KTS_TEST_SCHEMAS` select other or more cases.
 */
import path from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { fetchConnect, fetchConnectPlugin } from '../../../scripts/foreign-programs.ts';
import { CONVERTER_ENTRIES } from '../../../src/addons/connect/converters/converter-entries.ts';
import { REQUIRED } from '../../../src/addons/connect/data/schema-builders.ts';
import type { Properties } from '../../../src/addons/connect/plugin/plugin.ts';
import { TRANSFORM_ENTRIES } from '../../../src/addons/connect/transforms/transform-entries.ts';
import { KtsError } from '../../../src/base/kts-error.ts';
import { Seeded } from '../../../src/base/seeded.ts';
import { createConverter, createPredicate, createTransform } from '../../addons/connect/support/data-plugins.ts';
import {
  configOf,
  FLAG,
  kafkaCase,
  outboxCase,
  type RecordCase,
  routerCase,
  typedValue,
  unwrapCase,
  withValue,
} from './connect-data/cases.ts';
import { comparableText, wireRecord, wireTyped } from './connect-data/wire.ts';
import { oracleResults, seedsOf } from './support/oracle.ts';

interface Outcome {
  readonly result?: unknown;
  readonly error?: string;
}

interface Case {
  readonly group: string;
  readonly seed: number;
  readonly request: { readonly action: string; readonly className: string; readonly config: Properties };
  readonly kts: Outcome;
  /** Set if the result differs from Java's on purpose. */
  readonly isExempt?: boolean;
}

const KAFKA = 'org.apache.kafka.connect';
const JSON_CONVERTER = `${KAFKA}.json.JsonConverter`;
const PLUGINS = [...CONVERTER_ENTRIES, ...TRANSFORM_ENTRIES].filter(
  ({ className }) => !className.includes('confluent'),
);

/** The errors with which kts rejects what Java accepts. docs/reference/connect-data.md lists the reasons. */
const STRICTER = [
  /kts cannot parse dates with/,
  /^(?:the replacement|the date pattern|unknown struct) /,
  /does not fit an int64 of nanoseconds|more than 100 million days/,
];
/** Java's keys without an effect on the data, or whose feature kts rejects through another key. */
const OMITTED_KEYS = /^(?:converter\.type|tracing\..*|table\.field\.event\.type|drop\.fields\.(?:from|keep)\..*)$/;

async function outcomeOf(run: () => Promise<unknown>): Promise<Outcome> {
  try {
    return { result: await run() };
  } catch (error) {
    if (!(error instanceof KtsError)) throw error;
    return { error: error.message };
  }
}

async function decodeCase(
  group: string,
  seed: number,
  className: string,
  config: Properties,
  bytes: Buffer,
): Promise<Case> {
  const request = { action: 'decode', className, config, bytes: bytes.toString('base64') };
  const kts = await outcomeOf(async () => {
    const converter = await createConverter(className, config);
    // The second record takes the path for a cached schema.
    await converter.decode('t', bytes);
    return wireTyped(await converter.decode('t', bytes));
  });
  return { group, seed, request, kts };
}

/** Encodes a value, and decodes the result. */
async function converterCases(group: string, seed: number, random: Seeded): Promise<Case[]> {
  const [name, type] = random.pick([
    ...[
      ['storage.String'],
      ['storage.String'],
      ['storage.SimpleHeader'],
      ['storage.SimpleHeader'],
      ['converters.ByteArray', 'bytes'],
    ],
    ...[
      ['converters.Boolean', 'boolean'],
      ['converters.Short', 'int16'],
      ['converters.Integer', 'int32'],
      ['converters.Long', 'int64'],
    ],
    ...[
      ['converters.Float', 'float32'],
      ['converters.Double', 'float64'],
    ],
  ] as [string, (keyof typeof REQUIRED)?][]);
  const className = group === 'JSON' ? JSON_CONVERTER : `${KAFKA}.${name}Converter`;
  const config = configOf(
    random,
    group === 'JSON'
      ? { 'schemas.enable': FLAG, 'replace.null.with.default': FLAG, 'decimal.format': [undefined, 'numeric'] }
      : { 'converter.encoding': [undefined, undefined, 'ISO-8859-1', 'US-ASCII'] },
  );
  const isTyped = group !== 'JSON' && type !== undefined;
  const typed = isTyped ? withValue(random, REQUIRED[random.chance(0.8) ? type : 'string']) : typedValue(random);
  const request = { action: 'encode', className, config, value: wireTyped(typed) };
  const kts = await outcomeOf(async () => {
    const bytes = await (await createConverter(className, config)).encode('t', typed);
    return bytes && Buffer.from(bytes).toString('latin1');
  });
  // Java prints the address of a byte array.
  const isExempt = className.endsWith('StringConverter') && JSON.stringify(request).includes('"bytes:');
  if (typeof kts.result !== 'string') return [{ group, seed, request, kts }];
  const bytes = Buffer.from(kts.result, 'latin1');
  const decoded = await decodeCase(group, seed, className, config, random.chance(0.05) ? bytes.subarray(0, -1) : bytes);
  const text = JSON.stringify(decoded.kts);
  const keepsMore =
    (className.endsWith('HeaderConverter') && /"(?:string|bytes):/.test(text)) ||
    // Java reads its own "NaN" and "Infinity" as 0, and wraps an integer beyond 64 bits around.
    (group === 'JSON' && /float:[7f]ff|range of an int64/.test(text));
  return [
    { group, seed, request, kts, isExempt },
    { ...decoded, isExempt: keepsMore },
  ];
}

const envelope = (schema: string, payload: string): string => `{"schema":${schema},"payload":${payload}}`;
const DECIMAL = '{"type":"bytes","name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"2"}}';
const POINT =
  '{"type":"struct","fields":[{"field":"x","type":"int32"},{"field":"y","type":"string","optional":true,"default":"d"}]}';
const ODD_JSON = [
  ...[
    '',
    ' ',
    'null',
    '007',
    '[-01,0.10,1e02,"00"]',
    '\ufeff{}',
    '{"a":1,"a":2}',
    '{"a":1,}',
    "{'a':1}",
    '"\t"',
    '-0.0',
    '1e400',
    '"\\ud800"',
  ],
  ...[
    '{"payload":1,"schema":{"type":"int8"}}',
    '{"schema":null,"payload":[1]}',
    '{"schema":{"type":"int8"},"payload":1,"x":2}',
  ],
  ...['1.0', '1e2', 'null'].map((payload) => envelope('{"type":"int32"}', payload)),
  ...['1.50', '15', '1e3', '"AA=="', '""', '"AA"', 'true'].map((payload) => envelope(DECIMAL, payload)),
  ...['{"x":1}', '{"x":1,"y":null,"z":2}', '{}', '[]'].flatMap((payload) => [envelope(POINT, payload), payload]),
  ...['{}', '{"type":"int"}', '{"type":"array"}', '{"type":"struct"}', '{"type":"string","default":null}'].map(
    (schema) => envelope(schema, '"a"'),
  ),
  envelope(`${POINT.slice(0, -1)},"optional":true,"default":{"x":5}}`, 'null'),
];

async function recordCase(group: string, seed: number, { className, config, record }: RecordCase): Promise<Case> {
  const request = { action: 'apply', className, config, record: wireRecord(record) };
  const kts = await outcomeOf(async () =>
    className.includes('.predicates.')
      ? (await createPredicate(className, config))(record)
      : wireRecord((await createTransform(className, config))(record)),
  );
  return { group, seed, request, kts };
}

async function allCases(): Promise<Case[]> {
  const cases: Case[] = [];
  for (const seed of seedsOf(1000)) {
    const random = new Seeded(`connect-data ${seed}`);
    for (const group of ['JSON', 'other converters'])
      cases.push(...(await converterCases(group, seed, random.fork(group))));
    for (const round of 'abcd') cases.push(await recordCase("Kafka's transforms", seed, kafkaCase(random.fork(round))));
    cases.push(await recordCase('ExtractNewRecordState', seed, unwrapCase(random.fork('unwrap'))));
    cases.push(await recordCase('EventRouter', seed, outboxCase(random.fork('outbox'))));
    cases.push(await recordCase('ByLogicalTableRouter', seed, routerCase(random.fork('router'))));
  }
  for (const config of [{}, { 'schemas.enable': 'false' }, { 'schema.content': POINT }] as Properties[]) {
    for (const text of ODD_JSON) cases.push(await decodeCase('JSON', 0, JSON_CONVERTER, config, Buffer.from(text)));
  }
  return cases;
}

describe.skipIf(process.env['KTS_TEST_KAFKA_JARS'] === undefined)("Java's Connect", () => {
  const compared: (Case & { readonly java: Outcome })[] = [];
  let javaKeys: string[][];
  /** The size of a copied HashMap, and with it the order of its keys, changed in Java 19. */
  let hasSameMapOrder: boolean;

  beforeAll(async () => {
    const cases = await allCases();
    const classPath = [fetchConnect(), fetchConnectPlugin('debezium')].map((home) => `${home}/*`).join(path.delimiter);
    const options = [
      '-Xmx400M',
      '-XX:TieredStopAtLevel=1',
      '-Duser.timezone=UTC',
      '-Duser.language=en',
      '-Duser.country=US',
    ];
    const oracle = path.join(import.meta.dirname, 'connect-data', 'DataOracle.java');
    const command = ['java', ...options, '-Dorg.slf4j.simpleLogger.defaultLogLevel=off', '-cp', classPath, oracle];
    const requests = [
      ...cases.map(({ request }) => request),
      ...PLUGINS.map(({ className }) => ({ action: 'keys', className })),
    ];
    const outcomes = oracleResults<Outcome, object>(command, [...requests, { action: 'version' }]).map(
      ([, outcome]) => outcome,
    );
    hasSameMapOrder = (outcomes.pop()?.result as number) < 19;
    javaKeys = outcomes.slice(cases.length).map(({ result }) => result as string[]);
    for (const [index, each] of cases.entries()) compared.push({ ...each, java: outcomes[index] as Outcome });
  });

  it.each([
    'JSON',
    'other converters',
    "Kafka's transforms",
    'ExtractNewRecordState',
    'EventRouter',
    'ByLogicalTableRouter',
  ])('gives the same results as kts, and fails on the same cases: %s', (group) => {
    const cases = compared.filter((each) => each.group === group && !each.isExempt);
    const textOf = ({ result, error }: Outcome) =>
      error === undefined ? comparableText(result, hasSameMapOrder) : 'error';
    const different = cases
      .filter(
        ({ kts, java }) => textOf(kts) !== textOf(java) && !STRICTER.some((reason) => reason.test(kts.error ?? '')),
      )
      .map(({ seed, request, kts, java }) => {
        const [ours, theirs] = [kts, java].map((outcome) => outcome.error ?? textOf(outcome));
        return `KTS_TEST_SEED=${seed} ${JSON.stringify(request)}\nkts:  ${ours}\nJava: ${theirs}`;
      });
    expect(
      different
        .sort((a, b) => a.length - b.length)
        .slice(0, 8)
        .join('\n\n'),
      `${different.length} differences`,
    ).toBe('');
    expect(cases.filter(({ kts }) => kts.error === undefined).length).toBeGreaterThan(cases.length / 3);
  });

  it('has no config key that kts lacks', async () => {
    const missing = [];
    for (const [index, { className, load }] of PLUGINS.entries()) {
      const known = (await load()).config.map(({ name }) => name);
      const unknown = (javaKeys[index] as string[]).filter((key) => !known.includes(key) && !OMITTED_KEYS.test(key));
      missing.push(...unknown.map((key) => `${className} ${key}`));
    }
    expect(missing).toEqual([]);
  });
});
