/**
 * Backups in an S3 bucket. A bucket has no lock that ends with its holder, so writers take none. Each writes below a
 * prefix of its own, and a backup exists once its manifest does. Only one writer can create that manifest, and the data
 * of other writers is removed only after it exists. A reader sees the bucket as it was when it was opened.
 *
 * A missing manifest proves nothing, because it may have been lost. The cleanup therefore removes only data that a
 * marker declares unfinished or pruned. A marker is written before the first change that it covers, and removed last.
 */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import { appendTo } from '../../../base/maps.ts';
import { ifMissing, type StoredObject } from '../../../object-store/object-store.ts';
import { isVote, UnsettledWriteError } from '../../../object-store/s3/create-once.ts';
import { S3Store } from '../../../object-store/s3/s3-store.ts';
import { parseStoreUrl, type S3Location } from '../../../object-store/store-location.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { reasonOf } from '../../mirror/problems.ts';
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
const FILE =
  /^([^/]+)\/(?:([\w-]+)\/)?(unfinished|pruned|manifest\.jsonl(?:\.(?:vote|probe)-[\da-f-]+)?|schemas\.json|records(?:-\d{9})?\.bin)$/;
/** Also finds the salt in a manifest that is corrupt elsewhere. */
const SALT = /"salt":"([\w-]+)","bytes":\d/;
const KINDS = ['records', 'schemas'] as const;
const UNFINISHED = 'unfinished';
const PRUNED = 'pruned';
/** Not empty, because tools that copy buckets may take an empty object for a folder. */
const MARKER = Buffer.from('\n');
const MAX_INDEX_BYTES = 64 * 1024;

interface BackupObject extends StoredObject {
  /** Undefined for a manifest, and for the files of a directory that was copied into the bucket. */
  readonly salt: string | undefined;
  readonly name: string;
}

