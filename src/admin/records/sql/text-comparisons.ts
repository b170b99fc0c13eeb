/**
 * Finds the operations in which the JSON quotes of a topic's `key` or `msg` matter. A function that inspects the text,
 * such as `length`, counts as a comparison with plain text.
 */
import { getOrCreate } from '../../../base/maps.ts';
import { parseSyntax } from './parser.ts';
import { findScopes, type Scope } from './scopes.ts';
import type { Statement } from './statement.ts';
import { COLUMNS, type QueryNode, type SqlNode } from './syntax-tree.ts';
import {
  hasQuote,
  isLiteral,
  KEEPS_QUOTES,
  mergedRows,
  type Origin,
  type Origins,
  PLAIN,
  type Row,
  type TextColumn,
  TextOrigins,
} from './text-origins.ts';
import { is } from './tokens.ts';

type CallNode = Extract<SqlNode, { type: 'call' }>;

/** These functions expect JSON, or do not read the text. */
const ACCEPTS_QUOTES = /^(?:json.*|count|typeof)$/;
const READS_FIELDS = /^(?:jsons?|jsonb?_extract)$/;
const FORMATTERS = ['printf', 'format'];
const COMPARISONS = ['=', '<', '<=', '>', '>=', 'is', 'in', 'between'];
const COMPARING_FUNCTIONS = ['nullif', 'min', 'max'];
const ARITHMETIC = ['+', '-', '*', '/', '%', '&', '|', '<<', '>>', '~'];
/** The ends of a pattern that allow for a quote. */
const OPEN_START = /^(?:[%*"]|\[\^?")/;
const OPEN_END = /(?:[%*"]|"\])$/;
/** The parts of a pattern that can match JSON syntax instead of the content. */
const MATCHES_SYNTAX = [
  // A wildcard for one character at either end.
  /^(?:%+_|\*+\?)|(?:_%+|\?\*+)$/,
  // A negated class, or a backslash.
  /\[\^[^"]|\\(?!_)/,
  // A quote on its own or in a class.
  /^[%*]+(?:"|\[[^"]*"[^\]]*\])[%*]+$/,
  // A quoted word at either end of the content.
  /^"[^"]*".|."[^"]*"$/s,
];
/** The analysis runs outside the worker and its time limit, so the statement's length and the work are limited. */
const MAX_TOKENS = 2_000;
const MAX_PAIRS = 50_000;

/** Whether the nodes have the form `coalesce(key, 'none')` and `'none'`. An empty default is also meant to equal empty text. */
function isDefaultOf({ type, children: [, fallback] }: SqlNode, literal: SqlNode): boolean {
  return (
    type === 'call' &&
    fallback?.type === 'string' &&
    literal.type === 'string' &&
    fallback.text === literal.text &&
    literal.text !== ''
  );
}

/** Returns the literal with which a pattern starts (0) or ends (-1), as in `'%' || key` and `printf('%%%s', key)`. */
function edgeOf(node: SqlNode | undefined, side: 0 | -1): string {
  if (node === undefined || node.type === 'string') return node?.text ?? '';
  if (node.type !== 'call' || !FORMATTERS.includes(node.name)) return edgeOf(node.children.at(side), side);
  return edgeOf(node.children[0], side).replace(/%(.)/g, '$1');
}

/** Whether a function treats the quotes of its arguments as content. */
function readsQuotes({ name, children }: CallNode): boolean {
  const [first] = children;
  // A concatenation is no longer a JSON string.
  if (name === 'unquote') return first?.type === 'textual';
  if (name.endsWith('trim')) return !children.some(hasQuote);
  // Unlike `%s`, conversions such as `%d` and `%.3s` read the characters.
  if (FORMATTERS.includes(name) && first?.type === 'string') return first.text.replace(/%[%s]/g, '').includes('%');
  return !KEEPS_QUOTES.has(name) && !ACCEPTS_QUOTES.test(name);
}

function allowsQuotes(pattern: SqlNode): boolean {
  const [start, end] = [edgeOf(pattern, 0), edgeOf(pattern, -1)];
  return (
    OPEN_START.test(start) && OPEN_END.test(end) && !MATCHES_SYNTAX.some((part) => part.test(start) || part.test(end))
  );
}

class ComparisonFinder {
  readonly compared = new Map<TextColumn, Set<Origin>>();
  /** Beyond MAX_PAIRS, `compared` is incomplete. */
  pairs = 0;
  readonly #origins: TextOrigins;

  constructor({ sql, tokens }: Statement, columns: readonly TextColumn[]) {
    const tree = parseSyntax(sql);
    const scopes = findScopes(tokens);
    this.#origins = new TextOrigins(tokens, tree, scopes, columns);
    for (const scope of scopes.all) this.#addJoins(scope);
    this.#addWithin(tree.root);
  }

  #add(left: Origins, right: Origins): void {
    this.pairs += left.length * right.length;
    if (this.pairs > MAX_PAIRS) return;
    for (const a of left) {
      for (const b of right.filter((origin) => origin !== a)) {
        if (typeof a !== 'string') getOrCreate(this.compared, a, () => new Set()).add(b);
        if (typeof b !== 'string') getOrCreate(this.compared, b, () => new Set()).add(a);
      }
    }
  }

  #addJoins({ tables }: Scope): void {
    for (const [index, table] of tables.entries()) {
      for (const name of table.using === 'natural' ? COLUMNS : table.using)
        this.#add(this.#origins.inTables(tables.slice(0, index), name), this.#origins.inTables([table], name));
    }
  }

  #addWithin(node: SqlNode): void {
    const [subject, second] = node.children as [SqlNode, SqlNode];
    if (node.type === 'query') this.#addCompound(node);
    else if (node.type === 'call') this.#addCall(node);
    else if (node.type === 'like') this.#addPattern(subject, second);
    else if (node.type === 'extraction') this.#add(this.#origins.of(subject), ['path']);
    else if (this.#convertsToNumbers(node)) this.#add(this.#originsOf(node.children), PLAIN);
    for (const other of this.#comparedWithSubject(node)) this.#addComparison(node, subject, other);
    for (const child of node.children) this.#addWithin(child);
  }

  #originsOf(nodes: readonly SqlNode[]): Origins {
    return [...new Set(nodes.flatMap((node) => this.#origins.of(node)))];
  }

  #addCall(call: CallNode): void {
    const args = this.#originsOf(call.children.slice(0, call.arity));
    if (READS_FIELDS.test(call.name)) this.#add(args, ['path']);
    else if (COMPARING_FUNCTIONS.includes(call.name)) this.#add(args, args);
    else if (readsQuotes(call)) this.#add(args, PLAIN);
  }

  #addCompound(query: QueryNode): void {
    const scopes = this.#origins.scopesOf(query);
    if (scopes.every(({ combination }) => combination === undefined)) return;
    const isUnion = scopes.every(({ combination }) => combination !== 'filter');
    let earlier: Row = [];
    for (const [i, all] of this.#origins.ofSelects(query).entries()) {
      // In a union, a literal that is selected from a table is a label, such as 'total'.
      const isLabel = (value: SqlNode | undefined) => isUnion && scopes[i]?.tables.length && value && isLiteral(value);
      const row = all.map((origins, index) => (isLabel(query.selects[i]?.[index]?.value) ? [] : origins));
      if (scopes[i]?.combination !== undefined) this.#addRows(earlier, row);
      earlier = mergedRows(earlier, row);
    }
  }

  #addPattern(subject: SqlNode, pattern: SqlNode): void {
    const [text, wanted] = [this.#origins.of(subject), this.#origins.of(pattern)];
    if (!allowsQuotes(pattern)) this.#add(text, wanted.length > 0 ? wanted : PLAIN);
    // The quotes of a column become part of the pattern.
    else this.#add(wanted, PLAIN);
  }

  #comparedWithSubject(node: SqlNode): readonly SqlNode[] {
    const others = node.children.slice(1);
    if (node.type === 'case') return others.filter((_, i) => node.hasSubject && i % 2 === 0 && i < others.length - 1);
    const isInSubquery = node.type === 'numeric' && others.some((one) => is(this.#origins.tokenAt(one, -1), 'in'));
    return isInSubquery || COMPARISONS.includes(node.type) ? others : [];
  }

  /** Whether the node is a truth test, arithmetic or a numeric cast, whose operand follows a parenthesis. */
  #convertsToNumbers({ type, start, children }: SqlNode): boolean {
    if (type !== 'numeric') return type === 'condition';
    return children.some((child) => child.start > start && is(this.#origins.tokenAt(child, -1), '(', ...ARITHMETIC));
  }

  #addComparison({ type }: SqlNode, left: SqlNode, right: SqlNode): void {
    // These comparisons follow the rules of filters, which ignore the quotes, or only test for null.
    const ignoresQuotes = (a: SqlNode, b: SqlNode) =>
      isLiteral(b) && (this.#origins.kinds.of(a) === 'stored' || (type === '=' && isDefaultOf(a, b)));
    if (!ignoresQuotes(left, right) && !ignoresQuotes(right, left))
      this.#addRows(this.#origins.ofRow(left), this.#origins.ofRow(right));
  }

  #addRows(left: Row, right: Row): void {
    for (const [index, origins] of right.entries()) this.#add(left[index] ?? [], origins);
  }
}

/**
 * Returns what each of the columns is compared with. A statement that is too large to analyze is assumed to compare them
 * with plain text, unless it calls `unquote`. Throws if the statement is invalid.
 */
export function findTextComparisons(
  statement: Statement,
  columns: readonly TextColumn[],
): Map<TextColumn, Set<Origin>> {
  const finder = statement.tokens.length > MAX_TOKENS ? undefined : new ComparisonFinder(statement, columns);
  if (finder !== undefined && finder.pairs <= MAX_PAIRS) return finder.compared;
  const unquotes = statement.tokens.some((token) => is(token, 'unquote'));
  return new Map(unquotes ? [] : columns.map((column) => [column, new Set(PLAIN)]));
}
