/**
 * A directory of backups. Each backup is a numbered folder that appears by a rename once all of its files are synced,
 * and never changes afterwards. Writers hold a lock. Readers take none, so that they work on read-only media.
 */
import { dirname, join } from 'node:path';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { makePrivateDirectory, writePrivateFile } from '../../../runtime/files/private-files.ts';
import type { FileHandle, Files } from '../../../runtime/runtime.ts';
import { CorruptBackupError, corruptFile } from './errors.ts';
import { type Index, type Manifest, parseIndex, parseManifest, type SealedManifest, seal, sha256 } from './manifest.ts';
import { type Block, readBlocks } from './records-file.ts';

const FOLDER = /^backup-(\d{6}|[1-9]\d{6,14})$/;
/** A backup that is being written or removed. */
const PART = '.part';
const NAMES = { manifest: 'manifest.jsonl', records: 'records.bin', schemas: 'schemas.json' } as const;
const INDEX = 'kts-backups.jsonl';
const LOCK = 'kts-backups.lock';

/** What a reader needs of each backup in a chain. Manifests are too large to keep for a long chain. */
export type Link = Pick<SealedManifest, 'id' | 'records' | 'atMs'>;

/** A backup that is being written. */
export interface Draft {
  readonly records: FileHandle;
  /** Makes the backup durable, and then visible. */
  commit(manifest: Manifest, schemas: string | undefined): Promise<void>;
  /** Does nothing after a commit. */
  discard(): Promise<void>;
}

export class BackupDirectory {
  readonly path: string;
  readonly #files: Files;

  constructor(files: Files, path: string) {
    if (path === '') throw new KtsError('the name of the backup directory is empty', { exitCode: EXIT.usage });
    this.#files = files;
    this.path = path;
  }

  /** Throws if the directory has no backups, and never had any. */
  static open(files: Files, path: string): BackupDirectory {
    const directory = new BackupDirectory(files, path);
    const isDirectory = files.statSync(path)?.isDirectory;
    if (isDirectory && (directory.ids().length > 0 || files.statSync(join(path, INDEX)) !== null)) return directory;
    const problem = isDirectory ? 'has no backups' : isDirectory === false ? 'is not a directory' : 'does not exist';
    const hint = 'name the directory that was given to kts backup create';
    throw new KtsError(`${path} ${problem}`, { hint, exitCode: EXIT.notFound });
  }

