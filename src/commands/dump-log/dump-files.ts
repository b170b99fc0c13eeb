/** Prints files in the format of Kafka's tool. The suffix of a file's name determines its kind. */
import { basename, dirname, isAbsolute, join } from 'node:path';
import { javaError } from '../../console/dump/java-error.ts';
import { LogFile } from '../../console/dump/log-file.ts';
import type { FileHandle, Files } from '../../runtime/runtime.ts';
import type { Decoder } from './decoder.ts';
import { type IndexFile, printOffsetIndex, printTimeIndex } from './index-text.ts';
import { LogText } from './log-text.ts';
import { Findings } from './mismatches.ts';
import { abortedLines, BrokenSnapshot, producerLines } from './producer-text.ts';
import { readable } from './read-error.ts';

const BOOTSTRAP_SNAPSHOT = 'bootstrap.checkpoint';
const OFFSET_DIGITS = 20;
export const NO_LIMIT = 0x7fffffff;

/** Functions are called only for files that need their value, because a wrong value is no error otherwise. */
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

export interface DumpWorld {
  readonly files: Files;
  readonly workingDirectory: string;
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Kafka's tool reports gaps that compaction made, and indexes without entries, as damage. */
  readonly isStrict: boolean;
}

export class DumpFiles {
  readonly #world: DumpWorld;
  readonly #settings: DumpSettings;
  readonly #findings: Findings;
  #hasRefused = false;

  constructor(world: DumpWorld, settings: DumpSettings) {
    this.#world = world;
    this.#settings = settings;
    this.#findings = new Findings({ withGaps: world.isStrict });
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
        this.#refuse(`Ignoring unknown file ${path}`);
    }
  }

  /** Prints the mismatches in all files. Returns false when there were any, or when a file could not be read. */
  finish(): boolean {
    const lines = this.#findings.lines();
    if (lines.length > 0) this.#world.err(`${lines.join('\n')}\n`);
    return lines.length === 0 && !this.#hasRefused;
  }

  /** The other files are printed nevertheless. */
  #refuse(message: string): void {
    this.#hasRefused = true;
    this.#world.err(`${message}\n`);
  }

  #line(text: string): void {
    this.#world.out(`${text}\n`);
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
      { path: this.#absolute(path), out: this.#world.out, findings: this.#findings },
    );
    const left = log.end - readable(path, () => text.print(log));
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
    return { sanityOnly, verifyOnly, withZeros: this.#world.isStrict, out, findings: this.#findings };
  }

  #producers(path: string): void {
    try {
      for (const line of producerLines(this.#read(path))) this.#line(line);
    } catch (error) {
      if (!(error instanceof BrokenSnapshot)) throw error;
      this.#refuse(error.message);
    }
  }

  #absolute(path: string): string {
    return isAbsolute(path) ? path : `${this.#world.workingDirectory}/${path}`;
  }

  #read(path: string): Buffer {
    return readable(path, () => this.#world.files.readFileSync(path));
  }

  #open(path: string): Disposable & { readonly handle: FileHandle } {
    const handle = readable(path, () => this.#world.files.openSync(path, 'r'));
    return { handle, [Symbol.dispose]: () => handle.close() };
  }
}

/** Returns the offset that the file is named after. */
function offsetOf(name: string): number {
  const digits = name.split('.')[0] as string;
  if (/^[+-]?\d+$/.test(digits)) return Number(digits);
  throw javaError(`${name} is not named after an offset, as the files of a log are`, {
    exception: 'java.lang.NumberFormatException',
    text: `For input string: "${digits}"`,
  });
}

function titleOf(name: string): string {
  if (name.endsWith('.log')) return `Log starting offset: ${offsetOf(name)}`;
  if (name === BOOTSTRAP_SNAPSHOT) return 'KRaft bootstrap snapshot';
  const [, offset, epoch] = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name) ?? [];
  if (offset !== undefined) return `Snapshot end offset: ${Number(offset)}, epoch: ${Number(epoch)}`;
  throw javaError(`${name} is not named after an offset and an epoch, as snapshots are`, {
    exception: 'java.lang.StringIndexOutOfBoundsException',
    text: `begin 0, end ${OFFSET_DIGITS}, length ${name.length}`,
  });
}
