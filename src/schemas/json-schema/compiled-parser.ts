/**
 * Compiles a schema to a parser for compact JSON. It is faster than `JSON.parse` because it expects the schema's property
 * names instead of looking them up. The schema is only a hint, and nothing is validated.
 */
import { MAX_NESTING } from '../limits.ts';
import { literal, Program } from '../program.ts';
import { setProperty } from '../values.ts';
import { COMBINATORS, type SchemaNode } from './loader.ts';
import type { Scanner } from './scanner.ts';

/** The most properties of one object, and the most subschemas that describe it. Names are compared one after another. */
const MAX_HINTS = 64;
/** Other names are read as strings, because their bytes differ from their text. */
const PLAIN_NAME = /^(?!__proto__$)[\w $@.:-]{1,64}$/;
const [OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT, COMMA, COLON, QUOTE] = Buffer.from('[]{},:"');

/** Returns undefined for invalid JSON, for white space, and for an object or array that the schema does not describe. */
export type CompiledParser = (scanner: Scanner, depth: number) => unknown;

export function compileParser(root: SchemaNode): CompiledParser | undefined {
  const program = new Program();
  return program.link(parser(program, root));
}

function parser(program: Program, node: SchemaNode): string {
  return program.define(node, () => {
    const nodes = alternatives(node);
    return `(scanner, depth) {
      const bytes = scanner.bytes;
      if (++depth > ${MAX_NESTING}) return;
      if (bytes[scanner.at] === ${OPEN_OBJECT}) { ${objectSource(program, nodes)} }
      if (bytes[scanner.at] === ${OPEN_ARRAY}) { ${arraySource(program, nodes)} }
      return scanner.scalar();
    }`;
  });
}

/** Returns a subschema and those that it refers to or combines. */
function alternatives(node: SchemaNode): SchemaNode[] {
  const found = new Set([node]);
  for (const { ref, lists } of found) {
    if (ref !== undefined) found.add(ref);
    for (const keyword of COMBINATORS)
      for (const branch of lists[keyword]?.slice(0, MAX_HINTS) ?? []) found.add(branch);
    if (found.size > MAX_HINTS) return [];
  }
  return [...found];
}

/** Reads `item` and the byte after it, and returns `result` if that byte is `close`. */
function member(program: Program, node: SchemaNode | undefined, store: string, close: number | undefined): string {
  const isScalar = node === undefined || node.types?.every((type) => type !== 'object' && type !== 'array');
  return `const item = ${isScalar ? 'scanner.scalar()' : `${parser(program, node)}(scanner, depth)`};
    if (item === undefined) return;
    ${store};
    const next = bytes[scanner.at++];
    if (next !== ${COMMA}) return next === ${close} ? result : undefined;`;
}

function arraySource(program: Program, nodes: readonly SchemaNode[]): string {
  const items = nodes.find(({ single }) => single.items)?.single.items;
  if (items === undefined) return '';
  return `${items.types?.join() === 'number' ? 'const long = scanner.longArray(); if (long !== null) return long;' : ''}
    const result = [];
    if (bytes[++scanner.at] === ${CLOSE_ARRAY}) { scanner.at++; return result; }
    for (;;) { ${member(program, items, 'result.push(item)', CLOSE_ARRAY)} }`;
}

function objectSource(program: Program, nodes: readonly SchemaNode[]): string {
  const count = nodes.reduce((sum, { properties }) => sum + properties.size, 0);
  const rest = nodes.find(({ single }) => single.additionalProperties)?.single.additionalProperties;
  if (count > MAX_HINTS || (count === 0 && rest === undefined)) return '';
  const properties = [...new Map(nodes.flatMap((node) => [...node.properties]))].filter(([name]) =>
    PLAIN_NAME.test(name),
  );
  const known = properties.map(([name, node]) => {
    const key = [...Buffer.from(`"${name}":`)];
    return `if (${key.map((byte, i) => `bytes[at + ${i}] === ${byte}`).join(' && ')}) {
      scanner.at = at + ${key.length};
      ${member(program, node, `result[${literal(name)}] = item`, CLOSE_OBJECT)}
      at = scanner.at;
    }`;
  });
  return `const result = {};
    if (bytes[++scanner.at] === ${CLOSE_OBJECT}) { scanner.at++; return result; }
    for (;;) {
      const start = scanner.at;
      let at = start;
      ${known.join('\n')}
      if (at > start) continue;
      const key = bytes[at] === ${QUOTE} ? scanner.string() : undefined;
      if (key === undefined || bytes[scanner.at++] !== ${COLON}) return;
      ${member(program, rest, `${program.constant(setProperty)}(result, key, item)`, CLOSE_OBJECT)}
    }`;
}
