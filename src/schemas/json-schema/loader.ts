/**
 * Loads a JSON Schema of draft 4, 6, 7, 2019-09 or 2020-12 into a graph in which the drafts no longer differ. A `$ref`
 * resolves only within the schema and its references; a URL is a name and is never fetched.
 */

import { percentDecoded } from '../../base/http-url.ts';
import { InvalidSchemaError, inReference, quoted, suggestion } from '../errors.ts';
import { type Json, JsonNumber, type JsonObject, parseSchemaJson } from '../json.ts';
import { describeValue } from '../values.ts';

const TYPES = ['null', 'boolean', 'integer', 'number', 'string', 'array', 'object'] as const;
export type JsonType = (typeof TYPES)[number];

const BOUNDS = ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf'] as const;
const COUNTS = [
  ...(['minLength', 'maxLength', 'minItems', 'maxItems'] as const),
  ...(['minContains', 'maxContains', 'minProperties', 'maxProperties'] as const),
];
export type Limit = (typeof BOUNDS)[number] | (typeof COUNTS)[number];

const SINGLES = [
  ...(['additionalProperties', 'unevaluatedProperties', 'propertyNames', 'unevaluatedItems', 'contains'] as const),
  ...(['additionalItems', 'not', 'if', 'then', 'else'] as const),
];
export const COMBINATORS = ['allOf', 'anyOf', 'oneOf'] as const;

export interface SchemaNode {
  /** The keywords as written. Empty for `true` and `false`. */
  keywords: JsonObject;
  readonly isFalse: boolean;
  ref?: SchemaNode;
  types?: readonly JsonType[];
  pattern?: string;
  readonly limits: { [K in Limit]?: JsonNumber };
  /** `items` applies to the items after `prefixItems`. */
  readonly single: { [K in (typeof SINGLES)[number] | 'items']?: SchemaNode | undefined };
  readonly lists: { [K in (typeof COMBINATORS)[number] | 'prefixItems']?: readonly SchemaNode[] };
  properties: ReadonlyMap<string, SchemaNode>;
  patternProperties: ReadonlyMap<string, SchemaNode>;
  required: ReadonlySet<string>;
  /** The properties or the schema that each property requires when it is present. */
  dependencies: readonly (readonly [string, readonly string[] | SchemaNode])[];
}

const NONE = new Map<never, never>();
const NO_NAMES = new Set<string>();

function emptyNode(isFalse: boolean): SchemaNode {
  const members = { properties: NONE, patternProperties: NONE, required: NO_NAMES, dependencies: [] };
  return { keywords: NONE, isFalse, limits: {}, single: {}, lists: {}, ...members };
}

export const ANYTHING: SchemaNode = emptyNode(false);
const NOTHING = emptyNode(true);
/** The base of a schema without `$id`. */
const DEFAULT_BASE = 'schema://local/';
const MAX_URI_LENGTH = 2000;
/** These keywords hold data, and these a map from names to schemas. */
const DATA_KEYWORDS = ['const', 'enum', 'default', 'examples'];
const MAP_KEYWORDS = ['properties', 'patternProperties', 'definitions', '$defs', 'dependencies', 'dependentSchemas'];

/** Where a subschema is. */
interface Place {
  readonly base: string;
  /** 4, 6, 7, 2019 or 2020. */
  readonly draft: number;
  readonly pointer: string;
}

export function loadSchema(root: Json, references: ReadonlyMap<string, string>): SchemaNode {
  return new Loader().load(root, references);
}

class Loader {
  /** The documents and subschemas by URI, and by the name of their reference. */
  readonly #resources = new Map<string, Json>();
  readonly #places = new Map<JsonObject, Place>();
  readonly #nodes = new Map<JsonObject, SchemaNode>();

