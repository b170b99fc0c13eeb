/** Decodes the records of the metadata log to JSON. */
import { messageJson } from '../../protocol/message-json.ts';
import * as metadata from '../../protocol/records/metadata.ts';
import type { Decoder } from './decoder.ts';
import { messagesByType, readFramed } from './framed-record.ts';

const MESSAGES = messagesByType(metadata);

/** Returns FEATURE_LEVEL_RECORD for `FeatureLevelRecord`. */
function typeName(name: string): string {
  return name.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase();
}

export const clusterMetadataDecoder: Decoder = ({ offset, value }) => {
  try {
    const { message, version, value: record } = readFramed(value ?? Buffer.alloc(0), MESSAGES);
    const data = messageJson(message, version, record);
    return { key: undefined, value: `{"type":"${typeName(message.name)}","version":${version},"data":${data}}` };
  } catch (error) {
    return { key: undefined, value: `Error at ${offset}, skipping. ${(error as Error).message}` };
  }
};
