/** What a directory and a bucket of backups have in common: the names, the index, and the checks of a chain. */
import { CorruptBackupError, corruptFile } from './errors.ts';
import { type Index, type Manifest, parseIndex, parseManifest, type SealedManifest, sha256 } from './manifest.ts';
import type { Block, RecordsFile, RecordsSink } from './records-file.ts';

export const FOLDER = /^backup-(\d{6}|[1-9]\d{6,14})$/;
export const NAMES = { manifest: 'manifest.jsonl', records: 'records.bin', schemas: 'schemas.json' } as const;
export const INDEX = 'kts-backups.jsonl';

export const folderName = (id: number): string => `backup-${String(id).padStart(6, '0')}`;

/** What a reader needs of each backup in a chain. Manifests are too large to keep for a long chain. */
export interface Link {
  readonly id: number;
  readonly records: RecordsFile;
}

export interface StoredFile {
  readonly path: string;
  readonly bytes: Buffer;
}

/** A backup that is being written. */
export interface Draft {
  readonly records: RecordsSink;
  /** Makes the backup durable, and then visible. */
  commit(manifest: Manifest, schemas: string | undefined, warn: (line: string) => void): Promise<void>;
  /** Does nothing after a commit. */
  discard(): Promise<void>;
}

export abstract class BackupStore {
  /** The directory or the URL, as the user gave it. */
  abstract readonly path: string;
  /** Whether writing the index may need the space that removing a backup frees. */
  abstract readonly canFillUp: boolean;

  /** Throws if the place has no backups, and never had any. */
  abstract checkExists(): void;
  /** The backups that exist, oldest first. */
  abstract ids(): number[];
  /** The size of a backup's files. */
  abstract bytesOf(id: number): number;
  /** Throws unless the records have the size that the manifest names. */
  abstract checkSize(link: Link): void;
  abstract blocks(link: Link): AsyncGenerator<Block>;
  /** Runs `work` as a writer, after removing what an interrupted writer has left. */
  abstract asWriter<Result>(work: () => Promise<Result>): Promise<Result>;
  /** Starts the backup `index.last`. */
  abstract draft(index: Index, salt: string): Draft;
  abstract writeIndex(index: Index): Promise<void>;
  /** An interrupted removal leaves no part of the backup visible. */
  abstract remove(id: number): Promise<void>;
  /** The size of the records as they are stored now. */
  protected abstract recordsBytes(link: Link): number;
  protected abstract indexFile(): StoredFile | undefined;
  protected abstract manifestFile(id: number): Promise<StoredFile>;
  protected abstract schemasFile(manifest: Manifest, bytes: number): Promise<StoredFile>;

  /** The index is written after a backup, so it may lag behind the folders, or be missing. */
  index(): Index {
    const file = this.indexFile();
    const stored = file && parseIndex(file.path, file.bytes);
    const ids = this.ids();
    return { ...stored, first: stored?.first ?? ids[0] ?? 1, last: Math.max(stored?.last ?? 0, ids.at(-1) ?? 0) };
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

  async manifest(id: number): Promise<SealedManifest> {
    const { path, bytes } = await this.manifestFile(id);
    const manifest = parseManifest(path, bytes);
    if (manifest.id !== id || manifest.full > id) throw corruptFile(path, `it describes backup ${manifest.id}`);
    return manifest;
  }

  /** Throws unless the manifest is that of the backup after `previous`. */
  checkLink(previous: Pick<SealedManifest, 'checksum'>, { id, previous: checksum }: Manifest): void {
    if (checksum === null || checksum === previous.checksum) return;
    throw new CorruptBackupError(`backup ${id} in ${this.path} builds on another backup ${id - 1} than the one there`);
  }

  /** Checks that the backups from `first` to `last` exist, belong together, and have records files of the right size. */
  async chain(first: number, last: number): Promise<(Link & { readonly atMs: number })[]> {
    const links = [];
    for (let id = first, previous: SealedManifest | undefined; id <= last; id++) {
      const manifest = await this.manifest(id);
      if (previous !== undefined) this.checkLink(previous, manifest);
      this.checkSize(manifest);
      links.push({ id, records: manifest.records, atMs: manifest.atMs });
      previous = manifest;
    }
    return links;
  }

  /**
   * Returns a link for reading what is left of a backup's records. It needs only the salt from the manifest, which may be
   * corrupt elsewhere: with a wrong salt, no block passes its check.
   */
  async salvage(id: number, onFault: (error: unknown) => void): Promise<Link> {
    const { path, bytes: text } = await this.manifestFile(id);
    const [, salt, written] = /"salt":"([^"]+)","bytes":(\d+)/.exec(String(text)) ?? [];
    if (salt === undefined) throw corruptFile(path, 'its checksum does not match');
    let bytes = Number(written);
    try {
      this.checkSize({ id, records: { salt, bytes } });
    } catch (error) {
      onFault(error);
      bytes = this.recordsBytes({ id, records: { salt, bytes } });
    }
    return { id, records: { salt, bytes, salvage: { lostBytes: Math.max(0, Number(written) - bytes), onFault } } };
  }

  /** Returns the text of the schema export, if the backup has one. */
  async schemas(manifest: Manifest): Promise<string | undefined> {
    if (manifest.schemas === null) return undefined;
    const { path, bytes } = await this.schemasFile(manifest, manifest.schemas.bytes);
    if (sha256(bytes) !== manifest.schemas.sha256) throw corruptFile(path, 'its checksum does not match');
    return bytes.toString();
  }
}
