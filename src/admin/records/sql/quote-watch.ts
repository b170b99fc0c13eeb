/**
 * Detects joins that miss rows because of JSON quotes. A key or value with a string schema is decoded as `"a"`, which
 * SQLite finds equal to neither the field `a` nor the plain key `a`. Comparisons with literals ignore the quotes.
 */
import { tryOr } from '../../../base/try-or.ts';
import { parseSyntax } from './parser.ts';
import type { Chunk } from './row-chunks.ts';
import type { Statement } from './statement.ts';
import type { SqlNode, SyntaxTree } from './syntax-tree.ts';
import type { TableLayout } from './table-layout.ts';
import { is, type Token } from './tokens.ts';
import { ValueKinds } from './value-kinds.ts';

const TEXT_COLUMNS = ['key', 'msg'] as const;
type TextColumn = (typeof TEXT_COLUMNS)[number];

const KEEPS_QUOTES = ['lower', 'upper', 'coalesce', 'ifnull', 'min', 'max'];
const LITERALS = ['string', 'number', 'boolean', 'null'];

/** A column of one topic, and the forms of text that it has had. */
interface Source {
  readonly topic: string;
  readonly column: TextColumn;
  hasQuoted: boolean;
  hasPlain: boolean;
}

/** What one side of an equality may hold. `plain` stands for a field or a computed value. */
type Side = readonly (Source | 'plain')[];
type Equality = readonly [Side, Side];

/** Resolves names without scopes, so a name that is ambiguous stands for all of its meanings. */
class EqualityFinder {
  readonly #tokens: readonly Token[];
  readonly #kinds: ValueKinds;
  readonly #sources: readonly Source[];

  constructor({ tokens }: Statement, tree: SyntaxTree, sources: readonly Source[]) {
    this.#tokens = tokens;
    this.#kinds = new ValueKinds(tree);
    this.#sources = sources;
  }

