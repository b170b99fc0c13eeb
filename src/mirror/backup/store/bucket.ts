/**
 * Backups in an S3 bucket. A bucket has no lock that ends with its holder, so writers take none. Each writes below a
 * prefix of its own, and a backup exists once its manifest does. Only one writer can create that manifest, and the data
 * of other writers is removed only after it exists. A reader sees the bucket as it was when it was opened.
 */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import { appendTo } from '../../../base/maps.ts';
import { isMissingObject, type StoredObject } from '../../../object-store/object-store.ts';
import { S3Store } from '../../../object-store/s3/s3-store.ts';
import { parseStoreUrl, type S3Location } from '../../../object-store/store-location.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { reasonOf } from '../../problems.ts';
import {
  BackupStore,
  type Draft,
  FOLDER,
  folderName,
  INDEX,
  type Link,
  NAMES,
  type StoredFile,
} from './backup-store.ts';
import { RecordsDownload, RecordsUpload } from './bucket-records.ts';
import { CorruptBackupError, corruptFile, explained } from './errors.ts';
import { type Index, type Manifest, parseIndex, seal } from './manifest.ts';
import { type Block, readBlocks } from './records-file.ts';

/** Matches the key of a backup's file, and captures its folder, its writer's salt and its name. */
const FILE = /^([^/]+)\/(?:([\w-]+)\/)?(manifest\.jsonl|schemas\.json|records(?:-\d{9})?\.bin)$/;
const MAX_INDEX_BYTES = 64 * 1024;

interface BackupObject extends StoredObject {
  /** Undefined for a manifest, and for the files of a directory that was copied into the bucket. */
  readonly salt: string | undefined;
  readonly name: string;
}

const sizeOf = (objects: readonly StoredObject[]): number => objects.reduce((sum, { size }) => sum + size, 0);
const manifestKey = (id: number): string => `${folderName(id)}/${NAMES.manifest}`;

function ifMissing(error: unknown): undefined {
  if (!isMissingObject(error)) throw error;
}

function ifCorrupt(error: unknown): undefined {
  if (!(error instanceof CorruptBackupError)) throw error;
}

export async function withBucket<Result>(
  runtime: Runtime,
  url: string,
  work: (store: BackupStore) => Promise<Result>,
): Promise<Result> {
  const store = new S3Store(parseStoreUrl(url) as S3Location, runtime);
  try {
    return await work(await new BackupBucket(store, url).load());
  } finally {
    store.close();
  }
}

class BackupBucket extends BackupStore {
  readonly path: string;
  readonly canFillUp = false;
  readonly #store: S3Store;
  readonly #folders = new Map<number, BackupObject[]>();
  #index: StoredFile | undefined;

  constructor(store: S3Store, url: string) {
    super();
    this.#store = store;
    this.path = url;
  }

