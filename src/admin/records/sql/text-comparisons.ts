/**
 * Finds the comparisons in which the JSON quotes of a topic's `key` or `msg` matter. An expression that it does not
 * understand takes part in none.
 */
import { getOrCreate } from '../../../base/maps.ts';
import { parseSyntax } from './parser.ts';
import { findScopes, type Scope, type Scopes, type TableReference } from './scopes.ts';
import type { Statement } from './statement.ts';
import { COLUMNS, type QueryNode, type SqlNode, type SyntaxTree, withoutParentheses } from './syntax-tree.ts';
import { is, type Token } from './tokens.ts';
import { itemName, ValueKinds } from './value-kinds.ts';

export interface TextColumn {
  readonly topic: string;
  readonly column: 'key' | 'msg';
}

/** Where compared text comes from. `plain` is a field, a literal or other text without quotes. */
export type Origin = TextColumn | 'plain';
type Pair = readonly [Origin | undefined, Origin | undefined];

/** These functions keep the quotes of their first argument. */
const KEEPING = new Set('lower upper trim ltrim rtrim replace coalesce ifnull nullif min max lag lead'.split(' '));
const UNQUOTING = new Set(['unquote', 'json', 'json_extract']);
const QUOTE_CODE = '34';
/** The ends of a pattern that allow for a quote. */
const OPEN_START = /^(?:[%*"]|\[\^?")/;
const OPEN_END = /(?:[%*"]|"\])$/;
/** The analysis runs outside the worker and its time limit, so the statement's length and the work are limited. */
const MAX_TOKENS = 2_000;
const MAX_VISITS = 20_000;

const hasQuote = (node: SqlNode): boolean => node.type === 'string' && node.text.includes('"');
const isLiteral = (node: SqlNode): boolean => ['string', 'number'].includes(withoutParentheses(node).type);

/** Whether the nodes have the form `coalesce(key, 'none')` and `'none'`. */
function isDefaultOf({ type, children: [, fallback] }: SqlNode, literal: SqlNode): boolean {
  return type === 'call' && fallback?.type === 'string' && literal.type === 'string' && fallback.text === literal.text;
}

/** Returns the literal with which a pattern starts (0) or ends (-1), as in `'%' || key` and `printf('%%%s', key)`. */
function edgeOf(node: SqlNode | undefined, side: 0 | -1): string {
  if (node === undefined || node.type === 'string') return node?.text ?? '';
  if (node.type !== 'call' || !['printf', 'format'].includes(node.name)) return edgeOf(node.children.at(side), side);
  return edgeOf(node.children[0], side).replace(/%(.)/g, '$1');
}

const allowsQuotes = (pattern: SqlNode): boolean =>
  OPEN_START.test(edgeOf(pattern, 0)) && OPEN_END.test(edgeOf(pattern, -1));

/** Returns the values of a row or of a subquery's result. */
function valuesOf(node: SqlNode): readonly (SqlNode | undefined)[] {
  const inner = withoutParentheses(node);
  if (inner.type === 'query') return inner.selects[0]?.map(({ value }) => value) ?? [];
  return inner.type === 'explicit' && inner.children.length > 1 ? inner.children : [inner];
}

class ComparisonFinder {
  readonly pairs: Pair[] = [];
  readonly #columns: readonly TextColumn[];
  readonly #tree: SyntaxTree;
  readonly #kinds: ValueKinds;
  readonly #scopes: Scopes;
  readonly #tokens: readonly Token[];
  /** Token indexes and queries by their position. */
  readonly #indexes: ReadonlyMap<number, number>;
  readonly #queries: ReadonlyMap<number, QueryNode>;
  #visits = 0;

  constructor({ sql, tokens }: Statement, columns: readonly TextColumn[]) {
    this.#columns = columns;
    this.#tree = parseSyntax(sql);
    this.#kinds = new ValueKinds(this.#tree);
    this.#scopes = findScopes(tokens);
    this.#tokens = tokens;
    this.#indexes = new Map(tokens.map(({ start }, index) => [start, index]));
    this.#queries = new Map(this.#tree.queries.keys().map((query) => [query.start, query]));
    for (const scope of new Set(this.#scopes.at.values())) this.#addJoins(scope);
    this.#addWithin(this.#tree.root);
  }

  #addJoins({ tables }: Scope): void {
    for (const [index, table] of tables.entries()) {
      for (const name of table.using === 'natural' ? COLUMNS : table.using)
        this.pairs.push([this.#inTables(tables.slice(0, index), name), this.#inTables([table], name)]);
    }
  }

  #addWithin(node: SqlNode): void {
    const [subject, ...others] = node.children;
    if (node.type === 'query') this.#addCompound(node);
    else if (subject !== undefined && others[0] !== undefined) this.#addOperator(node, subject, others as [SqlNode]);
    for (const child of node.children) this.#addWithin(child);
  }

  #addCompound({ selects }: QueryNode): void {
    const [first, ...later] = selects.map((items) => {
      const { isCompared, tables } = this.#scopes.at.get(items[0]?.value?.start ?? -1) ?? {};
      // A literal that is selected from a table is a label, such as 'total'.
      const values = items.map(({ value }) => (value && tables?.length && isLiteral(value) ? undefined : value));
      return { isCompared, values };
    });
    for (const { isCompared, values } of later) if (isCompared) this.#addRows(first?.values ?? [], values);
  }

  #addOperator({ type }: SqlNode, subject: SqlNode, others: readonly [SqlNode, ...SqlNode[]]): void {
    const [second] = others;
    if (type === 'like' && !allowsQuotes(second))
      this.pairs.push([this.#originOf(subject), this.#originOf(second) ?? 'plain']);
    if (!['=', 'is', 'in'].includes(type) && !is(this.#tokenAt(second, -1), 'in')) return;
    // These equalities follow the rules of filters, which ignore the quotes, or only test for null.
    const ignoresQuotes = (a: SqlNode, b: SqlNode) =>
      isLiteral(b) && (this.#kinds.of(a) === 'stored' || isDefaultOf(a, b));
    const left = valuesOf(subject);
    for (const other of others)
      if (!ignoresQuotes(subject, other) && !ignoresQuotes(other, subject)) this.#addRows(left, valuesOf(other));
  }

  #addRows(left: readonly (SqlNode | undefined)[], right: readonly (SqlNode | undefined)[]): void {
    for (const [index, value] of right.entries()) this.pairs.push([this.#originOf(left[index]), this.#originOf(value)]);
  }

  #originOf(node: SqlNode | undefined): Origin | undefined {
    if (node === undefined || this.#visits > MAX_VISITS) return undefined;
    this.#visits += 1 + node.children.length;
    const [first, second] = node.children;
    switch (node.type) {
      case 'string':
        return hasQuote(node) || node.text === '' ? undefined : 'plain';
      case 'number':
      case 'extraction':
        return 'plain';
      case 'column':
        return this.#ofColumn(node, node.name, node.isQualified ? this.#tokenAt(node)?.text : undefined);
      case 'call':
        return this.#ofCall(node.name, node.children);
      case 'query':
        return this.#originOf(valuesOf(node)[0]);
      case 'group':
      case 'collate':
        return this.#originOf(first);
      case 'textual':
        if (second === undefined || node.children.some(hasQuote) || !is(this.#tokenAt(second, -1), '||'))
          return undefined;
        return this.#ofConcatenation(node.children);
      default:
        return second === undefined && is(this.#tokenAt(node), 'cast') ? this.#originOf(first) : undefined;
    }
  }

  #ofConcatenation(parts: readonly SqlNode[]): Origin | undefined {
    return this.#originOf(parts.find((part) => !isLiteral(part)) ?? parts[0]);
  }

  #ofCall(name: string, args: readonly SqlNode[]): Origin | undefined {
    if (UNQUOTING.has(name)) return 'plain';
    if (name === 'char')
      return args.every((code) => code.type === 'number' && code.text !== QUOTE_CODE) ? 'plain' : undefined;
    if (args.some(hasQuote)) return name === 'trim' ? 'plain' : undefined;
    if (name === 'concat') return this.#ofConcatenation(args);
    const [text, from] = args;
    const isPrefix = name.startsWith('substr') && from?.type === 'number' && from.text === '1';
    const keepsQuotes = KEEPING.has(name) && (!/trim|replace/.test(name) || args.slice(1).every(isLiteral));
    return isPrefix || keepsQuotes ? this.#originOf(text) : undefined;
  }

  #ofColumn({ start }: SqlNode, name: string, qualifier: string | undefined): Origin | undefined {
    for (let scope = this.#scopes.at.get(start); scope !== undefined; scope = scope.outer) {
      const tables = scope.tables.filter(
        ({ target, alias }) => qualifier === undefined || qualifier === alias || qualifier === target,
      );
      if (tables.length === 0) continue;
      const [definition, other] = this.#kinds.definitionsOf(name);
      const isAlias =
        qualifier === undefined && other === undefined && definition !== undefined && definition.end <= start;
      return this.#inTables(tables, name) ?? (isAlias ? this.#originOf(definition) : undefined);
    }
    return undefined;
  }

  #inTables(tables: readonly TableReference[], name: string): Origin | undefined {
    for (const { target } of tables) {
      if (++this.#visits > MAX_VISITS) return undefined;
      const start = typeof target === 'number' ? target : this.#scopes.named.get(target);
      const origin =
        start === undefined
          ? this.#columns.find(({ topic, column }) => column === name && topic.toLowerCase() === target)
          : this.#inQuery(this.#queries.get(start), name);
      if (origin !== undefined) return origin;
    }
    return undefined;
  }

  /** A compound query is judged by its first SELECT. */
  #inQuery(query: QueryNode | undefined, name: string): Origin | undefined {
    const items = query?.selects[0];
    if (query === undefined || items === undefined) return undefined;
    this.#visits += items.length;
    const index = (this.#tree.queries.get(query) ?? items.map(itemName)).indexOf(name);
    if (index >= 0) return this.#originOf(items[index]?.value);
    const { tables = [] } = this.#scopes.at.get(query.start) ?? {};
    return tables.length === 1 && items.some(({ value }) => value === undefined)
      ? this.#inTables(tables, name)
      : undefined;
  }

  #tokenAt({ start }: SqlNode, shift = 0): Token | undefined {
    return this.#tokens[(this.#indexes.get(start) ?? Number.NaN) + shift];
  }
}

/** Returns what each of the columns is compared with. Throws if the statement is invalid. */
export function findTextComparisons(
  statement: Statement,
  columns: readonly TextColumn[],
): Map<TextColumn, Set<Origin>> {
  const compared = new Map<TextColumn, Set<Origin>>();
  if (statement.tokens.length > MAX_TOKENS) return compared;
  for (const [a, b] of new ComparisonFinder(statement, columns).pairs) {
    if (a === undefined || b === undefined || a === b) continue;
    if (a !== 'plain') getOrCreate(compared, a, () => new Set()).add(b);
    if (b !== 'plain') getOrCreate(compared, b, () => new Set()).add(a);
  }
  return compared;
}
