/**
 * Detects queries whose result depends on JSON quotes. A key or value with a string schema is decoded as `"a"`, which
 * SQLite finds equal to neither the field `a` nor the plain key `a`.
 */

import { isJsonString, isQuoted, isQuotedDocument } from '../../../base/json-escapes.ts';
import { tryOr } from '../../../base/try-or.ts';
import type { Chunk } from './row-chunks.ts';
import type { Statement } from './statement.ts';
import type { TableLayout } from './table-layout.ts';
import { findTextComparisons } from './text-comparisons.ts';
import type { Origin, TextColumn } from './text-origins.ts';

export class QuoteWatch {
  readonly #layout: TableLayout;
  readonly #compared: ReadonlyMap<TextColumn, ReadonlySet<Origin>>;
  /** The origins that have had text with quotes, and without. */
  readonly #quoted = new Set<Origin>();
  readonly #plain = new Set<Origin>(['plain']);
  readonly #withDocuments = new Set<Origin>();

  constructor(statement: Statement, layout: TableLayout) {
    this.#layout = layout;
    const names = layout.columns.filter((column) => column === 'key' || column === 'msg');
    const columns = [...new Set(statement.tables)].flatMap((topic) => names.map((column) => ({ topic, column })));
    // SQLite reports an invalid statement.
    this.#compared = columns.length === 0 ? new Map() : tryOr(() => findTextComparisons(statement, columns), new Map());
  }

  observe(topic: string, { cells }: Chunk): void {
    const { columns, fields, isMerged } = this.#layout;
    const width = columns.length + fields.length + Number(isMerged);
    for (const origin of this.#compared.keys()) {
      if (origin.topic !== topic) continue;
      for (let at = columns.indexOf(origin.column); at < cells.length; at += width) {
        const cell = cells[at];
        if (typeof cell !== 'string') continue;
        if (isQuotedDocument(cell)) this.#withDocuments.add(origin);
        if (isQuoted(cell) && this.#quoted.has(origin)) continue;
        (isJsonString(cell) ? this.#quoted : this.#plain).add(origin);
      }
    }
  }

  #isAffected(origin: TextColumn, others: ReadonlySet<Origin>): boolean {
    if (others.has('path') && this.#withDocuments.has(origin)) return true;
    return this.#quoted.has(origin) && !others.isDisjointFrom(this.#plain);
  }

  /** Returns the topic's columns whose quoted text the query inspects, or compares with text that has no quotes. */
  mismatchesOf(topic: string): TextColumn['column'][] {
    return [...this.#compared]
      .filter(([origin, others]) => origin.topic === topic && this.#isAffected(origin, others))
      .map(([{ column }]) => column);
  }
}
