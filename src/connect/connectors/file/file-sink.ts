/** FileStreamSink: appends the value of each record to a file as one line. */
import { KtsError } from '../../../base/kts-error.ts';
import { causeText } from '../../../base/logger.ts';
import { type AppendedFile, openAppendedFile } from '../../../runtime/files/appended-file.ts';
import { writeFully } from '../../../runtime/process/write-fully.ts';
import { valueText } from '../../data/value-text.ts';
import type { SinkConnector } from '../../plugin/plugin.ts';

const STANDARD_OUTPUT: AppendedFile = {
  append: async (bytes) => writeFully(1, bytes),
  sync: async () => {},
  close: async () => {},
};

export const fileSink: SinkConnector = {
  type: 'sink',
  className: 'org.apache.kafka.connect.file.FileStreamSinkConnector',
  config: [
    {
      name: 'file',
      type: 'string',
      defaultValue: null,
      documentation: "The file to append to. Defaults to the worker's standard output.",
    },
  ],

  async start({ file: path }) {
    const isOutput = !path || path === '/dev/stdout';
    const fail = (error: unknown): never => {
      throw new KtsError(`cannot write to ${isOutput ? 'standard output' : path}: ${causeText(error)}`, {
        hint: "check the key 'file'",
      });
    };
    const file = isOutput ? STANDARD_OUTPUT : await openAppendedFile(path).catch(fail);
    return {
      put(records) {
        const text = records.map(({ valueSchema, value }) => `${valueText(valueSchema, value)}\n`).join('');
        return file.append(Buffer.from(text)).catch(fail);
      },
      flush: () => file.sync().catch(fail),
      stop: () => file.close(),
    };
  },
};
