/**
 * Prints an Avro schema as Apache Avro for Java does, which is the text that Confluent's registry stores. Unlike the
 * Parsing Canonical Form, it keeps docs, defaults and properties.
 */
import { javaDoubleText } from '../../base/java/double.ts';
import { InvalidSchemaError } from '../errors.ts';
import { type Json, JsonNumber, type JsonObject, printJson } from '../json.ts';
import { Budget, MAX_TOTAL_SCHEMA_BYTES } from '../limits.ts';
import { isLostDefault, normalizedDefault, normalizedProperties, sortedJson } from './normalize.ts';
import { type AvroType, type Field, isNamed, isPrimitiveName, type Name, type NamedType } from './types.ts';

type Entry = readonly [string, Json | undefined];

/**
 * `stored` and `normalized` are the texts that a registry stores. `sorted` removes the order of properties and aliases,
 * which Confluent's lookups ignore, and `lossy` is Confluent's normalized text, which lacks some defaults.
 */
export type AvroForm = 'stored' | 'sorted' | 'normalized' | 'lossy';

/** `referenced` are the types to print by name only. */
export function printAvro(root: AvroType, referenced: Iterable<NamedType>, form: AvroForm): string {
  const printed = new Set(referenced);
  const budget = new Budget((reason) => new InvalidSchemaError(`the schema ${reason}`), MAX_TOTAL_SCHEMA_BYTES);
  const isNormalized = form === 'normalized' || form === 'lossy';

  const sorted = <T extends Json>(json: T): T => (form === 'stored' ? json : sortedJson(json));
  const properties = (owner: AvroType): JsonObject =>
    isNormalized ? normalizedProperties(owner) : sorted(owner.properties);
  const aliases = (names: string[]): Entry => ['aliases', names.length === 0 ? undefined : names];
  const defaultOf = (each: Field): Json | undefined => {
    if (each.default === undefined || (form === 'lossy' && isLostDefault(each.type, each.default))) return undefined;
    return isNormalized ? normalizedDefault(each.type, each.default) : sorted(each.default);
  };

  const field = (each: Field, namespace: string): Json =>
    object(
      [
        ['name', each.name],
        ['type', type(each.type, namespace)],
        ['doc', each.doc],
        ['default', defaultOf(each)],
        ['order', each.order === 'ascending' ? undefined : each.order],
        aliases(form === 'stored' ? [...each.aliases] : each.aliases.toSorted()),
      ],
      sorted(each.properties),
    );

  const body = (named: NamedType): Entry[] => {
    if (named.kind === 'fixed') return [['size', new JsonNumber(String(named.size))]];
    if (named.kind === 'record') return [['fields', [...named.fields.values()].map((f) => field(f, named.namespace))]];
    return [
      ['symbols', [...named.symbols.keys()]],
      ['default', named.default],
    ];
  };

  const definition = (named: NamedType, namespace: string): Json => {
    printed.add(named);
    const head: Entry[] = [
      ['type', named.kind === 'record' && named.isError && !isNormalized ? 'error' : named.kind],
      ['name', named.name],
      ['namespace', named.namespace === namespace ? undefined : named.namespace],
      ['doc', isNormalized ? named.doc || undefined : named.doc],
    ];
    const byFullName = (a: Name, b: Name): number => (a.fullName < b.fullName ? -1 : 1);
    const names = (form === 'stored' ? named.aliases : named.aliases.toSorted(byFullName)).map((alias) =>
      alias.namespace === '' && named.namespace !== '' ? `.${alias.name}` : relativeName(alias, named.namespace),
    );
    return object(head, body(named), properties(named), [aliases(names)]);
  };

  const type = (each: AvroType, namespace: string): Json =>
    budget.nested(() => {
      if (isNamed(each)) return printed.has(each) ? relativeName(each, namespace) : definition(each, namespace);
      if (each.kind === 'union') return each.branches.map((branch) => type(branch, namespace));
      const head: Entry[] = [['type', each.kind]];
      if ('items' in each) head.push([each.kind === 'array' ? 'items' : 'values', type(each.items, namespace)]);
      return head.length === 1 && each.properties.size === 0 ? each.kind : object(head, properties(each));
    });

  return printJson(type(root, ''), { number: javaNumber });
}

function object(...parts: Iterable<Entry>[]): JsonObject {
  const result: JsonObject = new Map();
  for (const part of parts) {
    for (const [key, value] of part) if (value !== undefined) result.set(key, value);
  }
  return result;
}

function relativeName({ name, namespace, fullName }: Name, enclosing: string): string {
  const isTypeName = isPrimitiveName(name) || ['record', 'enum', 'array', 'map', 'union', 'fixed'].includes(name);
  return namespace === enclosing && !isTypeName ? name : fullName;
}

function javaNumber(number: JsonNumber): string {
  if (/^-?\d+$/.test(number.text)) return number.text;
  return Number.isFinite(number.value) ? javaDoubleText(number.value) : `"${number.value}"`;
}
