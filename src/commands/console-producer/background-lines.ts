/**
 * Converts plain lines to records in a thread: from the start for a large file, and for a pipe once it has delivered
 * much.
 */
import type { LineEncoding } from '../../client/producer/line-encoder.ts';
import { DEFAULT_PRODUCER_SETTINGS, type ProducerSettings } from '../../client/producer/settings.ts';
import type { Input } from '../../console/input.ts';
import { BATCH_HEADER_BYTES } from '../../protocol/batch/batch.ts';
import { BackgroundReader, type Pieces } from '../../runtime/terminal/background-reader.ts';

/** For a smaller input the start of the thread takes longer than the work. */
const LEAST_BYTES = 1 << 22;
const SLICE_BYTES = 1 << 20;
/** Smaller batches are exchanged so often that a thread does not pay. */
const LEAST_BATCH_BYTES = 1 << 15;
/** Several batches are in the memory of the two threads at the same time, which limits their size. */
const MOST_BATCH_BYTES = 1 << 20;
/** With a lower limit many lines may have to be refused, one by one, which the thread cannot do. */
const LEAST_LINE_BYTES = 1 << 13;
/** The most bytes of a record beside its value, and of a batch beside its records. */
const OVERHEAD_BYTES = 128;

/**
 * Starts the thread after `bytes` were read. The remaining input may begin within a line. Returns undefined where the
 * lines have to be read one by one, or where a thread would not pay.
 */
export type StartLines = (bytes: number, isWithinLine: boolean) => Pieces | undefined;

export function linesInBackground(input: Input, given: Partial<ProducerSettings>, asJava: boolean): StartLines {
  const { batchBytes, maxRequestBytes, bufferBytes, partitioner } = { ...DEFAULT_PRODUCER_SETTINGS, ...given };
  const ownBatchBytes = Math.min(batchBytes, MOST_BATCH_BYTES);
  const longestLine = Math.min(ownBatchBytes, maxRequestBytes, bufferBytes) - OVERHEAD_BYTES;
  if (partitioner !== undefined || batchBytes < LEAST_BATCH_BYTES || longestLine < LEAST_LINE_BYTES)
    return () => undefined;
  const pieceBytes = ownBatchBytes - BATCH_HEADER_BYTES;
  return (bytes, isWithinLine) => {
    const isMuch = input.bytes === undefined ? bytes >= LEAST_BYTES : bytes === 0 && input.bytes >= LEAST_BYTES;
    if (!isMuch) return undefined;
    const { descriptor } = input;
    if (descriptor === undefined || input.isStopped) return undefined;
    const settings: LineEncoding = { sliceBytes: SLICE_BYTES, longestLine, asJava, isWithinLine };
    try {
      const reader = new BackgroundReader({
        descriptor,
        pieceBytes,
        worker: 'client/producer/line-encoder-worker',
        settings,
      });
      input.handOver?.(reader);
      return reader;
    } catch {
      // The thread cannot be started, because of a limit of tasks or Node's permissions.
      return undefined;
    }
  };
}
