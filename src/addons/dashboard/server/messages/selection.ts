/** The request fields that select and decode the messages of a topic. */
import { z } from 'zod';
import { DECODER_NAMES } from '../../../../admin/records/decoder-names.ts';

const index = z.int().min(0);
const bound = z.string().max(100).optional().describe('An offset, an age or a time, as in kts grep --from');
const decoder = z.enum(DECODER_NAMES).optional().describe('As in kts grep --key-decoder; ignored for a masked part');

export const decoderFields = { keyDecoder: decoder, valueDecoder: decoder, headerDecoder: decoder };

export const filterFields = {
  where: z.string().optional().describe('A filter, as in kts grep --where'),
  error: z.string().max(100).optional().describe('The id of a group of dead letters'),
  partition: index.optional(),
  timeZone: z
    .string()
    .max(100)
    .optional()
    .describe("The zone of times that name none, such as Asia/Shanghai; by default the server's"),
  ...decoderFields,
};

export const rangeFields = { from: bound, to: bound };

export const spanSchema = z.object({ partition: index, start: index, end: index });
