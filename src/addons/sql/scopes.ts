/** Finds the tables of each SELECT, which the syntax tree omits. It takes one pass over the tokens. */
import { ENDS_FROM, is, opensQuery, partnersOf, type Token } from './tokens.ts';

export interface TableReference {
  /** The name of a topic, a WITH query or a function. Undefined for a subquery or a join in parentheses. */
  readonly name: string | undefined;
  readonly isFunction: boolean;
  /** Its position in the statement's text. */
  readonly start: number;
  /** The position at which its subquery or WITH query starts. */
  queryStart: number | undefined;
  /** The tables of a join in parentheses. */
  readonly members: TableReference[] | undefined;
  readonly alias: string | undefined;
  /** The columns on which it is joined with the earlier tables. */
  using: ReadonlySet<string> | 'natural';
  /** The side of the join that supplies the values of those columns. */
  readonly side: 'left' | 'right' | 'full';
}

export interface Scope {
  /** The next scope whose columns it can use. A subquery in FROM skips the SELECT that it belongs to. */
  readonly outer: Scope | undefined;
  readonly depth: number;
  readonly tables: TableReference[];
  /** The position of SELECT. */
  readonly start: number;
  /**
   * How its rows are compared with the earlier rows of a compound query. `filter` is INTERSECT or EXCEPT. `merge` is
   * UNION, or a UNION ALL whose rows an outer query may group.
   */
  readonly combination: 'filter' | 'merge' | undefined;
}

export interface Scopes {
  readonly all: readonly Scope[];
  /** By the position of each token. */
  readonly at: ReadonlyMap<number, Scope>;
}

/** The statement, or a part of it in parentheses. */
interface Block {
  readonly outer: Block | undefined;
  /** The position at which each of its WITH queries starts. */
  readonly named: Map<string, number | undefined>;
  /** The outer scope of its SELECTs. */
  readonly visible: Scope | undefined;
  scope: Scope | undefined;
  /** The tables that are being read, within FROM or a join in parentheses. */
  tables: TableReference[] | undefined;
}

const JOIN_TYPES = ['natural', 'left', 'right', 'full', 'outer', 'inner', 'cross'];
const FOLLOWS_TABLE = [...JOIN_TYPES, 'join', 'on', 'using', 'not', 'indexed'];

function combinationAfter(token: Token | undefined, mayBeGrouped: boolean): Scope['combination'] {
  if (is(token, 'intersect', 'except')) return 'filter';
  return is(token, 'union') || (mayBeGrouped && is(token, 'all')) ? 'merge' : undefined;
}

/** WINDOW is a keyword only where it defines a window. */
function endsFrom(tokens: readonly Token[], i: number): boolean {
  const token = tokens[i];
  return is(token, 'window') ? is(tokens[i + 2], 'as') : token?.kind === 'word' && ENDS_FROM.has(token.text);
}

/** `last` is the index of a table's last token. */
function aliasAfter(tokens: readonly Token[], last: number): string | undefined {
  const next = tokens[last + 1];
  if (next?.kind === 'symbol' || is(next, ...FOLLOWS_TABLE) || endsFrom(tokens, last + 1)) return undefined;
  return (is(next, 'as') ? tokens[last + 2] : next)?.text.toLowerCase();
}

/** Returns words such as LEFT and NATURAL of the JOIN before a table. */
function joinTypesBefore(tokens: readonly Token[], first: number): string[] {
  let at = first - 1;
  const types: string[] = [];
  if (is(tokens[at], 'join')) while (is(tokens[--at], ...JOIN_TYPES)) types.push((tokens[at] as Token).text);
  return types;
}

