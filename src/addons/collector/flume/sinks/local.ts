/** The sinks that stay on this machine: logger, file_roll and null. */
import { join, resolve } from 'node:path';
import { KtsError } from '../../../../base/kts-error.ts';
import { causeText } from '../../../../base/logger.ts';
import type { FileHandle } from '../../../../runtime/runtime.ts';
import type { AgentHost, LocalSink, LocalWriter } from '../components.ts';
import { type FlumeEvent, headerNames } from '../event.ts';
import type { Section } from '../section.ts';

const ROW_BYTES = 16;
const NEWLINE = Buffer.from('\n');

/** Formats an event as Flume's logger sink does, but with all rows of the hex dump on one line. */
function dumpEvent(event: FlumeEvent, maxBytes: number): string {
  const headers = headerNames(event).map((name) => `${name}=${event.headers[name]}`);
  const body = event.body.subarray(0, maxBytes);
  const hex = body.toString('hex').toUpperCase().replace(/../g, '$& ');
  const text = body.toString('latin1').replace(/[^ -~]/g, '.');
  return `{ headers:{${headers.join(', ')}} body:${body.length === 0 ? '' : ` ${hex.padEnd(ROW_BYTES * 3)}${text}`} }`;
}

export function planLoggerSink(section: Section, { log }: AgentHost): LocalSink {
  const maxBytes = section.integer('maxBytesToLog') ?? ROW_BYTES;
  const write = (event: FlumeEvent) => log.info(`Event: ${dumpEvent(event, maxBytes)}`);
  return { kind: 'local', name: section.path, description: 'the log', newWriter: () => ({ write }) };
}

export function planNullSink(section: Section): LocalSink {
  section.accept('batchSize', 'logEveryNEvents');
  return { kind: 'local', name: section.path, description: 'nowhere', newWriter: () => ({ write() {} }) };
}

/** Writes event bodies to files named `START_TIME-NUMBER`. Unlike Flume's sink, it creates no empty files. */
export class FileRollSink implements LocalSink {
  readonly kind = 'local';
  readonly name: string;
  readonly description: string;
  readonly #host: AgentHost;
  readonly #directory: string;
  readonly #fileName: (number: number) => string;
  readonly #rollIntervalMs: number;
  readonly #appendsNewline: boolean;
  #file: { readonly handle: FileHandle; readonly openedMs: number; size: number } | undefined;
  #fileCount = 0;

  constructor(section: Section, host: AgentHost) {
    section.accept('sink.batchSize');
    section.choice('sink.serializer', ['text']);
    section.choice('sink.pathManager', ['default']);
    const prefix = section.text('sink.pathManager.prefix') ?? '';
    const extension = section.text('sink.pathManager.extension');
    const startMs = host.runtime.clock.nowMs();
    this.#host = host;
    this.#directory = resolve(host.workingDirectory, section.required('sink.directory'));
    this.#fileName = (number) => `${prefix}${startMs}-${number}${extension === undefined ? '' : `.${extension}`}`;
    this.#rollIntervalMs = (section.integer('sink.rollInterval') ?? 30) * 1_000 || Number.POSITIVE_INFINITY;
    this.#appendsNewline = section.boolean('sink.serializer.appendNewline', true);
    this.name = section.path;
    this.description = `files in ${this.#directory}`;
  }

  newWriter(): LocalWriter {
    const pending: Buffer[] = [];
    return {
      // The body is copied, because a source may reuse its buffer.
      write: ({ body }) => void pending.push(Buffer.concat(this.#appendsNewline ? [body, NEWLINE] : [body])),
      flush: () => {
        if (pending.length > 0) this.#append(Buffer.concat(pending.splice(0)));
      },
    };
  }

  #append(bytes: Buffer): void {
    const { files, clock } = this.#host.runtime;
    try {
      if (this.#file !== undefined && clock.monotonicMs() - this.#file.openedMs >= this.#rollIntervalMs) this.close();
      if (this.#file === undefined) {
        files.makeDirectorySync(this.#directory);
        const handle = files.openSync(join(this.#directory, this.#fileName(++this.#fileCount)), 'new');
        this.#file = { handle, openedMs: clock.monotonicMs(), size: 0 };
      }
      this.#file.handle.writeSync(bytes, 0, bytes.length, this.#file.size);
      this.#file.handle.syncSync();
      this.#file.size += bytes.length;
    } catch (error) {
      // The file may end with a partial event, so later events go to a new file.
      this.close();
      throw new KtsError(`${this.name}: cannot write to ${this.#directory}: ${causeText(error)}`);
    }
  }

  close(): void {
    this.#file?.handle.close();
    this.#file = undefined;
  }
}
