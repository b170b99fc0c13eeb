/** Generates pairs of similar Avro schemas: one seed builds both, and the second deviates from it in a few choices. */
import { choicesOf } from './choices.ts';

const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'];
const DEFAULTS: Record<string, unknown> = { null: null, boolean: true, bytes: 'ÿ', string: 'é', array: [], map: {} };
const ANNOTATED = [
  { precision: 4, type: 'long' },
  { type: 'string', z: { b: 1, a: [0.5] }, 'avro.java.string': 'String' },
  { type: 'bytes', scale: 2, 'connect.name': 'Decimal', precision: 9, logicalType: 'decimal' },
  { type: 'int', logicalType: 'date', 'connect.version': 1 },
  { type: 'long', logicalType: 'timestamp-micros' },
  { type: 'long', logicalType: 'local-timestamp-millis' },
  { type: 'int', logicalType: 'time-millis' },
  { type: 'double', logicalType: 'unknown', a: 1 },
];

export function avroPair(seed: number): [string, string] {
  return [generate(seed, false), generate(seed, true)];
}

function generate(seed: number, isChanged: boolean): string {
  const { choose, pick } = choicesOf(seed, isChanged ? 12 : undefined);
  const named = (place: string, id: string) => ({
    name: `${'NM'[choose(`${place}name`, 2)]}${id}`,
    namespace: [undefined, 'a', 'a.b'][choose(`${place}namespace`, 3)],
    aliases: [undefined, [`N${id}`], [`a.M${id}`, `a.b.M${id}`]][choose(`${place}aliases`, 3)],
    doc: pick(`${place}doc`, [undefined, 'text', '']),
  });
  const kindOf = (json: unknown): unknown => (typeof json === 'string' ? json : (json as { type: string }).type);
  const defaultOf = (json: unknown, id: string): unknown => {
    const kind = Array.isArray(json) ? kindOf(json.at(-1)) : kindOf(json);
    if (kind === 'int' || kind === 'long') return 7;
    return kind === 'float' || kind === 'double'
      ? pick(`${id}number`, [0, 0.1, 1.5e10 + 0.5])
      : DEFAULTS[kind as string];
  };
  const type = (id: string, isInUnion: boolean, enclosing?: string): unknown => {
    const kind = id === '' && seed % 4 > 0 ? 9 : choose(`${id}kind`, id.length > 3 ? 6 : isInUnion ? 10 : 12);
    if (kind < 2) return PRIMITIVES[choose(`${id}primitive`, 8)];
    if (kind === 2) return pick(`${id}annotated`, ANNOTATED);
    if (kind === 3) return { ...named(id, id), size: 1 + choose(`${id}size`, 2), type: 'fixed' };
    if (kind === 4) {
      const symbols = ['A', 'B', 'C'].slice(0, 1 + choose(`${id}symbols`, 3));
      return { type: 'enum', ...named(id, id), symbols, default: [undefined, 'A'][choose(`${id}fallback`, 2)] };
    }
    if (kind === 5) return { type: 'array', items: enclosing ?? 'int' };
    if (kind === 6) return { type: 'array', items: type(`${id}i`, false, enclosing) };
    if (kind === 7) return { type: 'map', values: type(`${id}v`, false, enclosing) };
    if (kind > 9) {
      const branches = Array.from({ length: 1 + choose(`${id}count`, 3) }, (_, i) => type(id + i, true, enclosing));
      return [...new Map(branches.map((each) => [(each as { name?: string }).name ?? kindOf(each), each])).values()];
    }
    const name = named(id, id);
    const fields = Array.from({ length: 1 + choose(`${id}count`, 4) }, (_, i) => {
      const fieldType = type(id + i, false, name.namespace ? `${name.namespace}.${name.name}` : enclosing);
      const [own, other] = choose(`${id}${i}field`, 2) === 0 ? ['f', 'g'] : ['g', 'f'];
      return {
        name: own + i,
        type: fieldType,
        aliases: [undefined, [other + i]][choose(`${id}${i}alias`, 2)],
        default: choose(`${id}${i}default`, 2) === 0 ? defaultOf(fieldType, id + i) : undefined,
      };
    });
    return { type: 'record', ...name, fields };
  };
  return JSON.stringify(type('', false));
}