class ScopeFinder {
  readonly at = new Map<number, Scope>();
  readonly #tokens: readonly Token[];
  readonly #partners: ReadonlyMap<number, number>;
  readonly #blocks = new Map<TableReference, Block>();
  #block: Block = { outer: undefined, named: new Map(), visible: undefined, scope: undefined, tables: undefined };
  /** The index of the token at which the next table starts. */
  #nextTable = -1;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
    this.#partners = partnersOf(tokens);
    const groupsRows = tokens.some((token) => is(token, 'group', 'distinct', 'over'));
    for (const [i, token] of tokens.entries()) {
      const { depth, start } = token;
      const block = this.#block;
      if (is(token, 'select')) {
        const combination = combinationAfter(tokens[i - 1], groupsRows && depth > 0);
        block.scope = { outer: block.visible, depth, tables: [], start, combination };
      } else if (is(token, 'values')) block.scope = block.visible;
      if (block.scope !== undefined) this.at.set(start, block.scope);
      const table = i === this.#nextTable ? this.#addTable(token, i) : undefined;
      if (is(token, '(')) this.#openBlock(i, table);
      else if (is(token, ')')) this.#block = block.outer ?? block;
      else this.#readClause(token, i);
    }
    // A WITH query may be used before its definition.
    for (const [table, innermost] of this.#blocks)
      for (let block: Block | undefined = innermost; block && table.name !== undefined; block = block.outer)
        table.queryStart ??= block.named.get(table.name);
  }

  #openBlock(i: number, table: TableReference | undefined): void {
    const [tokens, outer] = [this.#tokens, this.#block];
    if (is(tokens[i - 1], 'as') && opensQuery(tokens, i)) {
      const name = tokens[(this.#partners.get(i - 2) ?? i - 1) - 1];
      if (name !== undefined) outer.named.set(name.text.toLowerCase(), tokens[i + 1]?.start);
    }
    const visible = table?.queryStart === undefined ? outer.scope : outer.scope?.outer;
    this.#block = { outer, named: new Map(), visible, scope: visible, tables: table?.members };
    if (table?.members !== undefined) this.#nextTable = i + 1;
  }

  #readClause(token: Token, i: number): void {
    const [tokens, block] = [this.#tokens, this.#block];
    const isFrom = is(token, 'from') && !is(tokens[i - 1], 'distinct');
    if (isFrom) block.tables = block.scope?.tables;
    else if (endsFrom(tokens, i)) block.tables = undefined;
    if (isFrom || (block.tables !== undefined && is(token, 'join', ','))) this.#nextTable = i + 1;
    const joined = is(token, 'using') ? block.tables?.at(-1) : undefined;
    if (joined === undefined) return;
    const names = tokens.slice(i + 2, this.#partners.get(i + 1) ?? i).filter((one) => !is(one, ','));
    joined.using = new Set(names.map(({ text }) => text.toLowerCase()));
  }

  #addTable(token: Token, i: number): TableReference {
    const tokens = this.#tokens;
    const name = is(token, '(') ? undefined : token.text.toLowerCase();
    const isFunction = name !== undefined && is(tokens[i + 1], '(');
    const isJoin = name === undefined && !opensQuery(tokens, i);
    const alias = aliasAfter(tokens, this.#partners.get(i + Number(isFunction)) ?? i);
    const types = joinTypesBefore(tokens, i);
    const table: TableReference = {
      name,
      isFunction,
      start: token.start,
      queryStart: opensQuery(tokens, i) ? tokens[i + 1]?.start : undefined,
      members: isJoin ? [] : undefined,
      alias,
      using: types.includes('natural') ? 'natural' : new Set(),
      side: types.find((type) => type === 'right' || type === 'full') ?? 'left',
    };
    const { tables } = this.#block;
    // SQLite ignores the parentheses around the first tables, unless they have an alias.
    if (isJoin && alias === undefined && tables?.length === 0) return { ...table, members: tables };
    tables?.push(table);
    this.#blocks.set(table, this.#block);
    return table;
  }
}

/** Returns the tables together with the members of their joins in parentheses. */
export function withMembers(tables: readonly TableReference[]): TableReference[] {
  const all = [...tables];
  for (const { members = [] } of all) all.push(...members);
  return all;
}

export function findScopes(tokens: readonly Token[]): Scopes {
  // Without [NOT] MATERIALIZED, every WITH query follows its AS.
  const isHint = (i: number) => is(tokens[i], 'materialized') && opensQuery(tokens, i + 1);
  const { at } = new ScopeFinder(tokens.filter((token, i) => !isHint(is(token, 'not') ? i + 1 : i)));
  return { all: [...new Set(at.values())], at };
}
