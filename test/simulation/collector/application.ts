/** A program that writes a log, and whatever rotates it. Both advance in steps of one system call. */
import { basename } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Seeded } from '../../../src/base/seeded.ts';
import type { Inode, SimLogs } from '../../support/sim/sim-logs.ts';

const WRITER = { process: null };

/**
 * `file`: logrotate rotates the followed path. `link`: it rotates the target of a link. `kubelet`: a chain of two links
 * leads to a file that is compressed one rotation later. `cronolog`: the link moves on to a new dated file.
 */
export const LAYOUTS = ['file', 'link', 'kubelet', 'cronolog'] as const;
export type Layout = (typeof LAYOUTS)[number];

export class Application {
  /** The followed path, with which every line starts. */
  readonly path: string;
  /** Every line that was written, in order. */
  readonly lines: string[] = [];
  rotations = 0;
  readonly #logs: SimLogs;
  readonly #random: Seeded;
  readonly #layout: Layout;
  readonly #isContainer: boolean;
  readonly #style: { readonly [name in 'copies' | 'dates' | 'compresses' | 'hasHeader' | 'appends']: boolean };
  /** The path that the program writes to. */
  #target: string;
  #file: Inode;
  #offset = 0;
  /** The rest of a line whose start has been written. */
  #rest = '';
  #needsHeader = true;
  #rotation: Generator<void> | undefined;
  /** No reader can get the lines that are written between the copy and the truncation, so none are written. */
  #isPaused = false;

  constructor(logs: SimLogs, path: string, random: Seeded, layout: Layout, isContainer: boolean) {
    this.#logs = logs;
    this.path = path;
    this.#random = random;
    this.#layout = layout;
    this.#isContainer = isContainer;
    const [copies = false, dates = false, compresses = false, hasHeader = false] = [0.5, 0.4, 0.5, 0.3].map((p) =>
      random.chance(p),
    );
    this.#style = { copies, dates, compresses, hasHeader, appends: random.chance(0.8) };
    const name = basename(path, '.log');
    const fixed = `/data/${name}/0.log`;
    this.#target = { file: path, link: fixed, kubelet: fixed, cronolog: this.#datedTarget() }[layout];
    this.#file = this.#create();
    if (layout === 'kubelet') logs.link(`/pods/${name}.log`, this.#target);
    if (layout !== 'file') logs.link(path, layout === 'kubelet' ? `/pods/${name}.log` : this.#target);
  }

  #date(rotations = this.rotations): number {
    return 20_260_100 + rotations;
  }

  #datedTarget(): string {
    return `/data/${basename(this.path, '.log')}/out-${this.#date()}.log`;
  }

