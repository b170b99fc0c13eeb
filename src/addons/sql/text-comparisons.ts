/**
 * Finds the operations in which the JSON quotes of a topic's `key` or `msg` matter. A function that inspects the text,
 * such as `length`, counts as a comparison with plain text.
 */
import { isQuotedDocument, type TextTest } from '../../base/json-escapes.ts';
import { getOrCreate } from '../../base/maps.ts';
import { parseSyntax } from './parser.ts';
import { withMembers } from './scopes.ts';
import type { Statement } from './statement.ts';
import { affectsLike, hasUnusualForm, isEscapedOrPadded } from './string-forms.ts';
import type { QueryNode, SqlNode } from './syntax-tree.ts';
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
import { is, type Token } from './tokens.ts';

/** What a statement does with a column. */
export interface ColumnUse {
  readonly comparedWith: Set<Origin>;
  /** A cell that passes one of these tests can change the result, whatever it is compared with. */
  readonly tests: Set<TextTest>;
}

type CallNode = Extract<SqlNode, { type: 'call' }>;

/** These functions expect JSON, or do not read the text. */
const ACCEPTS_QUOTES = /^(?:json.*|count|typeof)$/;
const READS_FIELDS = /^(?:jsons?|jsonb?_extract)$/;
/** These functions can remove the quotes, but they do not resolve escapes. */
const EDITS_TEXT = /^(?:[lr]?trim|replace)$/;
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
/** The total length of the patterns that are tried on the records. Beyond it, any escape causes a warning. */
const MAX_PATTERN_LENGTH = 100;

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
  readonly uses = new Map<TextColumn, ColumnUse>();
  #pairs = 0;
  #patternLength = 0;
  readonly #origins: TextOrigins;

  constructor({ sql }: Statement, columns: readonly TextColumn[]) {
    const tree = parseSyntax(sql);
    this.#origins = new TextOrigins(tree, columns);
    this.#addJoins();
    this.#addWithin(tree.root);
  }

  get isComplete(): boolean {
    return this.#pairs <= MAX_PAIRS && !this.#origins.isIncomplete;
  }

  #useOf(column: TextColumn): ColumnUse {
    return getOrCreate(this.uses, column, () => ({ comparedWith: new Set(), tests: new Set() }));
  }

  #add(left: Origins, right: Origins): void {
    this.#pairs += left.length * right.length;
    if (this.#pairs > MAX_PAIRS) return;
    if (left.length > 0 && right.length > 0) this.#addTest([...left, ...right], hasUnusualForm);
    for (const a of left) {
      for (const b of right.filter((origin) => origin !== a)) {
        if (a !== 'plain') this.#useOf(a).comparedWith.add(b);
        if (b !== 'plain') this.#useOf(b).comparedWith.add(a);
      }
    }
  }

  #addTest(origins: Origins, test: TextTest): void {
    for (const origin of origins) if (origin !== 'plain') this.#useOf(origin).tests.add(test);
  }

  #addJoins(): void {
    const { columns } = this.#origins.kinds.resolver;
    const lists = columns.scopes.all.flatMap(({ tables }) => [
      tables,
      ...withMembers(tables).map(({ members = [] }) => members),
    ]);
    for (const [left, right] of lists.flatMap((tables) => [...columns.join(tables).shared.values()].flat()))
      if (this.isComplete) this.#add(this.#origins.ofColumn(left), this.#origins.ofColumn(right));
  }

  #addWithin(node: SqlNode): void {
    const [subject] = node.children as [SqlNode];
    if (node.type === 'query') this.#addCompound(node);
    else if (node.type === 'call') this.#addCall(node);
    else if (node.type === 'like') this.#addPattern(node);
    else if (node.type === 'extraction') this.#addTest(this.#origins.of(subject), isQuotedDocument);
    else if (this.#convertsToNumbers(node)) this.#add(this.#originsOf(node.children), PLAIN);
    for (const other of this.#comparedWithSubject(node)) this.#addComparison(node, subject, other);
    for (const child of node.children) this.#addWithin(child);
  }

  #originsOf(nodes: readonly SqlNode[]): Origins {
    return [...new Set(nodes.flatMap((node) => this.#origins.of(node)))];
  }

  #addCall(call: CallNode): void {
    const args = this.#originsOf(call.children.slice(0, call.arity));
    if (READS_FIELDS.test(call.name)) this.#addTest(args, isQuotedDocument);
    else if (COMPARING_FUNCTIONS.includes(call.name) && (call.arity > 1 || args.length > 1)) this.#add(args, args);
    else if (readsQuotes(call)) this.#add(args, PLAIN);
    else if (EDITS_TEXT.test(call.name)) this.#addTest(args, isEscapedOrPadded);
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

  #addPattern(node: SqlNode): void {
    const [subject, pattern] = node.children as [SqlNode, SqlNode];
    const [text, wanted] = [this.#origins.of(subject), this.#origins.of(pattern)];
    if (!allowsQuotes(pattern)) this.#add(text, wanted.length > 0 ? wanted : PLAIN);
    // The quotes of a column become part of the pattern.
    else this.#add(wanted, PLAIN);
    if (text.some((origin) => origin !== 'plain')) this.#addTest(text, this.#likeCheck(node) ?? isEscapedOrPadded);
  }

  /** Returns an exact test for the form `msg like 'pattern'`. */
  #likeCheck({ children }: SqlNode): TextTest | undefined {
    const [subject, pattern, escapeCharacter] = children as [SqlNode, SqlNode, SqlNode?];
    const changesCase = subject.type === 'call' && ['lower', 'upper'].includes(subject.name);
    if (this.#origins.kinds.of((changesCase && subject.children[0]) || subject) !== 'stored') return undefined;
    if (pattern.type !== 'string' || escapeCharacter || !is(this.#origins.tokenAt(pattern, -1), 'like'))
      return undefined;
    this.#patternLength += pattern.text.length;
    return this.#patternLength > MAX_PATTERN_LENGTH ? undefined : affectsLike(pattern.text);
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
    // `in (select …)` has the type `numeric`, and is left to SQLite.
    const ignoresQuotes = (a: SqlNode, b: SqlNode) =>
      type !== 'numeric' &&
      isLiteral(b) &&
      (this.#origins.kinds.of(a) === 'stored' || (type === '=' && isDefaultOf(a, b)));
    if (right.type === 'null' || ignoresQuotes(left, right) || ignoresQuotes(right, left)) return;
    const [first, second] = [this.#origins.ofRow(left), this.#origins.ofRow(right)];
    this.#addRows(first, second);
    // The query has added the quotes of one side, but perhaps not the escapes.
    if ([...first, ...second].some(({ length }) => length === 0))
      this.#addTest([...first, ...second].flat(), isEscapedOrPadded);
  }

  #addRows(left: Row, right: Row): void {
    for (const [index, origins] of right.entries()) this.#add(left[index] ?? [], origins);
  }
}

/** Whether the tokens can refer to the column other than in `unquote(key)` or `unquote(t.key)`. An alias does not. */
function mayUseQuotes(tokens: readonly Token[], column: string): boolean {
  const hasSeveralSelects = tokens.filter((token) => is(token, 'select')).length > 1;
  return tokens.some((token, i) => {
    if (is(token, '*')) return hasSeveralSelects && is(tokens[i + 1], ',', 'from');
    if (token.kind === 'string' || token.text.toLowerCase() !== column) return is(token, 'natural');
    if (is(tokens[i - 1], 'as', ')')) return false;
    const start = is(tokens[i - 1], '.') ? i - 2 : i;
    return !(is(tokens[start - 2], 'unquote') && is(tokens[start - 1], '(') && is(tokens[i + 1], ')'));
  });
}

/**
 * Returns the uses of the columns. A statement that cannot be analyzed is assumed to compare a column with plain text
 * wherever it does not pass the column to `unquote`. Throws if the statement is invalid.
 */
export function findTextComparisons(statement: Statement, columns: readonly TextColumn[]): Map<TextColumn, ColumnUse> {
  const finder = statement.tokens.length > MAX_TOKENS ? undefined : new ComparisonFinder(statement, columns);
  if (finder?.isComplete) return finder.uses;
  const names = ['key', 'msg'].filter((name) => mayUseQuotes(statement.tokens, name));
  const use: ColumnUse = { comparedWith: new Set(PLAIN), tests: new Set() };
  return new Map(columns.filter(({ column }) => names.includes(column)).map((column) => [column, use]));
}