  load(root: Json, references: ReadonlyMap<string, string>): SchemaNode {
    const top: Place = { base: DEFAULT_BASE, draft: 7, pointer: '#' };
    this.#resources.set(DEFAULT_BASE, root);
    this.#index(root, top, false);
    const place = (root instanceof Map && this.#places.get(root)) || top;
    for (const [name, text] of references) {
      const json = inReference(name, () => parseSchemaJson(text));
      const base = resolveUri(name, place.base)[0];
      for (const key of [name, base]) if (!this.#resources.has(key)) this.#resources.set(key, json);
      this.#index(json, { base, draft: place.draft, pointer: `${name}#` }, false);
    }
    const node = this.#node(root, place, 'the schema');
    // The iteration includes the nodes that it adds, so a long chain of references needs no recursion.
    for (const [json, each] of this.#nodes) this.#fill(each, json, this.#places.get(json) ?? place);
    return node;
  }

  /** Records the place of every object, and the subschemas that have an id or an anchor. */
  #index(json: Json, outer: Place, isMapOfSchemas: boolean): void {
    if (!(json instanceof Map) && !Array.isArray(json)) return;
    const place = json instanceof Map && !isMapOfSchemas ? this.#identify(json, outer) : outer;
    if (json instanceof Map) this.#places.set(json, place);
    for (const [key, member] of json.entries()) {
      if (typeof member !== 'object' || (!isMapOfSchemas && DATA_KEYWORDS.includes(key as string))) continue;
      const holdsMap = !isMapOfSchemas && MAP_KEYWORDS.includes(key as string);
      this.#index(member, { ...place, pointer: `${place.pointer}/${key}` }, holdsMap);
    }
  }

  #identify(json: JsonObject, outer: Place): Place {
    const version = /draft[-/](0[467]|2019|2020)/.exec(String(json.get('$schema') ?? ''))?.[1];
    const draft = version === undefined ? outer.draft : Number(version);
    const isIgnored = draft <= 7 && json.has('$ref') && !outer.pointer.endsWith('#');
    const id = isIgnored ? undefined : json.get(draft === 4 ? 'id' : '$id');
    const [base, fragment] = typeof id === 'string' ? resolveUri(id, outer.base) : [outer.base, ''];
    if (!this.#resources.has(base)) this.#resources.set(base, json);
    for (const anchor of [fragment, json.get('$anchor'), json.get('$dynamicAnchor')]) {
      if (typeof anchor === 'string' && anchor !== '') this.#resources.set(`${base}#${anchor}`, json);
    }
    return { base, draft, pointer: outer.pointer };
  }

  #node(json: Json | undefined, place: Place, what: string): SchemaNode {
    if (typeof json === 'boolean') return json ? ANYTHING : NOTHING;
    if (!(json instanceof Map)) fail(place, `${what} must be an object or a boolean, found ${describeValue(json)}`);
    if (!this.#nodes.has(json)) this.#nodes.set(json, emptyNode(false));
    return this.#nodes.get(json) as SchemaNode;
  }

  #fill(node: SchemaNode, json: JsonObject, place: Place): void {
    node.keywords = json;
    // The dynamic references are resolved statically, which differs only if another schema extends this one.
    const ref = json.get('$ref') ?? json.get('$dynamicRef') ?? json.get('$recursiveRef');
    if (ref !== undefined) node.ref = this.#resolve(ref, place);
    if (ref !== undefined && place.draft <= 7) {
      // These drafts ignore the constraints beside a `$ref`.
      node.keywords = new Map([...json].filter(([key]) => key === 'default' || key === 'title'));
      return;
    }
    readAssertions(node, json, place);
    const list = (key: string): SchemaNode[] => {
      const items = json.get(key);
      if (!Array.isArray(items)) fail(place, `"${key}" must be an array`);
      return items.map((item) => this.#node(item, place, `each item of "${key}"`));
    };
    const single = (key: string) => (json.has(key) ? this.#node(json.get(key), place, `"${key}"`) : undefined);
    const named = (key: string) =>
      membersOf(json, key, place).map(([name, each]) => [name, this.#node(each, place, quoted(name))] as const);
    for (const key of SINGLES) {
      if (json.has(key) && (place.draft > 7 || !key.startsWith('unevaluated'))) node.single[key] = single(key);
    }
    for (const key of COMBINATORS) if (json.has(key)) node.lists[key] = list(key);
    const isTuple = Array.isArray(json.get('items'));
    if (isTuple) node.lists.prefixItems = list('items');
    else if (json.has('prefixItems') && place.draft >= 2020) node.lists.prefixItems = list('prefixItems');
    node.single.items = single(isTuple ? 'additionalItems' : 'items');
    if (json.has('properties')) node.properties = new Map(named('properties'));
    if (json.has('patternProperties')) node.patternProperties = new Map(named('patternProperties'));
    for (const pattern of node.patternProperties.keys()) checkPattern(pattern, place);
    node.dependencies = ['dependencies', 'dependentRequired', 'dependentSchemas'].flatMap((key) =>
      membersOf(json, key, place).map(
        ([name, each]) => [name, Array.isArray(each) ? names(each, key, place) : this.#node(each, place, key)] as const,
      ),
    );
  }

  #resolve(ref: Json, place: Place): SchemaNode {
    if (typeof ref !== 'string') fail(place, '"$ref" must be a string');
    const [uri, fragment] = resolveUri(ref, place.base);
    const isPointer = fragment === '' || fragment.startsWith('/');
    let target = this.#resources.get(uri) ?? this.#resources.get(ref.split('#')[0] as string);
    if (target === undefined && /^https?:\/\/json-schema\.org\/draft/.test(uri)) return ANYTHING;
    if (target === undefined) fail(place, `cannot resolve ${quoted(ref)}; add a reference with that name`);
    const base = (target instanceof Map && this.#places.get(target)?.base) || uri;
    if (!isPointer) target = this.#resources.get(`${base}#${fragment}`);
    for (const step of isPointer ? fragment.split('/').slice(1) : []) {
      const key = step.replaceAll('~1', '/').replaceAll('~0', '~');
      target = target instanceof Map ? target.get(key) : Array.isArray(target) ? target[Number(key)] : undefined;
    }
    if (target === undefined) fail(place, `${quoted(ref)} points to nothing`);
    return this.#node(target, place, `the target of ${quoted(ref)}`);
  }
}

/** Reads the keywords that have no subschemas. */
function readAssertions(node: SchemaNode, json: JsonObject, place: Place): void {
  if (json.has('type')) {
    node.types = names([json.get('type') as Json].flat(), 'type', place) as JsonType[];
    const unknown = node.types.find((type) => !TYPES.includes(type));
    if (unknown !== undefined) {
      fail(place, `unknown type ${quoted(unknown)}${suggestion(unknown, TYPES, `; use ${TYPES.join(', ')}`)}`);
    }
    node.types = [...new Set(node.types)];
  }
  for (const key of [...BOUNDS, ...COUNTS]) {
    const value = json.get(key);
    if (value === undefined || (typeof value === 'boolean' && key.startsWith('exclusive'))) continue;
    if (!(value instanceof JsonNumber)) fail(place, `"${key}" must be a number, found ${describeValue(value)}`);
    if (key === 'multipleOf' && !(value.value > 0)) fail(place, '"multipleOf" must be greater than 0');
    if (place.draft > 7 || !key.endsWith('Contains')) node.limits[key] = value;
  }
  // In draft 4 these are flags that change the meaning of the bound.
  if (json.get('exclusiveMinimum') === true) node.limits.exclusiveMinimum = node.limits.minimum;
  if (json.get('exclusiveMaximum') === true) node.limits.exclusiveMaximum = node.limits.maximum;
  if (json.has('enum') && !Array.isArray(json.get('enum'))) fail(place, '"enum" must be an array');
  // Draft 3's `"required": true` on a property is still common, and has no effect.
  const required = json.get('required');
  if (required !== undefined && typeof required !== 'boolean')
    node.required = new Set(names(required, 'required', place));
  const pattern = json.get('pattern');
  if (pattern === undefined) return;
  if (typeof pattern !== 'string') fail(place, '"pattern" must be a string');
  checkPattern(pattern, place);
  node.pattern = pattern;
}

/** Rejects only what no regex dialect accepts. The pattern is parsed here but never run. */
function checkPattern(pattern: string, place: Place): void {
  try {
    new RegExp(pattern);
  } catch (error) {
    if (/(Unterminated \w+( class)?|Unmatched '\)')$/.test((error as Error).message)) {
      fail(place, `the pattern ${quoted(pattern)} has unbalanced brackets`);
    }
  }
}

function names(json: Json, key: string, place: Place): string[] {
  if (Array.isArray(json) && json.every((item) => typeof item === 'string')) return json;
  return fail(place, `"${key}" must be ${key === 'type' ? 'a string or ' : ''}an array of strings`);
}

function membersOf(json: JsonObject, key: string, place: Place): [string, Json][] {
  const members = json.get(key) ?? NONE;
  return members instanceof Map ? [...members] : fail(place, `"${key}" must be an object`);
}

/** Returns the absolute URI and the decoded fragment. A URI that cannot be resolved is used as written. */
function resolveUri(reference: string, base: string): [string, string] {
  const [path = '', fragment = ''] = reference.split('#');
  const uri = path === '' ? base : (URL.parse(path, base)?.href ?? path);
  if (uri.length > MAX_URI_LENGTH) throw new InvalidSchemaError(`${quoted(uri)} exceeds ${MAX_URI_LENGTH} characters`);
  return [uri, percentDecoded(fragment)];
}

function fail({ pointer }: Place, problem: string): never {
  throw new InvalidSchemaError(pointer === '#' ? problem : `at ${quoted(pointer, 200)}: ${problem}`);
}
