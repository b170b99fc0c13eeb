/**
 * The SQL of a step. Each column's values are one array parameter, so the text of a statement contains no value and does
 * not grow with the batch.
 */
import { DataError } from '../../data/data-error.ts';
import { quoteName } from '../database/sql-text.ts';
import type { Step } from './plan-steps.ts';
import type { Column } from './row-layout.ts';
import type { SinkSettings } from './sink-settings.ts';
import type { Table } from './table-definition.ts';
import { arrayLiteral, createFormatter, type Formatter } from './value-text.ts';

export interface Statement {
  readonly text: string;
  readonly parameters: readonly string[];
  /** Whether the statement returns the upserts that have the TOAST placeholder and no row to update. */
  readonly returnsMissing?: boolean;
}

/** A column with the values that a step has for it. */
interface Input {
  readonly name: string;
  readonly parameter: string;
  /** Converts the text in `v` to the column's type. */
  readonly expression: string;
}

/** Returns the type that the text has to pass through, because the column's type would read it differently. */
function intermediateType({ field }: Column, type: string): string | null {
  // A column without a time zone would ignore the offset, and `money` would follow the server's locale.
  if (field.schema.name === 'io.debezium.time.ZonedTimestamp' && /^(?:date|timestamp without)/.test(type)) {
    return 'timestamptz';
  }
  return type === 'money' && field.schema.type !== 'string' ? 'numeric' : null;
}

/** PostgreSQL would round a decimal to the column's scale, for example after the source column has become wider. */
function withinScale(format: Formatter, scale: number): Formatter {
  const excessDigits = new RegExp(`\\.\\d{${scale}}0*[1-9]`);
  return (value) => {
    const text = format(value);
    if (!excessDigits.test(text)) return text;
    throw new DataError(`the decimal has more digits than the column's scale of ${scale}; widen the column`);
  };
}

function planInputs({ target, rows }: Step, table: Table, settings: SinkSettings): Input[] {
  return target.layout.columns.map((column, at) => {
    const type = table.types.get(column.name) ?? 'text';
    const scale = column.type.startsWith('numeric') ? table.scales.get(column.name) : undefined;
    const unchecked = createFormatter(column.field.schema, type, settings);
    const format = scale === undefined ? unchecked : withinScale(unchecked, scale);
    const via = intermediateType(column, type);
    // The type has no length, because an explicit cast would cut a long string instead of failing.
    const expression = `v.c${at}${via === null ? '' : `::${via}`}::${type}`;
    try {
      const values = target.unavailable.includes(at) ? [] : rows.map((row) => row[at] ?? null);
      const parameter = arrayLiteral(values.map((value) => (value === null ? null : format(value))));
      return { name: quoteName(column.name), parameter, expression };
    } catch (error) {
      throw DataError.inField(error, column.field.name);
    }
  });
}

function equalities(inputs: readonly Input[], prefix: string, separator: string): string {
  return inputs.map(({ name, expression }) => `${prefix}${name} = ${expression}`).join(separator);
}

export function planStatements(step: Step, table: Table, settings: SinkSettings): Statement[] {
  const { operation, layout, unavailable } = step.target;
  const name = quoteName(table.schema, table.name);
  // PostgreSQL cannot truncate a table while the checks of its deferred constraints are pending.
  if (operation === 'truncate')
    return [{ text: `SET CONSTRAINTS ALL IMMEDIATE; TRUNCATE TABLE ${name}`, parameters: [] }];
  const inputs = planInputs(step, table, settings);
  const parameters = inputs.map(({ parameter }) => parameter);
  const [keys, others] = [inputs.slice(0, layout.keyCount), inputs.slice(layout.keyCount)];
  const names = (list: readonly Input[]): string => list.map((input) => input.name).join(', ');
  const source = `unnest(${inputs.map((_, at) => `$${at + 1}::text[]`).join(', ')}) v(${inputs.map((_, at) => `c${at}`).join(', ')})`;
  const matches = equalities(keys, 't.', ' AND ');
  const insert = `INSERT INTO ${name} (${names(inputs)}) SELECT ${inputs.map(({ expression }) => expression).join(', ')} FROM ${source}`;
  const known = others.filter((_, at) => !unavailable.includes(layout.keyCount + at));
  const update = `UPDATE ${name} t SET ${equalities(known, '', ', ')} FROM ${source} WHERE ${matches}`;
  const updates = known.length > 0 ? [{ text: update, parameters }] : [];
  switch (operation) {
    case 'insert':
      return [{ text: insert, parameters }];
    case 'update':
      return updates;
    case 'delete':
      return [{ text: `DELETE FROM ${name} t USING ${source} WHERE ${matches}`, parameters }];
    case 'upsert': {
      if (unavailable.length > 0) {
        const missing = `SELECT 1 FROM ${source} WHERE NOT EXISTS (SELECT FROM ${name} t WHERE ${matches})`;
        return [...updates, { text: missing, parameters, returnsMissing: true }];
      }
      const assignments = others.map((input) => `${input.name} = EXCLUDED.${input.name}`).join(', ');
      const action = others.length > 0 ? `UPDATE SET ${assignments}` : 'NOTHING';
      return [{ text: `${insert} ON CONFLICT (${names(keys)}) DO ${action}`, parameters }];
    }
  }
}
