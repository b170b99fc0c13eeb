/** The spinner of a command that reads records. It shows how much of the range has been read, even if nothing matches. */
import type { PlannedRange } from '../../admin/records/range.ts';
import { counted } from '../../base/plural.ts';
import type { FetchedPartition } from '../../client/consumer/fetch/fetched-partition.ts';
import { partitionKey } from '../../client/offsets.ts';
import type { CommandContext } from '../command.ts';
import type { BulkTarget } from '../consumer/bulk-output.ts';
import { type Progress, startProgress } from '../progress.ts';

const LINE_FEED = 10;

export class ReadProgress {
  /** The command's output. On a terminal, printing hides the spinner until the output pauses again. */
  readonly output: BulkTarget;
  /** The records that the command has selected. */
  selected: { readonly count: number } = { count: 0 };
  readonly #context: CommandContext;
  #spinner: Progress | undefined;
  #ends: PlannedRange['ends'];
  #total = 0;
  #read = 0;

  constructor(context: CommandContext) {
    this.#context = context;
    const bytes: BulkTarget['bytes'] = (data, start, end) => {
      this.hide();
      context.output.bytes(data, start, end);
      if (this.#ends !== undefined && data[end - 1] === LINE_FEED) this.show();
    };
    this.output = context.output.outIsTerminal ? { outIsTerminal: true, bytes } : context.output;
  }

  get text(): string {
    const share = this.#total > 0 ? `, ${Math.floor((100 * this.#read) / this.#total)}% read` : '';
    return `${counted(this.selected.count, 'record')} so far${share}`;
  }

  show(): void {
    this.#spinner ??= startProgress(this.#context, () => this.text);
  }

  hide(): void {
    this.#spinner?.stop();
    this.#spinner = undefined;
  }

  /** Runs `read`, which must call `onConsumed`. A range without an end has no progress. */
  async during({ starts, ends }: PlannedRange, read: () => Promise<void>): Promise<void> {
    if (ends === undefined) return read();
    this.#ends = ends;
    for (const { topic, partition, offset } of starts) {
      this.#total += (ends.get(partitionKey(topic, partition)) ?? offset) - offset;
    }
    this.show();
    try {
      await read();
    } finally {
      this.#ends = undefined;
      if (this.output.outIsTerminal) this.hide();
    }
  }

  onConsumed(
    { topic, partition, offset }: Pick<FetchedPartition, 'topic' | 'partition' | 'offset'>,
    next: number,
  ): void {
    const end = this.#ends?.get(partitionKey(topic, partition)) ?? offset;
    this.#read += Math.max(0, Math.min(next, end) - offset);
  }
}
