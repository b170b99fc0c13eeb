/** Finds the tables of each SELECT, which the syntax tree omits. It takes one pass over the tokens. */
import { ENDS_FROM } from './statement.ts';
import { is, type Token } from './tokens.ts';

export interface TableReference {
  /** The name of a topic or of a WITH query, or the position at which a subquery starts. */
  readonly target: string | number;
  /** The word after the table, which is its alias if it has one. */
  readonly alias: string | undefined;
  /** The columns on which it is joined with the earlier tables. */
  using: readonly string[] | 'natural';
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
  /** The position at which each WITH query starts. */
  readonly named: ReadonlyMap<string, number>;
}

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

export function findScopes(all: readonly Token[]): Scopes {
  // Without [NOT] MATERIALIZED, every WITH query follows its AS.
  const tokens = all.filter((token, i) => !is(is(token, 'not') ? all[i + 1] : token, 'materialized'));
  const partners = partnersOf(tokens);
  const groupsRows = tokens.some((token) => is(token, 'group', 'distinct', 'over'));
  const [at, named] = [new Map<number, Scope>(), new Map<string, number>()];
  const tableAfter = (i: number): TableReference => {
    const last = partners.get(i + 1) ?? i + 1;
    const target = (last > i + 1 ? tokens[i + 2]?.start : tokens[last]?.text) ?? '';
    const isNatural = tokens.slice(Math.max(0, i - 3), i).some((token) => is(token, 'natural'));
    return {
      target,
      alias: tokens[last + (is(tokens[last + 1], 'as') ? 2 : 1)]?.text,
      using: isNatural ? 'natural' : [],
    };
  };
  const readClause = (scope: Scope, token: Token, i: number): void => {
    if (is(token, 'from') && !is(tokens[i - 1], 'distinct')) scope.isInFrom = true;
    else if (token.kind === 'word' && ENDS_FROM.has(token.text)) scope.isInFrom = false;
    if (scope.isInFrom && is(token, 'from', 'join', ',')) scope.tables.push(tableAfter(i));
    const joined = is(token, 'using') ? scope.tables.at(-1) : undefined;
    if (joined) joined.using = tokens.slice(i + 2, partners.get(i + 1) ?? i).map(({ text }) => text);
  };
  let scope: Scope | undefined;
  for (const [i, token] of tokens.entries()) {
    const { depth } = token;
    const isSelect = is(token, 'select');
    while (scope !== undefined && scope.depth > depth - Number(isSelect)) scope = scope.outer;
    if (isSelect) {
      const combination = combinationAfter(tokens[i - 1], groupsRows && depth > 0);
      scope = { outer: scope, depth, tables: [], start: token.start, combination, isInFrom: false };
    }
    if (is(token, 'as') && is(tokens[i + 1], '(')) {
      const name = tokens[(partners.get(i - 1) ?? i) - 1];
      if (name !== undefined) named.set(name.text, tokens[i + 2]?.start ?? -1);
    }
    if (scope !== undefined) at.set(token.start, scope);
    if (scope?.depth === depth) readClause(scope, token, i);
  }
  return { all: [...new Set(at.values())], at, named };
}
