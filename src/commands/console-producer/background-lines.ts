/**
 * Encodes plain lines as records in a worker thread. The worker starts immediately for a large file, and for a pipe
 * after enough data has arrived.
 */
import type { Input } from '../../cli/input.ts';
import type { LineEncoding } from '../../client/producer/line-encoder.ts';
import { DEFAULT_PRODUCER_SETTINGS, type ProducerSettings } from '../../client/producer/settings.ts';
import { BATCH_HEADER_BYTES } from '../../protocol/batch/batch.ts';
import { BackgroundReader, type Chunks } from '../../runtime/terminal/background-reader.ts';

/** For less input than this, starting the worker costs more than it saves. */
const MIN_INPUT_BYTES = 1 << 22;
const SLICE_BYTES = 1 << 20;
/** With smaller batches, passing them between threads costs more than the worker saves. */
const MIN_BATCH_BYTES = 1 << 15;
/** Batches are capped because the two threads hold several of them at once. */
const MAX_BATCH_BYTES = 1 << 20;
/** With a lower size limit, many lines may have to be rejected individually, which the worker cannot do. */
const MIN_LINE_BYTES = 1 << 13;
/** An upper bound for the record and batch overhead around a value. */
const OVERHEAD_BYTES = 128;

/**
 * Starts the worker after `bytes` bytes have been read. The remaining input may start in the middle of a line. Returns
 * undefined if lines must be handled individually, or if a worker would not be faster.
 */
export type StartLines = (bytes: number, isWithinLine: boolean) => Chunks | undefined;

export function linesInBackground(input: Input, given: Partial<ProducerSettings>, asJava: boolean): StartLines {
  const { batchBytes, maxRequestBytes, bufferBytes, partitioner } = { ...DEFAULT_PRODUCER_SETTINGS, ...given };
  const workerBatchBytes = Math.min(batchBytes, MAX_BATCH_BYTES);
  const longestLine = Math.min(workerBatchBytes, maxRequestBytes, bufferBytes) - OVERHEAD_BYTES;
  if (partitioner !== undefined || batchBytes < MIN_BATCH_BYTES || longestLine < MIN_LINE_BYTES) return () => undefined;
  const chunkBytes = workerBatchBytes - BATCH_HEADER_BYTES;
  return (bytes, isWithinLine) => {
    const isLarge =
      input.bytes === undefined ? bytes >= MIN_INPUT_BYTES : bytes === 0 && input.bytes >= MIN_INPUT_BYTES;
    if (!isLarge) return undefined;
    const { descriptor } = input;
    if (descriptor === undefined || input.isStopped) return undefined;
    const settings: LineEncoding = { sliceBytes: SLICE_BYTES, longestLine, asJava, isWithinLine };
    try {
      const reader = new BackgroundReader({
        descriptor,
        chunkBytes,
        worker: 'client/producer/line-encoder-worker',
        settings,
      });
      input.handOver?.(reader);
      return reader;
    } catch {
      // A thread limit or Node's permission model prevents starting the worker.
      return undefined;
    }
  };
}