  #folder(id: number): string {
    return join(this.path, `backup-${String(id).padStart(6, '0')}`);
  }

  /** The backups that have a folder, oldest first. */
  ids(): number[] {
    const ids = this.#files.listSync(this.path).flatMap((name) => FOLDER.exec(name)?.[1] ?? []);
    return ids.map(Number).sort((a, b) => a - b);
  }

  /** The index is written after a backup, so it may lag behind the folders, or be missing. */
  index(): Index {
    const path = join(this.path, INDEX);
    const stored = this.#files.statSync(path) === null ? undefined : parseIndex(path, this.#files.readFileSync(path));
    const ids = this.ids();
    return { first: stored?.first ?? ids[0] ?? 1, last: Math.max(stored?.last ?? 0, ids.at(-1) ?? 0) };
  }

  /** Like `index`, but falls back on the folders if the index is corrupt. */
  tolerantIndex(onCorrupt: (error: CorruptBackupError) => void): Index {
    try {
      return this.index();
    } catch (error) {
      if (!(error instanceof CorruptBackupError)) throw error;
      onCorrupt(error);
      const ids = this.ids();
      return { first: ids[0] ?? 1, last: ids.at(-1) ?? 0 };
    }
  }

  #existing(id: number, name: keyof typeof NAMES, bytes?: number): string {
    const path = join(this.#folder(id), NAMES[name]);
    if (!this.#files.statSync(this.#folder(id))?.isDirectory)
      throw new CorruptBackupError(`backup ${id} is missing from ${this.path}`);
    const stat = this.#files.statSync(path);
    if (stat === null || stat.isDirectory || stat.isSpecial) throw new CorruptBackupError(`${path} is missing`);
    if (bytes !== undefined && stat.size !== bytes)
      throw corruptFile(path, `it has ${stat.size} bytes instead of ${bytes}`);
    return path;
  }

  manifest(id: number): SealedManifest {
    const path = this.#existing(id, 'manifest');
    const manifest = parseManifest(path, this.#files.readFileSync(path));
    if (manifest.id !== id || manifest.full > id) throw corruptFile(path, `it describes backup ${manifest.id}`);
    return manifest;
  }

  /** Throws unless the manifest is that of the backup after `previous`. */
  checkLink(previous: Pick<SealedManifest, 'checksum'>, { id, previous: checksum }: Manifest): void {
    if (checksum === null || checksum === previous.checksum) return;
    throw new CorruptBackupError(`backup ${id} in ${this.path} builds on another backup ${id - 1} than the one there`);
  }

  checkSize({ id, records }: Link): void {
    this.#existing(id, 'records', records.bytes);
  }

  /** Checks that the backups from `first` to `last` exist, belong together, and have records files of the right size. */
  chain(first: number, last: number): Link[] {
    const links: Link[] = [];
    for (let id = first, previous: SealedManifest | undefined; id <= last; id++) {
      const manifest = this.manifest(id);
      if (previous !== undefined) this.checkLink(previous, manifest);
      this.checkSize(manifest);
      links.push({ id, records: manifest.records, atMs: manifest.atMs });
      previous = manifest;
    }
    return links;
  }

  blocks({ id, records }: Link): AsyncGenerator<Block> {
    return readBlocks(this.#files.openSync(this.#existing(id, 'records', records.bytes), 'r'), records);
  }

  /** Returns the text of the schema export, if the backup has one. */
  schemas({ id, schemas }: Manifest): string | undefined {
    if (schemas === null) return undefined;
    const path = this.#existing(id, 'schemas', schemas.bytes);
    const bytes = this.#files.readFileSync(path);
    if (sha256(bytes) !== schemas.sha256) throw corruptFile(path, 'its checksum does not match');
    return bytes.toString();
  }

  /** Runs `work` as the only writer, after removing what an interrupted writer has left. */
  async exclusively<Result>(work: () => Promise<Result>): Promise<Result> {
    const files = this.#files;
    if (files.statSync(this.path)?.isDirectory === false)
      throw new KtsError(`${this.path} is not a directory`, { hint: 'name a directory', exitCode: EXIT.usage });
    const missing: string[] = [];
    for (let at = this.path; at !== dirname(at) && files.statSync(at) === null; at = dirname(at)) missing.push(at);
    makePrivateDirectory(files, this.path);
    for (const created of missing) files.syncDirectorySync(dirname(created));
    const path = join(this.path, LOCK);
    const lock = files.lockSync(path);
    if (lock === null) {
      const hint = 'wait until it has finished, or use another directory';
      throw new KtsError(`another kts backup is writing to ${this.path}`, { hint, exitCode: EXIT.refused });
    }
    try {
      files.chmodSync(path, 0o600);
      for (const name of files.listSync(this.path)) {
        const isLeftover = name.endsWith(PART) && FOLDER.test(name.slice(0, -PART.length));
        if (isLeftover) await files.removeTree(join(this.path, name));
      }
      return await work();
    } finally {
      lock.release();
    }
  }

  #create(path: string): FileHandle {
    writePrivateFile(this.#files, path, '');
    return this.#files.openSync(path, 'rw');
  }

  async #write(path: string, text: string): Promise<void> {
    const [file, bytes] = [this.#create(path), Buffer.from(text)];
    try {
      await file.write(bytes, 0, bytes.length, 0);
      await file.sync();
    } finally {
      file.close();
    }
  }

  #rename(from: string, to: string): void {
    this.#files.renameSync(from, to);
    this.#files.syncDirectorySync(this.path);
  }

  /** The new index is written before `change` runs, so that a full disk cannot fail a change that has been made. */
  async writeIndex(index: Index, change: () => void = () => {}): Promise<void> {
    const path = join(this.path, INDEX);
    await this.#write(path + PART, seal(index));
    change();
    this.#rename(path + PART, path);
  }

  /** Starts the backup `index.last`. */
  draft(index: Index): Draft {
    const files = this.#files;
    const folder = this.#folder(index.last);
    const inDraft = (name: keyof typeof NAMES) => join(folder + PART, NAMES[name]);
    makePrivateDirectory(files, folder + PART);
    const records = this.#create(inDraft('records'));
    return {
      records,
      commit: async (manifest, schemas) => {
        await records.sync();
        records.close();
        if (schemas !== undefined) await this.#write(inDraft('schemas'), schemas);
        await this.#write(inDraft('manifest'), seal(manifest));
        files.syncDirectorySync(folder + PART);
        await this.writeIndex(index, () => this.#rename(folder + PART, folder));
      },
      discard: async () => {
        records.close();
        await files.removeTree(folder + PART);
      },
    };
  }

  /** The size of a backup's files. */
  bytesOf(id: number): number {
    const sizes = Object.values(NAMES).map((name) => this.#files.statSync(join(this.#folder(id), name))?.size ?? 0);
    return sizes.reduce((sum, size) => sum + size);
  }

  /** The rename keeps an interrupted removal from leaving a part of a backup. */
  async remove(id: number): Promise<void> {
    this.#rename(this.#folder(id), this.#folder(id) + PART);
    await this.#files.removeTree(this.#folder(id) + PART);
  }
}
