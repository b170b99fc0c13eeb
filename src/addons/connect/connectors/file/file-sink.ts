/** FileStreamSink: appends the value of each record to a file as one line. */
import { KtsError } from '../../../../base/kts-error.ts';
import { causeText } from '../../../../base/logger.ts';
import { type AppendedFile, openAppendedFile } from '../../../../runtime/files/appended-file.ts';
import { writeFully } from '../../../../runtime/process/write-fully.ts';
import type { Files } from '../../../../runtime/runtime.ts';
import { valueText } from '../../data/value-text.ts';
import type { SinkConnector } from '../../plugin/plugin.ts';

const STANDARD_OUTPUT: AppendedFile = {
  append: async (bytes) => writeFully(1, bytes),
  sync: async () => {},
  close: async () => {},
};

/** A full disk or a crash can end a write within a line. The record that is delivered again must not be joined to that part. */
function endsWithinLine(files: Files, path: string): boolean {
  try {
    const stat = files.statSync(path);
    if (stat === null || stat.isSpecial || stat.size === 0) return false;
    const handle = files.openSync(path, 'r');
    const tail = Buffer.alloc(2);
    try {
      // A second byte shows that another task is still writing.
      return handle.readSync(tail, 0, tail.length, stat.size - 1) === 1 && !tail.includes('\n');
    } finally {
      handle.close();
    }
  } catch {
    // The worker may only have the permission to write.
    return false;
  }
}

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

  async start({ file: path }, { runtime }) {
    const isOutput = !path || path === '/dev/stdout';
    const fail = (error: unknown): never => {
      throw new KtsError(`cannot write to ${isOutput ? 'standard output' : path}: ${causeText(error)}`, {
        hint: "check the key 'file'",
      });
    };
    if (!isOutput) runtime.checkPath?.(path);
    const file = isOutput ? STANDARD_OUTPUT : await openAppendedFile(path).catch(fail);
    let mayBeTorn = !isOutput;
    return {
      put(records) {
        const text = records.map(({ valueSchema, value }) => `${valueText(valueSchema, value)}\n`).join('');
        const separator = mayBeTorn && endsWithinLine(runtime.files, path as string) ? '\n' : '';
        mayBeTorn = false;
        return file.append(Buffer.from(separator + text)).catch(fail);
      },
      flush: () => file.sync().catch(fail),
      stop: () => file.close(),
    };
  },
};
