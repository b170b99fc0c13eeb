/**
 * Writes a table as Parquet, one row group at a time, with optional columns and zstd. hyparquet-writer encodes the
 * levels, the page headers and the footer. The values bypass it, because it needs an object for each of them.
 */
import { ByteWriter, ParquetWriter } from 'hyparquet-writer';
import { writePageHeader } from 'hyparquet-writer/src/datapage.js';
import { writeRleBitPackedHybrid } from 'hyparquet-writer/src/encoding.js';
import { compressZstd } from '../../../protocol/compression/zstd.ts';
import { NULL, QUOTE } from '../json-scan.ts';
import { GrowingBytes } from './growing-bytes.ts';
import { addInt64, addText, type ParquetType, parquetType } from './parquet-values.ts';
import type { ByteSink, TableColumn, TableWriter } from './table-writer.ts';

/** The uncompressed size of a row group, which bounds the memory. Each column has one page in it. */
const ROW_GROUP_BYTES = 8 << 20;
const ZSTD_LEVEL = 1;

type ColumnChunk = ParquetWriter['row_groups'][number]['columns'][number];

interface OpenColumn extends ParquetType {
  readonly name: string;
  readonly takesQuotes: boolean;
  /** What `integer` multiplies a value by. */
  readonly unit: number;
  readonly values: GrowingBytes;
  /** For each row, 0 for null and otherwise 1. */
  readonly levels: GrowingBytes;
}

function packBits(flags: Uint8Array): Uint8Array {
  const bits = new Uint8Array(Math.ceil(flags.length / 8));
  for (let i = 0; i < flags.length; i++) bits[i >> 3] = (bits[i >> 3] as number) | ((flags[i] as number) << (i & 7));
  return bits;
}

export class ParquetTableWriter implements TableWriter {
  readonly #sink: ByteSink;
  readonly #output = new ByteWriter();
  readonly #file: ParquetWriter;
  readonly #columns: readonly OpenColumn[];
  #column = 0;
  #rows = 0;

  constructor(columns: readonly TableColumn[], sink: ByteSink) {
    this.#sink = sink;
    this.#columns = columns.map((column) => {
      const { element, add } = parquetType(column);
      const [name, unit, takesQuotes] = [
        column.name,
        column.type === 'timestamp' ? 1000 : 1,
        element.type === 'BYTE_ARRAY',
      ];
      return { name, element, add, unit, takesQuotes, values: new GrowingBytes(), levels: new GrowingBytes() };
    });
    const fields = this.#columns.map(({ name, element }) => ({
      name,
      repetition_type: 'OPTIONAL' as const,
      ...element,
    }));
    const schema = [{ name: 'root', num_children: fields.length }, ...fields];
    this.#file = new ParquetWriter({ writer: this.#output, schema });
  }

  #next(hasValue: boolean): OpenColumn {
    const column = this.#columns[this.#column++] as OpenColumn;
    column.levels.byte(hasValue ? 1 : 0);
    return column;
  }

  json(bytes: Buffer, start: number, end: number): void {
    const first = bytes[start];
    const { add, values, takesQuotes } = this.#next(first !== NULL[0]);
    if (first === QUOTE && !takesQuotes) add(values, bytes, start + 1, end - 1);
    else if (first !== NULL[0]) add(values, bytes, start, end);
  }

  text(text: string | null): void {
    const { values } = this.#next(text !== null);
    if (text !== null) addText(values, text);
  }

  integer(value: number): void {
    const { values, unit } = this.#next(true);
    addInt64(values, Number.isSafeInteger(value * unit) ? value * unit : BigInt(value) * BigInt(unit));
  }

  endRow(): void {
    this.#column = 0;
    this.#rows++;
    let size = 0;
    for (const { values, levels } of this.#columns) size += values.length + levels.length;
    if (size >= ROW_GROUP_BYTES) this.#writeRowGroup();
  }

  end(): void {
    if (this.#rows > 0) this.#writeRowGroup();
    void this.#file.finish();
    this.#drain();
  }

  #writeRowGroup(): void {
    const columns = this.#columns.map((column) => this.#writeChunk(column));
    const size = columns.reduce((sum, chunk) => sum + (chunk.meta_data?.total_uncompressed_size ?? 0n), 0n);
    this.#file.row_groups.push({ columns, total_byte_size: size, num_rows: BigInt(this.#rows) });
    this.#file.num_rows += BigInt(this.#rows);
    this.#rows = 0;
  }

  #writeChunk({ name, element: { type }, values, levels }: OpenColumn): ColumnChunk {
    const output = this.#output;
    const start = output.offset;
    const flags = levels.take();
    let nulls = flags.length;
    for (let i = 0; i < flags.length; i++) nulls -= flags[i] as number;
    const levelBytes = new ByteWriter();
    writeRleBitPackedHybrid(levelBytes, flags, 1);
    const plain = type === 'BOOLEAN' ? packBits(values.take()) : values.take();
    const compressed = compressZstd(plain, ZSTD_LEVEL);
    writePageHeader(output, {
      type: 'DATA_PAGE_V2',
      uncompressed_page_size: levelBytes.offset + plain.length,
      compressed_page_size: levelBytes.offset + compressed.length,
      data_page_header_v2: {
        num_values: this.#rows,
        num_nulls: nulls,
        num_rows: this.#rows,
        encoding: 'PLAIN',
        definition_levels_byte_length: levelBytes.offset,
        repetition_levels_byte_length: 0,
        is_compressed: true,
      },
    });
    output.appendBytes(levelBytes.getBytes());
    output.appendBytes(compressed);
    this.#drain();
    const size = output.offset - start;
    return {
      file_offset: BigInt(start),
      meta_data: {
        type,
        encodings: ['PLAIN', 'RLE'],
        path_in_schema: [name],
        codec: 'ZSTD',
        num_values: BigInt(this.#rows),
        total_compressed_size: BigInt(size),
        total_uncompressed_size: BigInt(size - compressed.length + plain.length),
        data_page_offset: BigInt(start),
      },
    };
  }

  #drain(): void {
    this.#sink(this.#output.getBytes());
    this.#output.index = 0;
  }
}
