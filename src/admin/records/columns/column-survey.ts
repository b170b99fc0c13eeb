/** Derives a topic's columns from its records and their schemas. Nested objects are flattened. */
import { RecordCursor } from '../../../protocol/batch/record.ts';
import type { Outline } from '../../../schemas/schema.ts';
import { decodedText } from '../decode.ts';
import type { RecordView } from '../record-view.ts';
import type { ColumnShape } from './column-type.ts';
import { type FieldNode, FieldTree } from './field-tree.ts';

/** The columns that every topic has in SQL. */
export const BUILT_IN_COLUMNS: readonly string[] = ['partition', 'offset', 'key', 'msg', 'timespan', 'date', 'headers'];

export interface TopicColumn extends ColumnShape {
  /** The path joined with dots, after `value.` if it starts like a built-in column. A repeated name ends in `:2`. */
  readonly name: string;
  readonly path: readonly string[];
  readonly example: string | null;
}

/** Finds the fields of a record's value. Returns the bytes that the nodes refer to, or undefined if it is no object. */
export function readFields(tree: FieldTree, record: RecordView, topic: string): Buffer | undefined {
  if (record instanceof RecordCursor && record.valueLength > 0 && Buffer.isBuffer(record.bytes)) {
    const { valueStart, valueLength } = record;
    const bytes: Buffer = record.bytes;
    if (tree.read(bytes, valueStart, valueStart + valueLength)) return bytes;
  }
  const { key, value } = record;
  if (value === null) return undefined;
  if (tree.read(value, 0, value.length)) return value;
  // MessagePack and the formats of internal topics decode to JSON.
  const text = decodedText(value, { topic, part: 'value', key });
  const json = text.startsWith('{') ? Buffer.from(text) : undefined;
  return json !== undefined && tree.read(json, 0, json.length) ? json : undefined;
}

export class ColumnSurvey {
  readonly #tree = new FieldTree();
  readonly #declared = new WeakSet<object>();

  /** Adds a decoded value, and returns whether it is a JSON object. Other values have no fields. */
  add(json: string): boolean {
    const bytes = Buffer.from(json);
    return this.#addFound(this.#tree.read(bytes, 0, bytes.length) ? bytes : undefined);
  }

  /** Like `add`, but faster, and also takes the types of the schema that has decoded the value. */
  addRecord(record: RecordView, topic: string): boolean {
    const outlineOf = record.decoding?.value?.outline;
    if (outlineOf !== undefined && !this.#declared.has(outlineOf)) {
      this.#declared.add(outlineOf);
      this.#declare(this.#tree.root, outlineOf(), []);
    }
    return this.#addFound(readFields(this.#tree, record, topic));
  }

  #addFound(bytes: Buffer | undefined): boolean {
    if (bytes === undefined) return false;
    const { found, foundCount } = this.#tree;
    for (let i = 0; i < foundCount; i++) {
      const node = found[i] as FieldNode;
      node.values.add(bytes, node.start, node.end);
    }
    return true;
  }

  /** The fields of a recursive type are left to the records. */
  #declare(node: FieldNode, outline: Outline, ancestors: readonly string[]): void {
    node.values.declare(outline);
    if (outline.kind === 'map' && node !== this.#tree.root) node.isOpaque = true;
    if (outline.kind !== 'record' || ancestors.includes(outline.name)) return;
    node.isDeclared = true;
    for (const [name, type] of outline.fields()) {
      const child = this.#tree.childOf(node, name);
      if (child !== undefined) this.#declare(child, type, [...ancestors, outline.name]);
    }
  }

  /** Whether fields were left out, because there are more than `MAX_COLUMNS`. */
  get hasTooManyFields(): boolean {
    return this.#tree.isFull;
  }

  /** In order of appearance. A field that is an object in only some records is a `json` column beside its own fields. */
  get columns(): TopicColumn[] {
    const uses = new Map<string, number>();
    const isFlattened = ({ values, isOpaque, children }: FieldNode) =>
      values.isObject && !isOpaque && children.values().some((child) => child.values.exists);
    return this.#tree.root
      .descendants()
      .filter((node) => node.values.exists && !isFlattened(node))
      .map(({ path, values }) => {
        const isTaken = BUILT_IN_COLUMNS.includes((path[0] as string).toLowerCase());
        const name = `${isTaken ? 'value.' : ''}${path.join('.')}`;
        const use = (uses.get(name) ?? 0) + 1;
        uses.set(name, use);
        return { name: use === 1 ? name : `${name}:${use}`, path, ...values.shape, example: values.example };
      });
  }
}
