/**
 * The result of a command in a form for all formats: the data for JSON and YAML, and sheets of cells for tables and
 * CSV. A command creates it only when one of these formats is requested.
 */

/** Null is a missing value. A list is joined only when it is drawn. */
export type Cell = string | number | boolean | null | readonly (string | number)[];

/** The style of a cell on terminals with colours. */
export type Mark = 'good' | 'warn' | 'bad' | 'name' | 'dim';

export interface Column {
  /** The heading in a table. */
  readonly head: string;
  /** The name in the first line of CSV. */
  readonly key: string;
  /** Numbers are aligned to the right. */
  readonly right?: boolean;
  /** Formats the column's numbers in tables, such as `10.6 KiB`. CSV always holds the plain number. */
  readonly format?: (value: number) => string;
  readonly mark?: (cell: Cell) => Mark | undefined;
}

export interface Sheet {
  /** Printed above a table, but not in CSV. */
  readonly title?: string;
  /** Printed below the title, in a less prominent style. */
  readonly detail?: string;
  readonly columns: readonly Column[];
  readonly rows: readonly (readonly Cell[])[];
  /** Printed below a table, but not in CSV. */
  readonly note?: string;
}

export interface Shown {
  readonly data: unknown;
  /** Without sheets the command's own text is printed. */
  readonly sheets: readonly Sheet[];
  /** A single sheet for CSV, where there are several tables. */
  readonly csv?: Sheet;
  /** Printed instead of an empty table. */
  readonly empty?: string;
  /** Thrown after the result was printed. */
  readonly failure?: Error;
}

export const FORMATS = ['table', 'json', 'yaml', 'csv', 'text'] as const;
export type Format = (typeof FORMATS)[number];
