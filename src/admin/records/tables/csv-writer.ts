/** Writes a table as CSV or TSV with a header, by the rules of base/csv.ts. Arrays and maps are JSON text. */
import { csvCell, isFormula } from '../../../base/csv.ts';
import { ARRAY, byteSet, NULL, OBJECT, QUOTE } from '../json-scan.ts';
import { GrowingBytes } from './growing-bytes.ts';
import type { ByteSink, TableColumn, TableWriter } from './table-writer.ts';

const CHUNK_BYTES = 1 << 16;
const NEWLINE = 0x0a;
/** A string without these bytes, in it and at its ends, needs neither quotes nor a guard. */
const IS_SPECIAL = byteSet(/[\\,;]/);
const IS_SPECIAL_END = byteSet(/[ "=+\-@\x80-\xff]/);

export class CsvWriter implements TableWriter {
  guardedCells = 0;
  readonly #columns: readonly TableColumn[];
  readonly #sink: ByteSink;
  readonly #delimiter: string;
  readonly #isRaw: boolean;
  readonly #output = new GrowingBytes();
  #column = 0;

  constructor(columns: readonly TableColumn[], sink: ByteSink, delimiter: string, isRaw: boolean) {
    this.#columns = columns;
    this.#sink = sink;
    this.#delimiter = delimiter;
    this.#isRaw = isRaw;
    for (const { name } of columns) this.text(name);
    this.endRow();
  }

  json(bytes: Buffer, start: number, end: number): void {
    const first = bytes[start];
    if (first === OBJECT || first === ARRAY) this.text(bytes.toString('utf8', start, end));
    else if (first !== QUOTE) {
      if (first !== NULL[0]) this.#output.copy(bytes, start, end);
      this.#endCell();
    } else if (
      IS_SPECIAL_END[bytes[start + 1] as number] === 0 &&
      IS_SPECIAL_END[bytes[end - 2] as number] === 0 &&
      this.#output.copy(bytes, start + 1, end - 1, IS_SPECIAL)
    )
      this.#endCell();
    else this.text(JSON.parse(bytes.toString('utf8', start, end)));
  }

  text(text: string | null): void {
    if (text !== null) {
      // A double column has text such as -Infinity.
      const isRaw = this.#isRaw || (this.#columns[this.#column]?.type === 'double' && text === '-Infinity');
      if (!isRaw && isFormula(text)) this.guardedCells++;
      const cell = csvCell(text, isRaw);
      this.#output.text(cell[0] !== '"' && cell.includes(this.#delimiter) ? `"${cell}"` : cell);
    }
    this.#endCell();
  }

  integer(value: number): void {
    const isTime = this.#columns[this.#column]?.type === 'timestamp';
    this.#output.text(isTime ? new Date(value).toISOString() : String(value));
    this.#endCell();
  }

  #endCell(): void {
    this.#output.byte(++this.#column === this.#columns.length ? NEWLINE : this.#delimiter.charCodeAt(0));
  }

  endRow(): void {
    this.#column = 0;
    if (this.#output.length >= CHUNK_BYTES) this.end();
  }

  end(): void {
    this.#sink(this.#output.take());
  }
}
