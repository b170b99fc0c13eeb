/** The names of codecs in the output of Kafka's tools. */

import { javaError } from '../../console/dump/java-error.ts';
import { CODEC, codecName } from '../../protocol/compression/compression.ts';

/** Throws when no codec has the number. */
export function knownCodec(codec: number): string {
  if (codec <= CODEC.zstd) return codecName(codec);
  throw javaError(`a batch names compression ${codec}, and there is none of that number`, {
    exception: 'java.lang.IllegalArgumentException',
    text: `Unknown compression type id: ${codec}`,
  });
}