  within(node: SqlNode): Equality[] {
    const own = this.#comparedBy(node).flatMap(([first, ...others]) =>
      others.map((other): Equality => [this.#sideOf(first), this.#sideOf(other)]),
    );
    return [...own, ...node.children.flatMap((child) => this.within(child))];
  }

  /** The syntax tree has no nodes for USING and NATURAL. */
  ofNamedColumns(): Equality[] {
    const tokens = this.#tokens;
    const names = tokens.flatMap((token, at) => {
      if (!is(token, 'using')) return is(token, 'natural') ? TEXT_COLUMNS : [];
      const end = tokens.findIndex((later, i) => i > at && is(later, ')'));
      return tokens
        .slice(at + 2, end)
        .filter(({ kind }) => kind !== 'symbol')
        .map(({ text }) => text);
    });
    return names.map((name) => this.#ofName(name, new Set())).map((side) => [side, side]);
  }

  /** Returns lists of expressions, of which the first is compared with each of the others. */
  #comparedBy(node: SqlNode): (readonly (SqlNode | undefined)[])[] {
    const { type, children } = node;
    if (type === '=' || type === 'is' || type === 'in') return [children];
    if (type === 'numeric')
      return is(
        this.#tokens.findLast(({ end }) => end <= (children[1]?.start ?? 0)),
        'in',
      )
        ? [children]
        : [];
    if (type !== 'query' || !this.#tokensOf(node).some((token) => is(token, 'intersect', 'except'))) return [];
    return (node.selects[0] ?? []).map((_, index) => node.selects.map((items) => items[index]?.value));
  }

  #sideOf(node: SqlNode | undefined, seenNames = new Set<string>()): Side {
    if (node === undefined || LITERALS.includes(node.type)) return [];
    if (node.type === 'query') return node.selects.flatMap(([item]) => this.#sideOf(item?.value, seenNames));
    const tokens = this.#tokensOf(node);
    if (node.type === 'column') {
      const qualifier = node.isQualified ? tokens.at(-3)?.text : this.#tableAt(tokens[0] as Token);
      const own = this.#sources.filter(({ topic, column }) => column === node.name && this.#isNamed(topic, qualifier));
      return own.length > 0 ? own : this.#ofName(node.name, seenNames);
    }
    const keepsQuotes =
      node.type === 'call'
        ? KEEPS_QUOTES.includes(node.name)
        : ['group', 'collate', 'explicit'].includes(node.type) || is(tokens[0], '+');
    if (keepsQuotes) return node.children.flatMap((child) => this.#sideOf(child, seenNames));
    const isQuote = (token: Token) => token.kind === 'string' && token.text.includes('"');
    const addsQuotes = tokens.some(
      (token) => is(token, 'json_quote', '->') || (node.type === 'textual' && isQuote(token)),
    );
    return addsQuotes ? [] : ['plain'];
  }

  #ofName(name: string, seenNames: Set<string>): Side {
    if (seenNames.has(name)) return [];
    seenNames.add(name);
    const definitions = this.#kinds.definitionsOf(name);
    const columns = this.#sources.filter(({ column }) => column === name);
    if (definitions.length + columns.length === 0) return ['plain'];
    // `select trim(key) as key from users` hides the column of that topic.
    const hidden = definitions.map((value) => this.#tableAt(this.#tokensOf(value)[0] as Token));
    const visible = columns.filter(({ topic }) => !hidden.includes(topic.toLowerCase()));
    return [...visible, ...definitions.flatMap((value) => this.#sideOf(value, seenNames))];
  }

  /** Returns the first table of the SELECT that contains the token. With a second topic, the name would be ambiguous. */
  #tableAt(token: Token): string | undefined {
    const tokens = this.#tokens;
    let { depth } = token;
    for (let at = tokens.indexOf(token); at >= 0; at--) {
      const earlier = tokens[at] as Token;
      depth = Math.min(depth, earlier.depth);
      if (earlier.depth === depth && is(earlier, 'select'))
        return tokens.find((later, i) => i > at && later.depth === depth && is(tokens[i - 1], 'from'))?.text;
    }
    return undefined;
  }

  /** Whether the qualifier is the topic's name or an alias of it. */
  #isNamed(topic: string, qualifier: string | undefined): boolean {
    const [tokens, name] = [this.#tokens, topic.toLowerCase()];
    if (qualifier === undefined || qualifier === name) return qualifier === name;
    return tokens.some(
      ({ text }, at) => text === name && tokens[at + (is(tokens[at + 1], 'as') ? 2 : 1)]?.text === qualifier,
    );
  }

  #tokensOf({ start, end }: SqlNode): Token[] {
    return this.#tokens.filter((token) => token.start >= start && token.end <= end);
  }
}

export class QuoteWatch {
  readonly #layout: TableLayout;
  /** Each equality occurs in both directions. */
  readonly #equalities: readonly Equality[];
  readonly #compared: readonly Source[];

  constructor(statement: Statement, layout: TableLayout) {
    this.#layout = layout;
    const columns = TEXT_COLUMNS.filter((column) => layout.columns.includes(column));
    const sources = [...new Set(statement.tables)].flatMap((topic) =>
      columns.map((column): Source => ({ topic, column, hasQuoted: false, hasPlain: false })),
    );
    const find = (): Equality[] => {
      const tree = parseSyntax(statement.sql);
      const finder = new EqualityFinder(statement, tree, sources);
      return [...finder.within(tree.root), ...finder.ofNamedColumns()];
    };
    // SQLite reports a syntax error.
    const found = sources.length === 0 ? [] : tryOr(find, []);
    this.#equalities = found.flatMap(([a, b]): Equality[] =>
      a.length > 0 && b.length > 0
        ? [
            [a, b],
            [b, a],
          ]
        : [],
    );
    this.#compared = sources.filter((source) => this.#equalities.some(([side]) => side.includes(source)));
  }

  observe(topic: string, { cells }: Chunk): void {
    const { columns, fields, isMerged } = this.#layout;
    const width = columns.length + fields.length + Number(isMerged);
    for (const source of this.#compared) {
      if (source.topic !== topic) continue;
      for (let at = columns.indexOf(source.column); at < cells.length; at += width) {
        const cell = cells[at];
        if (typeof cell !== 'string') continue;
        if (cell.length > 1 && cell.startsWith('"') && cell.endsWith('"')) source.hasQuoted = true;
        else source.hasPlain = true;
      }
    }
  }

  /** Returns the topic's columns whose quoted text the query compares with text that has no quotes. */
  mismatchesOf(topic: string): TextColumn[] {
    const meetsPlain = (source: Source) =>
      this.#equalities.some(
        ([side, other]) => side.includes(source) && other.some((one) => one === 'plain' || one.hasPlain),
      );
    return this.#compared
      .filter((source) => source.topic === topic && source.hasQuoted && meetsPlain(source))
      .map(({ column }) => column);
  }
}
