/** The records around a match, as grep prints lines around one: those of the same partition. */

import { copyRecord, type RecordView, type RecordVisitor } from '../../admin/records/record-view.ts';
import { partitionKey } from '../../client/offsets.ts';

interface Around {
  before: RecordView[];
  /** How many of the next records belong to the last match. */
  open: number;
}

export interface ContextSizes {
  readonly before: number;
  readonly after: number;
}

export class GrepContext {
  readonly #sizes: ContextSizes;
  readonly #print: RecordVisitor;
  readonly #partitions = new Map<string, Around>();

  /** `print` gets the records before a match; the caller prints the others. */
  constructor(sizes: ContextSizes, print: RecordVisitor) {
    this.#sizes = sizes;
    this.#print = print;
  }

  /** Whether records behind a match are still to come. */
  get isOpen(): boolean {
    return this.#partitions.values().some(({ open }) => open > 0);
  }

  /** Whether the record is printed. */
  isShown(isMatch: boolean, record: RecordView, partition: number, topic: string): boolean {
    const around = this.#around(topic, partition);
    if (isMatch) {
      for (const one of around.before.splice(0)) this.#print(one, partition, topic);
      around.open = this.#sizes.after;
      return true;
    }
    if (around.open > 0) {
      around.open--;
      return true;
    }
    if (this.#sizes.before > 0) around.before.push(copyRecord(record));
    if (around.before.length > this.#sizes.before) around.before.shift();
    return false;
  }

  #around(topic: string, partition: number): Around {
    const key = partitionKey(topic, partition);
    const known = this.#partitions.get(key);
    if (known !== undefined) return known;
    const around = { before: [], open: 0 };
    this.#partitions.set(key, around);
    return around;
  }
}
