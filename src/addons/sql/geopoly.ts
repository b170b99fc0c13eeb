/** SQLite's WebAssembly build lacks the Geopoly functions, so Node's own SQLite evaluates them. */
import { getOrCreate } from '../../base/maps.ts';
import { openSqlite, type Sqlite } from '../../runtime/files/sqlite.ts';
import type { TemporaryDatabase } from '../../runtime/sqlite/temporary-database.ts';
import type { SqlValue } from '../../runtime/sqlite/values.ts';

export function defineGeopoly(database: TemporaryDatabase): void {
  const native = openSqlite(':memory:');
  const statements = new Map<string, ReturnType<Sqlite['prepare']>>();
  const evaluate = (expression: string, values: readonly SqlValue[]) => {
    const statement = getOrCreate(statements, expression, () => native.prepare(`select (${expression}) as result`));
    statement.setReadBigInts(true);
    return statement.get(...values)?.['result'] as SqlValue;
  };
  const scalars = native.prepare(
    "select name, narg from pragma_function_list where name like 'geopoly%' and type = 's'",
  );
  for (const { name, narg } of scalars.all() as { name: string; narg: number }[])
    database.defineFunction(name, (...values) => evaluate(`${name}(${values.map(() => '?')})`, values), narg);
  database.defineAggregate('geopoly_group_bbox', () => ({
    result: null as SqlValue,
    add(polygon, sign) {
      if (sign < 0) throw new Error('geopoly_group_bbox() may not be used as a window function');
      const both = 'select geopoly_group_bbox(column1) from (values (?), (?))';
      Object.assign(this, { result: evaluate(both, [this.result, polygon]) });
    },
  }));
}