  /** The index is read first, so that it never names a backup that is newer than the listing. */
  async load(): Promise<this> {
    this.#index = await this.#readIndex();
    for (const object of await explained(Array.fromAsync(this.#store.list('backup-')))) this.#add(object);
    return this;
  }

  checkExists(): void {
    if (this.#index !== undefined || this.ids().length > 0) return;
    const hint = 'name the URL that was given to kts backup create';
    throw new KtsError(`${this.#store.location} has no backups`, { hint, exitCode: EXIT.notFound });
  }

  ids(): number[] {
    return [...this.#folders.keys()].filter((id) => this.#manifestOf(id) !== undefined).sort((a, b) => a - b);
  }

  bytesOf(id: number): number {
    return sizeOf(this.#folders.get(id) ?? []);
  }

  checkSize(link: Link): void {
    const size = sizeOf(this.#filesOf(link, 'records'));
    const { bytes } = link.records;
    if (size !== bytes) throw corruptFile(this.#recordsPath(link), `it has ${size} bytes instead of ${bytes}`);
  }

  blocks(link: Link): AsyncGenerator<Block> {
    this.checkSize(link);
    const source = new RecordsDownload(this.#store, this.#recordsPath(link), this.#filesOf(link, 'records'));
    return readBlocks(source, link.records);
  }

  async asWriter<Result>(work: () => Promise<Result>): Promise<Result> {
    // A failure must not prevent a backup. The cleanup after its commit reports it.
    await this.#removeLeftovers().catch(() => {});
    return work();
  }

  draft(index: Index, salt: string): Draft {
    const id = index.last;
    const prefix = `${folderName(id)}/${salt}/`;
    const records = new RecordsUpload(this.#store, prefix);
    const written = records.objects;
    let mayBeCommitted = false;
    return {
      records,
      commit: async (manifest, schemas, warn) => {
        await records.finish();
        if (schemas !== undefined) {
          written.push({ key: prefix + NAMES.schemas, size: Buffer.byteLength(schemas) });
          await explained(this.#store.put(prefix + NAMES.schemas, Buffer.from(schemas)));
        }
        const sealed = Buffer.from(seal(manifest));
        if (await this.#isTaken(id)) throw this.#conflict(id);
        // A request that fails may still take effect, so the data must stay from here on.
        mayBeCommitted = true;
        mayBeCommitted = await explained(this.#store.putIfAbsent(manifestKey(id), sealed));
        if (!mayBeCommitted) throw this.#conflict(id);
        for (const object of [...written, { key: manifestKey(id), size: sealed.length }]) this.#add(object);
        await this.writeIndex(index)
          .then(() => this.#removeLeftovers())
          .catch((error: unknown) =>
            warn(`backup ${id} is stored, but the next one must clean up: ${reasonOf(error)}`),
          );
      },
      discard: async () => {
        await records.settled();
        if (!mayBeCommitted) await this.#removeAll(written);
      },
    };
  }

  /** Keeps what another writer has recorded before this call reads the index. */
  async writeIndex({ first, last }: Index): Promise<void> {
    const stored = await this.#currentIndex();
    const merged = { first: Math.max(first, stored?.first ?? 0), last: Math.max(last, stored?.last ?? 0) };
    await explained(this.#store.put(INDEX, Buffer.from(seal(merged))));
  }

  async remove(id: number): Promise<void> {
    await explained(this.#store.remove(manifestKey(id)));
    await this.#removeAll(this.#folders.get(id) ?? []);
    this.#folders.delete(id);
  }

  protected indexFile(): StoredFile | undefined {
    return this.#index;
  }

  protected async manifestFile(id: number): Promise<StoredFile> {
    const object = this.#manifestOf(id);
    if (object === undefined) throw new CorruptBackupError(`backup ${id} is missing from ${this.path}`);
    return this.#read(object);
  }

  protected async schemasFile(manifest: Manifest): Promise<StoredFile> {
    const [object] = this.#filesOf(manifest, 'schemas');
    if (object !== undefined) return this.#read(object);
    throw new CorruptBackupError(`${NAMES.schemas} of backup ${manifest.id} is missing from ${this.path}`);
  }

  /** Ignores objects that no backup has written, so that they are never removed. */
  #add(object: StoredObject): void {
    const [, folder = '', salt, name = ''] = FILE.exec(object.key) ?? [];
    const id = Number(FOLDER.exec(folder)?.[1]);
    if (Number.isNaN(id)) return;
    appendTo(this.#folders, id, { ...object, salt, name });
  }

  #manifestOf(id: number): BackupObject | undefined {
    return this.#folders.get(id)?.find(({ key }) => key === manifestKey(id));
  }

  #filesOf({ id, records }: Link, kind: 'records' | 'schemas'): BackupObject[] {
    const all = this.#folders.get(id)?.filter(({ name }) => name.startsWith(kind)) ?? [];
    const own = all.filter(({ salt }) => salt === records.salt);
    return own.length > 0 ? own : all.filter(({ salt }) => salt === undefined);
  }

  #recordsPath({ id }: Link): string {
    return `the records file of ${this.#store.location}${folderName(id)}`;
  }

  async #read({ key, size }: StoredObject): Promise<StoredFile> {
    return { path: this.#store.location + key, bytes: await explained(this.#store.get(key, size)) };
  }

  async #readIndex(): Promise<StoredFile | undefined> {
    const bytes = await explained(this.#store.get(INDEX, MAX_INDEX_BYTES).catch(ifMissing));
    return bytes && { path: this.#store.location + INDEX, bytes };
  }

  #currentIndex(): Promise<Index | undefined> {
    return this.#readIndex()
      .then((file) => file && parseIndex(file.path, file.bytes))
      .catch(ifCorrupt);
  }

  /** The index also covers an id that has been used and pruned while this backup was running. */
  async #isTaken(id: number): Promise<boolean> {
    if ((await explained(this.#store.sizeOf(manifestKey(id)).catch(ifMissing))) !== undefined) return true;
    return ((await this.#currentIndex())?.last ?? 0) >= id;
  }

  #conflict(id: number): KtsError {
    const message = `another kts backup has written backup ${id} to ${this.path} meanwhile, so this one is discarded`;
    return new KtsError(message, { hint: 'run one backup at a time, or use another prefix', exitCode: EXIT.refused });
  }

  /** Removes the data of writers that lost or were interrupted, and the rest of an interrupted `remove`. */
  async #removeLeftovers(): Promise<void> {
    const first = (await this.#currentIndex())?.first ?? 0;
    for (const [id, objects] of this.#folders) {
      if (this.#manifestOf(id) === undefined) {
        if (id < first) await this.remove(id);
        continue;
      }
      const data = objects.filter(({ name }) => name !== NAMES.manifest);
      // The only data in a folder is the backup's own, unless the backup has no records.
      const isNewest = !this.#folders.has(id + 1);
      if (data.length === 0 || (!isNewest && data.every(({ salt }) => salt === data[0]?.salt))) continue;
      const own = (await this.manifest(id).catch(ifCorrupt))?.records.salt;
      if (own === undefined) continue;
      const isKept = ({ salt }: BackupObject) => salt === undefined || salt === own;
      await this.#removeAll(objects.filter((object) => !isKept(object)));
      this.#folders.set(id, objects.filter(isKept));
    }
  }

  async #removeAll(objects: readonly StoredObject[]): Promise<void> {
    await explained(mapConcurrently(objects, ({ key }) => this.#store.remove(key)));
  }
}
