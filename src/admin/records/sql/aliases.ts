/** Lists the expressions that a name may refer to anywhere in a statement. */
import { getOrCreate } from '../../../base/maps.ts';
import { COLUMNS, columnName, columnValue, type SelectItem, type SqlNode, type SyntaxTree } from './syntax-tree.ts';

export type Aliases = ReadonlyMap<string, readonly SqlNode[]>;

const itemName = ({ value, alias }: SelectItem): string | undefined => alias ?? (value && columnName(value));

export function findAliases({ root, queries }: SyntaxTree): Aliases {
  const aliases = new Map<string, SqlNode[]>();
  for (const [query, names] of queries) {
    const [first = []] = query.selects;
    for (const [index, name] of (names ?? first.map(itemName)).entries()) {
      // Within the outermost query, a topic's column takes precedence over an alias.
      if (name === undefined || (query === root && COLUMNS.some((column) => column === name))) continue;
      const values = query.selects.flatMap((items) => columnValue(items, index, (names ?? first).length) ?? []);
      // `select a` passes a name on without defining it.
      const own = values.filter((value) => columnName(value) !== name);
      getOrCreate(aliases, name, () => []).push(...own);
    }
  }
  return aliases;
}
