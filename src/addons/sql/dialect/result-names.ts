/** SQLite names a result column after its text. A column whose text was rewritten keeps the name that the user wrote. */
import { tryOr } from '../../../base/try-or.ts';
import { parseSyntax } from '../parser.ts';
import { isTopicColumn } from '../syntax-tree.ts';
import { ENDS_FROM, is } from '../tokens.ts';
import { applyEdits, type Edit, isName, quotedName, Source } from './source.ts';

type Item = readonly [first: number, last: number];

/** Returns the result columns of all SELECTs, in the order of the text. */
function itemsOf({ tokens }: Source): Item[] {
  const items: Item[] = [];
  /** The first token of the current item, by depth. */
  const open = new Map<number, number>();
  const close = (depth: number, end: number) => {
    const first = open.get(depth);
    if (first !== undefined) items.push([first, end - 1]);
    return open.delete(depth);
  };
  for (const [at, token] of tokens.entries()) {
    const { depth, kind, text } = token;
    const isFrom = is(token, 'from') && !is(tokens[at - 1], 'distinct');
    if (is(token, 'select')) open.set(depth, is(tokens[at + 1], 'distinct', 'all') ? at + 2 : at + 1);
    else if (is(token, ')')) close(depth + 1, at);
    else if (is(token, ',')) close(depth, at) && open.set(depth, at + 1);
    else if (isFrom || (kind === 'word' && ENDS_FROM.has(text) && !is(tokens[at - 1], '.'))) close(depth, at);
  }
  close(0, tokens.length);
  return items.sort((a, b) => a[0] - b[0]);
}

/** As in any SQL, `customer.country` is named `country`. `value.key` keeps its prefix, which tells it from `key`. */
function nameOf(source: Source, [first, last]: Item): string {
  const parts = source.tokens.slice(first, last + 1);
  const isPath = parts.every((token, i) => (i % 2 === 0 ? isName(token) : is(token, '.', '->')));
  const isBuiltIn = parts.length > 1 && isTopicColumn(parts.at(-1)?.text ?? '');
  return isPath && !isBuiltIn ? source.name(last) : source.text(first, last);
}

export function withOriginalNames(original: Source, rewritten: string): string {
  if (rewritten === original.sql) return rewritten;
  const source = new Source(rewritten);
  const [before, after] = [itemsOf(original), itemsOf(source)];
  const selects = tryOr(() => [...parseSyntax(rewritten).queries.keys()].flatMap(({ selects }) => selects), []);
  const unnamed = new Set(
    selects.flat().flatMap(({ value, alias, start }) => (value && alias === undefined ? start : [])),
  );
  const edits = after.flatMap(([first, last], index): Edit[] => {
    const item = before[index];
    const { start = 0 } = source.tokens[first] ?? {};
    if (item === undefined || !unnamed.has(start) || original.text(...item) === source.text(first, last)) return [];
    const end = source.tokens[last]?.end ?? 0;
    return [[end, end, ` as ${quotedName(nameOf(original, item))}`]];
  });
  return before.length === after.length ? applyEdits(rewritten, edits) : rewritten;
}
