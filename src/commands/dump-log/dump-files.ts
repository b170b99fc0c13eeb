/** Prints files in the format of Kafka's tool. The file extension determines the file type. */
import { basename, dirname, isAbsolute, join } from 'node:path';
import { javaError } from '../../cli/dump/java-error.ts';
import { LogFile } from '../../cli/dump/log-file.ts';
import type { FileHandle, Files } from '../../runtime/runtime.ts';
import type { Decoder } from './decoder.ts';
import { type IndexFile, printOffsetIndex, printTimeIndex } from './index-text.ts';
import { LogText } from './log-text.ts';
import { Mismatches } from './mismatches.ts';
import { abortedLines, CorruptSnapshotError, producerLines } from './producer-text.ts';
import { withReadErrors } from './read-error.ts';

const BOOTSTRAP_SNAPSHOT = 'bootstrap.checkpoint';
const OFFSET_DIGITS = 20;
export const NO_LIMIT = 0x7fffffff;

/**
 * Some settings are functions that are called only when a file needs them, because an invalid value is otherwise not an
 * error.
 */
export interface DumpSettings {
  readonly decoder: () => Promise<Decoder>;
  readonly printsRecords: boolean;
  readonly isDeep: boolean;
  readonly withoutMetadata: boolean;
  readonly sanityOnly: boolean;
  readonly verifyOnly: boolean;
  readonly maxBytes: () => number;
  readonly maxMessageSize: () => number;
}

export interface DumpEnvironment {
  readonly files: Files;
  readonly workingDirectory: string;
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Kafka's tool reports compaction gaps and empty indexes as mismatches. */
  readonly isStrict: boolean;
}

export class DumpFiles {
  readonly #environment: DumpEnvironment;
  readonly #settings: DumpSettings;
  readonly #mismatches: Mismatches;
  #hasSkippedFile = false;

  constructor(environment: DumpEnvironment, settings: DumpSettings) {
    this.#environment = environment;
    this.#settings = settings;
    this.#mismatches = new Mismatches({ withGaps: environment.isStrict });
  }

  async dump(path: string): Promise<void> {
    const name = basename(path);
    this.#line(`Dumping ${path}`);
    switch (/\.[^.]*$/.exec(name)?.[0]) {
      case '.log':
      case '.checkpoint':
        return this.#log(path, name);
      case '.index':
        return this.#index(path, (index) =>
          printOffsetIndex(index, { ...this.#indexSettings(), maxBytes: this.#settings.maxMessageSize() }),
        );
      case '.timeindex':
        return this.#index(path, (index) => {
          const offsets = this.#read(path.replace(/\.timeindex$/, '.index'));
          printTimeIndex(index, offsets, this.#indexSettings());
        });
      case '.snapshot':
        return this.#producers(path);
      case '.txnindex':
        offsetOf(name);
        for (const line of abortedLines(path, this.#read(path))) this.#line(line);
        return;
      default:
        this.#skipFile(`Ignoring unknown file ${path}`);
    }
  }

  /** Prints the mismatches found in all files. Returns false if there were any, or if a file could not be read. */
  finish(): boolean {
    const lines = this.#mismatches.lines();
    if (lines.length > 0) this.#environment.err(`${lines.join('\n')}\n`);
    return lines.length === 0 && !this.#hasSkippedFile;
  }

  /** Reports a file that cannot be printed. The remaining files are still printed. */
  #skipFile(message: string): void {
    this.#hasSkippedFile = true;
    this.#environment.err(`${message}\n`);
  }

  #line(text: string): void {
    this.#environment.out(`${text}\n`);
  }

  async #log(path: string, name: string): Promise<void> {
    const { isDeep, printsRecords, withoutMetadata, ...settings } = this.#settings;
    const decoder = await settings.decoder();
    const maxBytes = settings.maxBytes();
    this.#line(titleOf(name));
    using file = this.#open(path);
    const log = new LogFile(file.handle, maxBytes);
    const text = new LogText(
      { isDeep, decoder: printsRecords ? decoder : undefined, withoutMetadata },
      { path: this.#absolute(path), out: this.#environment.out, mismatches: this.#mismatches },
    );
    const left = log.end - withReadErrors(path, () => text.print(log));
    if (left > 0 && maxBytes === NO_LIMIT) this.#line(`Found ${left} invalid bytes at the end of ${name}`);
  }

  #index(path: string, print: (index: IndexFile) => void): void {
    const baseOffset = offsetOf(basename(path));
    const logPath = join(dirname(this.#absolute(path)), `${basename(path).split('.')[0]}.log`);
    using file = this.#open(logPath);
    const log = new LogFile(file.handle);
    print({ path, absolutePath: this.#absolute(path), bytes: this.#read(path), baseOffset, log, logPath });
  }

  #indexSettings() {
    const { sanityOnly, verifyOnly } = this.#settings;
    const out = (line: string) => this.#line(line);
    return { sanityOnly, verifyOnly, withZeros: this.#environment.isStrict, out, mismatches: this.#mismatches };
  }

  #producers(path: string): void {
    try {
      for (const line of producerLines(this.#read(path))) this.#line(line);
    } catch (error) {
      if (!(error instanceof CorruptSnapshotError)) throw error;
      this.#skipFile(error.message);
    }
  }

  #absolute(path: string): string {
    return isAbsolute(path) ? path : `${this.#environment.workingDirectory}/${path}`;
  }

  #read(path: string): Buffer {
    return withReadErrors(path, () => this.#environment.files.readFileSync(path));
  }

  #open(path: string): Disposable & { readonly handle: FileHandle } {
    const handle = withReadErrors(path, () => this.#environment.files.openSync(path, 'r'));
    return { handle, [Symbol.dispose]: () => handle.close() };
  }
}

/** Returns the base offset in the file name. */
function offsetOf(name: string): number {
  const digits = name.split('.')[0] as string;
  if (/^[+-]?\d+$/.test(digits)) return Number(digits);
  throw javaError(`invalid file name ${name}: expected the base offset of a segment`, {
    exception: 'java.lang.NumberFormatException',
    text: `For input string: "${digits}"`,
  });
}

function titleOf(name: string): string {
  if (name.endsWith('.log')) return `Log starting offset: ${offsetOf(name)}`;
  if (name === BOOTSTRAP_SNAPSHOT) return 'KRaft bootstrap snapshot';
  const [, offset, epoch] = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name) ?? [];
  if (offset !== undefined) return `Snapshot end offset: ${Number(offset)}, epoch: ${Number(epoch)}`;
  throw javaError(`invalid snapshot name ${name}: expected an end offset and an epoch`, {
    exception: 'java.lang.StringIndexOutOfBoundsException',
    text: `begin 0, end ${OFFSET_DIGITS}, length ${name.length}`,
  });
}