  #create(): Inode {
    const file = this.#logs.create(this.#target);
    file.handles.add(WRITER);
    this.#offset = 0;
    return file;
  }

  #append(text: string): void {
    const { bytes } = this.#file;
    const hole = Buffer.alloc(this.#style.appends ? 0 : this.#offset - bytes.length);
    this.#logs.write(this.#file, Buffer.concat([bytes, hole, Buffer.from(text)]));
    this.#offset = this.#file.bytes.length;
  }

  /** A container runtime writes whole lines to the file, so the rest of its partial line may go to the next file. */
  #endLine(): void {
    if (this.#rest === '' || this.#isContainer) return;
    this.#append(this.#rest);
    this.#rest = '';
  }

  #endContainerLine(): void {
    if (this.#rest === '' || !this.#isContainer || this.#isPaused) return;
    this.#append(this.#rest);
    this.#rest = '';
  }

  /** Returns the line in the CRI format, in parts of 150 bytes. */
  #parts(line: string): string[] {
    const parts = line.match(/.{1,150}/g) ?? [];
    const time = () => `2026-01-31T10:00:00.${this.#random.next() % 1e9}Z`;
    return parts.map((part, index) => `${time()} stdout ${index < parts.length - 1 ? 'P' : 'F'} ${part}\n`);
  }

  write(): void {
    if (this.#isPaused) return;
    const random = this.#random;
    // The padding keeps the number in a partial line, because a file that is refilled with the same bytes looks unchanged.
    const line = () => `${this.path} ${this.lines.length} ${'x'.repeat(random.pick([4, 20, 400]))}`;
    const first = this.lines.length;
    if (this.#style.hasHeader && this.#needsHeader) this.lines.push(`${this.path} header`);
    for (let count = 1 + random.int(3); count > 0; count--) this.lines.push(line());
    const written = this.lines.slice(first).flatMap((one) => (this.#isContainer ? this.#parts(one) : `${one}\n`));
    const text = `${this.#rest}${written.join('')}`;
    const lastPart = written.at(-2)?.includes(' P ') ? (written.at(-1) as string).length : 0;
    const heldBack = this.#isContainer ? lastPart : random.chance(0.2) ? 1 + random.int(4) : 0;
    this.#append(text.slice(0, text.length - heldBack));
    this.#rest = text.slice(text.length - heldBack);
    this.#needsHeader = false;
  }

  startRotation(): void {
    this.#rotation ??= this.#rotate();
  }

  step(): void {
    if (this.#rotation?.next().done) this.#rotation = undefined;
    if (this.#random.chance(0.1)) this.#endContainerLine();
  }

  finish(): void {
    while (this.#rotation !== undefined) this.step();
    this.#endLine();
    this.#endContainerLine();
  }

  #rotate(): Generator<void> {
    this.rotations++;
    if (this.#layout === 'kubelet') return this.#rotateAsKubelet();
    return this.#layout === 'cronolog' ? this.#moveLink() : this.#rotateAsLogrotate();
  }

  *#rotateAsLogrotate(): Generator<void> {
    const target = this.#target;
    const { dates, copies, compresses } = this.#style;
    const extension = compresses ? '.gz' : '';
    for (let number = this.rotations - 1; number > 0 && !dates; number--) {
      yield this.#logs.rename(`${target}.${number}${extension}`, `${target}.${number + 1}${extension}`);
    }
    const rotated = dates ? `${target}-${this.#date()}` : `${target}.1`;
    yield* copies ? this.#copyAndTruncate(rotated) : this.#renameAndReopen(rotated);
    if (compresses) yield* this.#compress(rotated);
  }

  *#rotateAsKubelet(): Generator<void> {
    const logs = this.#logs;
    const previous = `${this.#target}.${this.#date(this.rotations - 1)}-100000`;
    const bytes = logs.names.get(previous)?.bytes;
    if (bytes !== undefined) {
      yield logs.write(logs.create(`${previous}.tmp`), gzipSync(bytes));
      yield logs.rename(`${previous}.tmp`, `${previous}.gz`);
      yield logs.remove(previous);
    }
    yield* this.#renameAndReopen(`${this.#target}.${this.#date()}-100000`);
  }

  *#moveLink(): Generator<void> {
    const previous = this.#target;
    this.#target = this.#datedTarget();
    this.#reopen();
    yield;
    yield this.#logs.link(this.path, this.#target);
    if (this.#style.compresses) yield* this.#compress(previous);
  }

  *#compress(path: string): Generator<void> {
    const logs = this.#logs;
    const { bytes, modifiedMs } = logs.names.get(path) as Inode;
    const archive = logs.create(`${path}.gz`);
    const compressed = gzipSync(bytes);
    yield logs.write(archive, compressed.subarray(0, compressed.length >> 1));
    yield logs.write(archive, compressed, modifiedMs);
    yield logs.remove(path);
  }

  *#copyAndTruncate(rotated: string): Generator<void> {
    const logs = this.#logs;
    const copy = logs.create(rotated);
    yield logs.write(copy, this.#file.bytes.subarray(0, this.#file.bytes.length >> 1));
    this.#endLine();
    this.#isPaused = true;
    yield logs.write(copy, this.#file.bytes);
    this.#isPaused = false;
    this.#needsHeader = true;
    yield logs.write(this.#file, Buffer.alloc(0));
  }

  *#renameAndReopen(rotated: string): Generator<void> {
    yield this.#logs.rename(this.#target, rotated);
    yield this.#reopen();
  }

  #reopen(): void {
    this.#endLine();
    this.#file.handles.delete(WRITER);
    this.#file = this.#create();
    this.#needsHeader = true;
  }
}
