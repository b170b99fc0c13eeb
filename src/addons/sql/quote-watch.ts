/**
 * Detects queries whose result depends on JSON quotes. A key or value with a string schema is decoded as `"a"`, which
 * SQLite finds equal to neither the field `a` nor the plain key `a`.
 */

import { isJsonString, isQuoted } from '../../base/json-escapes.ts';
import { tryOr } from '../../base/try-or.ts';
import type { Chunk } from './row-chunks.ts';
import type { Statement } from './statement.ts';
import type { TableLayout } from './table-layout.ts';
import { type ColumnUse, findTextComparisons } from './text-comparisons.ts';
import type { Origin, TextColumn } from './text-origins.ts';

export class QuoteWatch {
  readonly #layout: TableLayout;
  readonly #uses: ReadonlyMap<TextColumn, ColumnUse>;
  /** The origins that have had text with quotes, and without. */
  readonly #quoted = new Set<Origin>();
  readonly #plain = new Set<Origin>(['plain']);
  /** The columns with a cell that has passed one of their tests. */
  readonly #affected = new Set<TextColumn>();

  constructor(statement: Statement, layout: TableLayout) {
    this.#layout = layout;
    const names = layout.columns.filter((column) => column === 'key' || column === 'msg');
    const columns = [...new Set(statement.tables)].flatMap((topic) => names.map((column) => ({ topic, column })));
    // SQLite reports an invalid statement.
    this.#uses = columns.length === 0 ? new Map() : tryOr(() => findTextComparisons(statement, columns), new Map());
  }

  observe(topic: string, { cells }: Chunk): void {
    const { columns, fields, isMerged } = this.#layout;
    const width = columns.length + fields.length + Number(isMerged);
    for (const [origin, { tests }] of this.#uses) {
      if (origin.topic !== topic) continue;
      for (let at = columns.indexOf(origin.column); at < cells.length; at += width) {
        const cell = cells[at];
        if (typeof cell !== 'string') continue;
        if (!this.#affected.has(origin)) for (const test of tests) if (test(cell)) this.#affected.add(origin);
        const text = cell.trim();
        if (isQuoted(text) && this.#quoted.has(origin)) continue;
        (isJsonString(text) ? this.#quoted : this.#plain).add(origin);
      }
    }
  }

  #isAffected(origin: TextColumn, { comparedWith }: ColumnUse): boolean {
    return this.#affected.has(origin) || (this.#quoted.has(origin) && !comparedWith.isDisjointFrom(this.#plain));
  }

  /** Returns the topic's columns whose JSON quotes or escapes can change the result. */
  mismatchesOf(topic: string): TextColumn['column'][] {
    return [...this.#uses]
      .filter(([origin, use]) => origin.topic === topic && this.#isAffected(origin, use))
      .map(([{ column }]) => column);
  }
}
