/** Generates pairs of similar JSON Schemas, each of which has valid records. */
import { type Choices, choicesOf } from './choices.ts';

export function jsonSchemaPair(seed: number): [string, string] {
  return [generate(choicesOf(seed)), generate(choicesOf(seed, 12))];
}

function generate({ choose, pick }: Choices): string {
  const schema = (id: string, kind = choose(`${id}kind`, id.length > 2 ? 6 : 9)): object => {
    const maybe = (keyword: string, ...values: unknown[]) => ({
      [keyword]: pick(id + keyword, [undefined, ...values]),
    });
    switch (kind) {
      case 0:
        return { type: 'string', ...maybe('minLength', 1, 3), ...maybe('maxLength', 8, 40) };
      case 1:
        return { type: 'string', ...maybe('pattern', '^[a-z]{4}$', '^\\d+-é$') };
      case 2:
        return {
          type: pick(`${id}number`, ['integer', 'number']),
          ...maybe('minimum', -5, 2),
          ...maybe('maximum', 20, 900),
        };
      case 3:
        return { type: 'string', enum: ['a', 'b', '杭州'].slice(0, 1 + choose(`${id}values`, 3)) };
      case 4:
        return { type: pick(`${id}type`, ['boolean', ['boolean', 'null']]) };
      case 5:
        return { $ref: '#/definitions/id' };
      case 6:
        return { type: 'array', items: schema(`${id}i`), ...maybe('minItems', 1), ...maybe('maxItems', 2, 9) };
      case 7:
        return { [pick(`${id}keyword`, ['oneOf', 'anyOf'])]: [schema(`${id}0`, 0), schema(`${id}1`, 2)] };
      default: {
        const names = [...'abcd'].slice(0, 1 + choose(`${id}count`, 4));
        const properties = Object.fromEntries(names.map((name) => [name, schema(id + name)]));
        const required = names.filter((name) => choose(`${id}${name}required`, 3) === 0);
        return { type: 'object', properties, required, ...maybe('additionalProperties', false, { type: 'string' }) };
      }
    }
  };
  return JSON.stringify({ ...schema('', 8), definitions: { id: schema('id', 2) } });
}
