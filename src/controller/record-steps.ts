/** Encodes and replays the records of an operation. Neither changes the controller's state or the log. */

import { ITEMS_PER_STEP, mapInSteps, type PureSteps } from '../base/steps.ts';
import { MetadataDelta } from '../metadata/delta.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { ImageStep } from '../metadata/image-builder.ts';
import { encodeRecords, type MetadataRecord } from '../metadata/records.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError, ProtocolError } from '../protocol/kafka-error.ts';

/**
 * A client's data may not fit in a record, for example a name that grows when it is encoded. That is an error in the
 * request, which every other controller would reject too.
 */
export function* encodeInSteps(records: readonly MetadataRecord[]): PureSteps<Uint8Array[]> {
  const values: Uint8Array[] = [];
  try {
    while (values.length < records.length) {
      if (values.length > 0) yield;
      values.push(...encodeRecords(records.slice(values.length, values.length + ITEMS_PER_STEP)));
    }
    return values;
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    throw new KafkaError(ErrorCode.INVALID_REQUEST, error.message, { cause: error });
  }
}

export function* replayInSteps(
  before: MetadataImage,
  records: readonly MetadataRecord[],
  at: { readonly baseOffset: number; readonly epoch: number; readonly timestampMs: number },
): PureSteps<ImageStep> {
  const delta = new MetadataDelta(before);
  let offset = at.baseOffset;
  yield* mapInSteps(records, (record) => delta.replay(record, offset++));
  const image = delta.apply({ ...at, offset: offset - 1 });
  if (records.length > ITEMS_PER_STEP) yield;
  return { delta, image };
}
