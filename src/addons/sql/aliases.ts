/** Lists the expressions that a name may refer to anywhere in a statement. */

import { isBuiltInColumn } from '../../admin/records/columns/built-in-columns.ts';
import { getOrCreate } from '../../base/maps.ts';
import { columnValue, type SelectItem, type SqlNode, type SyntaxTree } from './syntax/tree.ts';

/** Undefined represents a column of a `*`. */
export type Aliases = ReadonlyMap<string, readonly (SqlNode | undefined)[]>;

const itemName = ({ value, alias }: SelectItem): string | undefined =>
  alias ?? (value?.type === 'column' ? value.name : undefined);

export function findAliases({ root, queries }: SyntaxTree): Aliases {
  const aliases = new Map<string, (SqlNode | undefined)[]>();
  for (const query of queries) {
    const names = query.columnNames;
    const first = query.selects[0]?.items ?? [];
    for (const [index, name] of (names ?? first.map(itemName)).entries()) {
      // Within the outermost query, a topic's column takes precedence over an alias.
      if (name === undefined || (query === root && isBuiltInColumn(name))) continue;
      const values = query.selects.map(({ items }) => columnValue(items, index, (names ?? first).length));
      // `select a` passes a name on without defining it.
      const own = values.filter((value) => value?.type !== 'column' || value.name !== name);
      getOrCreate(aliases, name, () => []).push(...own);
    }
  }
  return aliases;
}