const sizeOf = (objects: readonly StoredObject[]): number => objects.reduce((sum, { size }) => sum + size, 0);
const isData = ({ name }: BackupObject): boolean => name.startsWith('records') || name === NAMES.schemas;
/** These objects have no use once the manifest exists and the data of other writers is removed. */
const isTemporary = ({ name }: BackupObject): boolean => name === UNFINISHED || name.startsWith(`${NAMES.manifest}.`);
const manifestKey = (id: number): string => `${folderName(id)}/${NAMES.manifest}`;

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
  /** The salt in each manifest that has been read or written. */
  readonly #salts = new Map<number, string | undefined>();
  #index: StoredFile | undefined;

  constructor(store: S3Store, url: string) {
    super();
    this.#store = store;
    this.path = url;
  }

  /** The index is read first, so that it never names a backup that is newer than the listing. */
  async load(): Promise<this> {
    this.#index = await this.#readIndex();
    const objects = await explained(Array.fromAsync(this.#store.list('backup-')));
    this.#folders.clear();
    for (const object of objects) this.#add(object);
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

  /** Leaves out the data of other writers, once the manifest has been read. */
  bytesOf(id: number): number {
    const salt = this.#salts.get(id);
    const data =
      salt === undefined
        ? (this.#folders.get(id)?.filter(isData) ?? [])
        : KINDS.flatMap((kind) => this.#filesOf({ id, records: { salt } }, kind));
    return sizeOf(data) + (this.#manifestOf(id)?.size ?? 0);
  }

  checkSize(link: Link): void {
    const size = this.recordsBytes(link);
    const { bytes } = link.records;
    if (size !== bytes) throw corruptFile(this.#recordsPath(link), `it has ${size} bytes instead of ${bytes}`);
  }

  blocks(link: Link): AsyncGenerator<Block> {
    this.checkSize(link);
    const source = new RecordsDownload(this.#store, this.#recordsPath(link), this.#filesOf(link, 'records'));
    return readBlocks(source, link.records);
  }

  async asWriter<Result>(work: () => Promise<Result>): Promise<Result> {
    await this.#finishCommit();
    // A failure must not prevent a backup. The cleanup after its commit reports it.
    await this.#removeLeftovers().catch(() => {});
    return work();
  }

  draft(index: Index, salt: string): Draft {
    const id = index.last;
    const prefix = `${folderName(id)}/${salt}/`;
    const marker = { key: prefix + UNFINISHED, size: MARKER.length };
    let marking: Promise<void> | undefined;
    const put = (key: string, body: Uint8Array): Promise<void> => {
      marking ??= this.#store.put(marker.key, MARKER);
      return explained(marking.then(() => this.#store.put(key, body)));
    };
    const records = new RecordsUpload(put, prefix);
    const written = records.objects;
    let mayBeCommitted = false;
    return {
      records,
      commit: async (manifest, schemas, warn) => {
        await records.finish();
        if (schemas !== undefined) {
          written.push({ key: prefix + NAMES.schemas, size: Buffer.byteLength(schemas) });
          await put(prefix + NAMES.schemas, Buffer.from(schemas));
        }
        const sealed = Buffer.from(seal(manifest));
        if (await this.#isTaken(id)) throw this.#conflict(id);
        const creating = this.#store.putIfAbsent(manifestKey(id), sealed).catch((error: unknown) => {
          mayBeCommitted = error instanceof UnsettledWriteError;
          throw error;
        });
        if (!(await explained(creating))) throw this.#conflict(id);
        mayBeCommitted = true;
        for (const object of [...written, { key: manifestKey(id), size: sealed.length }]) this.#add(object);
        if (marking !== undefined) this.#add(marker);
        this.#salts.set(id, salt);
        await this.#afterCommit(index, manifest, warn);
      },
      discard: async () => {
        await records.settled();
        if (mayBeCommitted || marking === undefined) return;
        await this.#removeAll(written);
        await this.#removeAll([marker]);
      },
    };
  }

  /** Keeps what another writer has recorded before this call reads the index. */
  async writeIndex({ first, last, spared }: Index): Promise<void> {
    const stored = await this.#currentIndex();
    const merged = {
      first: Math.max(first, stored?.first ?? 0),
      last: Math.max(last, stored?.last ?? 0),
      spared: spared ?? stored?.spared,
    };
    await explained(this.#store.put(INDEX, Buffer.from(seal(merged))));
  }

  async remove(id: number): Promise<void> {
    const marker = `${folderName(id)}/${PRUNED}`;
    await explained(this.#store.put(marker, MARKER));
    await explained(this.#store.remove(manifestKey(id)));
    await this.#removeFrom(id, ({ key }) => key !== marker);
    await explained(this.#store.remove(marker));
    this.#folders.delete(id);
  }

  protected recordsBytes(link: Link): number {
    return sizeOf(this.#filesOf(link, 'records'));
  }

  protected indexFile(): StoredFile | undefined {
    return this.#index;
  }

  protected async manifestFile(id: number): Promise<StoredFile> {
    const object = this.#manifestOf(id);
    if (object === undefined) throw new CorruptBackupError(`backup ${id} is missing from ${this.path}`);
    const file = await this.#read(object);
    this.#salts.set(id, SALT.exec(String(file.bytes))?.[1]);
    return file;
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

  #filesOf({ id, records }: { id: number; records: { salt: string } }, kind: (typeof KINDS)[number]): BackupObject[] {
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

  /** A writer that has voted has stored all its data, and would win the id against the next backup. */
  async #finishCommit(): Promise<void> {
    const id = this.tolerantIndex(() => {}).last + 1;
    const vote = this.#folders.get(id)?.find(({ key }) => isVote(key));
    if (vote === undefined) return;
    const sealed = await explained(this.#store.get(vote.key, vote.size).catch(ifMissing));
    if (sealed !== undefined) await explained(this.#store.putIfAbsent(manifestKey(id), sealed));
    await this.load();
  }

  /**
   * While a writer was stalled, others may have used its id, removed its data, and pruned their manifest. The index alone
   * does not prove that, because pruning keeps an older chain that holds a last copy.
   */
  async #isPruned({ id, full }: Manifest): Promise<boolean> {
    if (id >= ((await this.#currentIndex())?.first ?? 0)) return false;
    await this.load();
    return (await this.chain(full, id).catch(ifCorrupt)) === undefined;
  }

  async #afterCommit(index: Index, manifest: Manifest, warn: (line: string) => void): Promise<void> {
    const { id, records } = manifest;
    let isPruned: boolean;
    try {
      isPruned = await this.#isPruned(manifest);
      // Pruning may have removed spared backups since this writer read the index.
      if (!isPruned) await this.writeIndex({ ...index, spared: undefined }).finally(() => this.#removeLeftovers());
    } catch (error) {
      return warn(`backup ${id} is stored, but the next one must clean up: ${reasonOf(error)}`);
    }
    if (isPruned) {
      await this.remove(id);
      throw this.#conflict(id);
    }
    const other = this.#folders.get(id)?.find((object) => isData(object) && object.salt !== records.salt);
    if (other === undefined) return;
    const path = this.#store.location + other.key;
    warn(
      `${path} is left from an interrupted backup or one whose manifest is lost; it is kept until backup ${id} is pruned`,
    );
  }

  /** Removes the data of writers that lost or were interrupted, and the rest of an interrupted `remove`. */
  async #removeLeftovers(): Promise<void> {
    const cleaned: number[] = [];
    for (const [id, objects] of this.#folders) {
      if (this.#manifestOf(id) === undefined) {
        if (objects.some(({ name }) => name === PRUNED)) await this.remove(id);
      } else if (await this.#removeUnfinished(id, objects)) cleaned.push(id);
    }
    try {
      for (const id of cleaned) await this.#removeFrom(id, isTemporary);
    } catch {
      // A writer may lack the permission to delete, and these objects are small. Pruning removes them.
    }
  }

  /** Returns false if a corrupt manifest leaves open which data is the backup's own. */
  async #removeUnfinished(id: number, objects: readonly BackupObject[]): Promise<boolean> {
    const unfinished = new Set(objects.flatMap(({ name, salt }) => (name === UNFINISHED && salt) || []));
    const writers = new Set(objects.filter(isData).map(({ salt }) => salt));
    // The only data in a folder is the backup's own, unless the backup has no records.
    const isNewest = !this.#folders.has(id + 1);
    if (unfinished.size === 0 || (!isNewest && writers.size <= 1)) return true;
    const own = (await this.manifest(id).catch(ifCorrupt))?.records.salt;
    if (own === undefined) return false;
    unfinished.delete(own);
    await this.#removeFrom(id, (object) => isData(object) && unfinished.has(object.salt ?? ''));
    return true;
  }

  async #removeFrom(id: number, selects: (object: BackupObject) => boolean): Promise<void> {
    const objects = this.#folders.get(id) ?? [];
    const kept = objects.filter((object) => !selects(object));
    await this.#removeAll(objects.filter(selects));
    this.#folders.set(id, kept);
  }

  async #removeAll(objects: readonly StoredObject[]): Promise<void> {
    await explained(mapConcurrently(objects, ({ key }) => this.#store.remove(key)));
  }
}
