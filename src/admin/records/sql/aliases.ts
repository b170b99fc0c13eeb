/** Lists the definitions of each name in all scopes. The planning of joins needs only the possible meanings of a name. */
import { getOrCreate } from '../../../base/maps.ts';
import { COLUMNS, type SelectItem, type SqlNode, type SyntaxTree } from './syntax-tree.ts';

export type Aliases = ReadonlyMap<string, readonly SqlNode[]>;

function itemName({ value, alias }: SelectItem): string | undefined {
  return alias ?? (value?.type === 'column' ? value.name : undefined);
}

/** Returns the expression of one of `count` result columns, or undefined if the column comes from a `*`. */
export function columnValue(items: readonly SelectItem[], index: number, count: number): SqlNode | undefined {
  const isStar = ({ value }: SelectItem) => value === undefined;
  const firstStar = items.findIndex(isStar);
  if (firstStar < 0 || index < firstStar) return items[index]?.value;
  const fromEnd = items.length - (count - index);
  return fromEnd > items.findLastIndex(isStar) ? items[fromEnd]?.value : undefined;
}

export function findAliases({ root, queries }: SyntaxTree): Aliases {
  const aliases = new Map<string, SqlNode[]>();
  for (const [query, names] of queries) {
    const [first = []] = query.selects;
    for (const [index, name] of (names ?? first.map(itemName)).entries()) {
      // Within the outermost query, a topic's column takes precedence over an alias.
      if (name === undefined || (query === root && COLUMNS.some((column) => column === name))) continue;
      const values = query.selects.flatMap((items) => columnValue(items, index, (names ?? first).length) ?? []);
      // `select a` passes a name on without defining it.
      const own = values.filter((value) => value.type !== 'column' || value.name !== name);
      getOrCreate(aliases, name, () => []).push(...own);
    }
  }
  return aliases;
}
