/** Compression codec names as Kafka's tools print them. */

import { javaError } from '../../cli/dump/java-error.ts';
import { CODEC, codecName } from '../../protocol/compression/compression.ts';

/** Throws if the codec id is unknown. */
export function knownCodec(codec: number): string {
  if (codec <= CODEC.zstd) return codecName(codec);
  throw javaError(`a batch has the unknown compression type ${codec}`, {
    exception: 'java.lang.IllegalArgumentException',
    text: `Unknown compression type id: ${codec}`,
  });
}
