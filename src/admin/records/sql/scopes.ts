/** Finds the tables of each SELECT, which the syntax tree omits. It takes one pass over the tokens. */
import { ENDS_FROM } from './statement.ts';
import { is, type Token } from './tokens.ts';

export interface TableReference {
  /** The name of a topic, a WITH query or a function. Undefined for a subquery. */
  readonly name: string | undefined;
  readonly isFunction: boolean;
  /** The position at which its subquery or WITH query starts. */
  queryStart: number | undefined;
  /** Its alias or name, and the aliases of any joins in parentheses around it. */
  readonly qualifiers: readonly string[];
  /** The columns on which it is joined with the earlier tables. */
  using: ReadonlySet<string> | 'natural';
  /** The side of the join that supplies the values of those columns. */
  readonly side: 'left' | 'right' | 'full';
}

export interface Scope {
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
  isInFrom: boolean;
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
  /** Defined if the parentheses group a join. */
  readonly joinAliases: readonly string[] | undefined;
}

const JOIN_TYPES = ['natural', 'left', 'right', 'full', 'outer', 'inner', 'cross'];
const FOLLOWS_TABLE = [...ENDS_FROM, ...JOIN_TYPES, 'join', 'on', 'using', 'not', 'indexed'];

/** Maps the index of each parenthesis to that of its partner. */
function partnersOf(tokens: readonly Token[]): Map<number, number> {
  const partners = new Map<number, number>();
  const open: number[] = [];
  for (const [i, token] of tokens.entries()) {
    if (is(token, '(')) open.push(i);
    const first = is(token, ')') ? open.pop() : undefined;
    if (first !== undefined) partners.set(first, i).set(i, first);
  }
  return partners;
}

function combinationAfter(token: Token | undefined, mayBeGrouped: boolean): Scope['combination'] {
  if (is(token, 'intersect', 'except')) return 'filter';
  return is(token, 'union') || (mayBeGrouped && is(token, 'all')) ? 'merge' : undefined;
}

const opensQuery = (tokens: readonly Token[], i: number): boolean =>
  is(tokens[i], '(') && is(tokens[i + 1], 'select', 'with', 'values');

/** `last` is the index of a table's last token. */
function aliasAfter(tokens: readonly Token[], last: number): string | undefined {
  const next = tokens[last + 1];
  if (next?.kind === 'symbol' || is(next, ...FOLLOWS_TABLE)) return undefined;
  return (is(next, 'as') ? tokens[last + 2] : next)?.text.toLowerCase();
}

/** Returns words such as LEFT and NATURAL of the JOIN before a table. */
function joinTypesBefore(tokens: readonly Token[], first: number): string[] {
  let at = first - 1;
  while (is(tokens[at], '(')) at--;
  const types: string[] = [];
  if (is(tokens[at], 'join')) while (is(tokens[--at], ...JOIN_TYPES)) types.push((tokens[at] as Token).text);
  return types;
}

class ScopeFinder {
  readonly at = new Map<number, Scope>();
  readonly #tokens: readonly Token[];
  readonly #partners: ReadonlyMap<number, number>;
  readonly #blocks = new Map<TableReference, Block>();
  #block: Block = { outer: undefined, named: new Map(), joinAliases: undefined };
  /** The index of the token at which the next table starts. */
  #nextTable = -1;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
    this.#partners = partnersOf(tokens);
    const groupsRows = tokens.some((token) => is(token, 'group', 'distinct', 'over'));
    let scope: Scope | undefined;
    for (const [i, token] of tokens.entries()) {
      const { depth } = token;
      const isSelect = is(token, 'select');
      while (scope !== undefined && scope.depth > depth - Number(isSelect)) scope = scope.outer;
      if (isSelect) {
        const combination = combinationAfter(tokens[i - 1], groupsRows && depth > 0);
        scope = { outer: scope, depth, tables: [], start: token.start, combination, isInFrom: false };
      }
      if (scope !== undefined) this.at.set(token.start, scope);
      if (scope !== undefined && (scope.depth === depth || this.#block.joinAliases)) this.#readClause(scope, token, i);
      if (is(token, '(')) this.#openBlock(i);
      else if (is(token, ')')) this.#block = this.#block.outer ?? this.#block;
    }
    // A WITH query may be used before its definition.
    for (const [table, innermost] of this.#blocks)
      for (let block: Block | undefined = innermost; block && table.name !== undefined; block = block.outer)
        table.queryStart ??= block.named.get(table.name);
  }

  #opensJoin(i: number): boolean {
    return i === this.#nextTable && is(this.#tokens[i], '(') && !opensQuery(this.#tokens, i);
  }

  #openBlock(i: number): void {
    const [tokens, outer] = [this.#tokens, this.#block];
    if (is(tokens[i - 1], 'as') && opensQuery(tokens, i)) {
      const name = tokens[(this.#partners.get(i - 2) ?? i - 1) - 1];
      if (name !== undefined) outer.named.set(name.text.toLowerCase(), tokens[i + 1]?.start);
    }
    const joinAliases = this.#opensJoin(i) ? this.#qualifiers(this.#partners.get(i) ?? i) : undefined;
    if (joinAliases !== undefined) this.#nextTable = i + 1;
    this.#block = { outer, named: new Map(), joinAliases };
  }

  #readClause(scope: Scope, token: Token, i: number): void {
    const tokens = this.#tokens;
    if (i === this.#nextTable && !this.#opensJoin(i)) scope.tables.push(this.#readTable(token, i));
    const isFrom = is(token, 'from') && !is(tokens[i - 1], 'distinct');
    if (isFrom) scope.isInFrom = true;
    else if (token.kind === 'word' && ENDS_FROM.has(token.text)) scope.isInFrom = false;
    if (isFrom || (scope.isInFrom && is(token, 'join', ','))) this.#nextTable = i + 1;
    const joined = is(token, 'using') ? scope.tables.at(-1) : undefined;
    if (joined) joined.using = new Set(tokens.slice(i + 2, this.#partners.get(i + 1) ?? i).map(({ text }) => text));
  }

  #readTable(token: Token, i: number): TableReference {
    const name = is(token, '(') ? undefined : token.text.toLowerCase();
    const isFunction = is(this.#tokens[i + 1], '(');
    const types = joinTypesBefore(this.#tokens, i);
    const table: TableReference = {
      name,
      isFunction,
      queryStart: name === undefined ? this.#tokens[i + 1]?.start : undefined,
      qualifiers: this.#qualifiers(this.#partners.get(i + Number(isFunction)) ?? i, name),
      using: types.includes('natural') ? 'natural' : new Set(),
      side: types.find((type) => type === 'right' || type === 'full') ?? 'left',
    };
    this.#blocks.set(table, this.#block);
    return table;
  }

  #qualifiers(last: number, name?: string): readonly string[] {
    const own = aliasAfter(this.#tokens, last) ?? name;
    const enclosing = this.#block.joinAliases ?? [];
    return own === undefined ? enclosing : [own, ...enclosing];
  }
}

export function findScopes(tokens: readonly Token[]): Scopes {
  // Without [NOT] MATERIALIZED, every WITH query follows its AS.
  const isHint = (i: number) => is(tokens[i], 'materialized') && opensQuery(tokens, i + 1);
  const { at } = new ScopeFinder(tokens.filter((token, i) => !isHint(is(token, 'not') ? i + 1 : i)));
  return { all: [...new Set(at.values())], at };
}
