/**
 * Opens the store of tiered storage before the node writes anything, and stops the start if it is the wrong one or holds
 * segments that kts cannot read. A store that has passed once is noted in the log directories, so that its outage does
 * not keep the node from restarting. Each node also leaves a marker object there, which distinguishes the store from
 * an empty mount point or a bucket with the same name at another endpoint.
 */

import { basename, join } from 'node:path';
import { KtsError } from '../../base/kts-error.ts';
import { causeText } from '../../base/logger.ts';
import { randomHex } from '../../base/random-hex.ts';
import { type TieredSettings, tieredSettings } from '../../broker/tiered/settings.ts';
import { type TieredHost, TieredStorage } from '../../broker/tiered/tiered-storage.ts';
import { checkStore } from '../../object-store/check-store.ts';
import {
  isMissingObject,
  isMissingOrCorrupt,
  type ObjectStore,
  ObjectStoreError,
} from '../../object-store/object-store.ts';
import { openObjectStore } from '../../object-store/open-store.ts';
import { unlessLate } from '../../runtime/scheduling/deadline.ts';
import { PARTITION_METADATA, parsePartitionDirectory, REMOTE_STORE_FILE } from '../../storage/file-names.ts';
import { readPartitionMetadata } from '../../storage/log/partition-metadata.ts';
import {
  MANIFEST_OBJECT,
  partitionPrefix,
  readManifestAt,
  UnreadableSegmentError,
} from '../../storage/remote/segment-objects.ts';
import type { NodeOptions } from '../node.ts';

const FILE_VERSION = 1;
const MARKER_PREFIX = '.kts-store-';
/** How long a start waits for a store that it can do without. */
const KNOWN_WAIT_MS = 1000;
const FIRST_WAIT_MS = 5000;

type Options = Pick<NodeOptions, 'config' | 'runtime' | 'logger' | 'objectStore' | 'onOutsideRuntime'>;

export class RemoteStore {
  readonly #options: Options;
  readonly #settings: TieredSettings;
  readonly #store: ObjectStore;
  readonly #isKnown: boolean;
  /** The key of this node's marker object, once the store has it. */
  #marker: string | undefined;
  #isInUse = false;
  /** Why the node has started without having checked a new store. */
  #startFailure: ObjectStoreError | null = null;

  /** `offloaded` lists directories of logs that start in remote storage. Rejects with a KtsError. */
  static async open(options: Options, offloaded: readonly string[]): Promise<RemoteStore> {
    const settings = tieredSettings(options.config);
    const store = options.objectStore ?? (await openObjectStore(settings.store, options.runtime));
    const remote = new RemoteStore(options, settings, store);
    options.onOutsideRuntime?.(() => remote.close());
    try {
      await remote.#checkAtStart(offloaded);
    } catch (error) {
      remote.close();
      if (!(error instanceof ObjectStoreError)) throw error;
      const message = `Cannot use the remote store: ${causeText(error)}. ${remote.#previousText()}No file was changed.`;
      throw new KtsError(message, { cause: error });
    }
    return remote;
  }

  private constructor(options: Options, settings: TieredSettings, store: ObjectStore) {
    this.#options = options;
    this.#settings = settings;
    this.#store = store;
    const notes = options.config.logDirs.flatMap((directory) => this.#noteIn(directory) ?? []);
    this.#isKnown = notes.length > 0;
    this.#marker = notes.find(({ marker }) => marker !== undefined)?.marker;
  }

  attach(host: TieredHost): TieredStorage {
    const check = (): Promise<void> => this.#check();
    return new TieredStorage({
      ...host,
      store: this.#store,
      settings: this.#settings,
      check,
      startFailure: this.#startFailure,
    });
  }

  close(): void {
    this.#store.close();
  }

  async #checkAtStart(offloaded: readonly string[]): Promise<void> {
    const { runtime } = this.#options;
    const store = this.#store;
    if (this.#isKnown) {
      // The running node reports any other failure.
      const sampled = this.#sample(offloaded).catch((error: unknown) => {
        if (!(error instanceof ObjectStoreError) || error instanceof UnreadableSegmentError) throw error;
      });
      await unlessLate(runtime, KNOWN_WAIT_MS, sampled, null);
      return;
    }
    if (offloaded.length > 0 && !(await this.#sample(offloaded))) {
      const previous = this.#previousText();
      // A directory that kts has not used with a store may come from Kafka with another plugin.
      const layout = previous === '' ? " kts reads only the layout of Aiven's plugin." : '';
      throw new KtsError(
        `${offloaded[0]} has records in remote storage, but ${store.location} holds none of its segments. ${previous}No file was changed.`,
        { hint: `Configure the store and the prefix that hold them.${layout}` },
      );
    }
    const checked = this.#checkStore().then(
      () => null,
      (error: unknown) => {
        if (error instanceof ObjectStoreError && error.failure === 'unavailable') return error;
        throw error;
      },
    );
    const late = new ObjectStoreError(
      'unavailable',
      `it has not passed its check within ${FIRST_WAIT_MS} ms; check its endpoint`,
    );
    this.#startFailure = await unlessLate(runtime, FIRST_WAIT_MS, checked, late);
  }

  /** Reads one manifest of each log. Resolves to false if the store has none. */
  async #sample(paths: readonly string[]): Promise<boolean> {
    const store = this.#store;
    const hasManifest = async (path: string): Promise<boolean> => {
      const parsed = parsePartitionDirectory(basename(path));
      const topicId = readPartitionMetadata(this.#options.runtime.files, join(path, PARTITION_METADATA), false);
      if (parsed === null || topicId === null) return false;
      for await (const { key } of store.list(partitionPrefix({ ...parsed, topicId }))) {
        if (!key.endsWith(MANIFEST_OBJECT)) continue;
        // One corrupt segment fails only its own reads.
        await readManifestAt(store, key).catch((error: unknown) => {
          if (error instanceof UnreadableSegmentError || !isMissingOrCorrupt(error)) throw error;
        });
        return true;
      }
      return false;
    };
    return (await Promise.all(paths.map(hasManifest))).includes(true);
  }

  /** A store with a marker is only read. A missing directory may be an unmounted disk, and a probe would create it. */
  async #checkStore(): Promise<void> {
    const { config, runtime } = this.#options;
    const store = this.#store;
    if (this.#marker !== undefined) {
      await store.sizeOf(this.#marker).catch((error: unknown) => {
        if (!isMissingObject(error)) throw error;
        const message = `it lacks the object ${this.#marker}, so it may be another store than before; mount its disk or check its endpoint`;
        throw new ObjectStoreError('rejected', message);
      });
      return;
    }
    await checkStore(store, runtime.random);
    const marker = `${MARKER_PREFIX}${config.nodeId}-${randomHex(runtime.random, 8)}`;
    await store.put(marker, Buffer.from(`${JSON.stringify({ version: FILE_VERSION })}\n`));
    this.#marker ??= marker;
  }

  /** Runs once the node holds its directories. */
  async #check(): Promise<void> {
    const { config, runtime, logger } = this.#options;
    await this.#checkStore();
    if (this.#isInUse) return;
    const { location } = this.#store;
    const note = `${JSON.stringify({ version: FILE_VERSION, location, marker: this.#marker })}\n`;
    const write = async (path: string): Promise<void> => {
      if (this.#noteIn(path)?.marker !== this.#marker)
        await runtime.files.replaceFile(join(path, REMOTE_STORE_FILE), note);
    };
    // The other directories serve if one has failed.
    const results = await Promise.allSettled(config.logDirs.map(write));
    if (results.every((result) => result.status === 'rejected')) throw results[0]?.reason;
    this.#isInUse = true;
    logger.named('kafka.server.BrokerServer').info(`Using ${location} for tiered storage`);
  }

  /** Returns the directory's note if it names this store. */
  #noteIn(directory: string): Note | undefined {
    const note = readNote(this.#options, directory);
    return note?.location === this.#store.location ? note : undefined;
  }

  /** Returns a sentence that names the store in the notes, if that is another one. */
  #previousText(): string {
    if (this.#isKnown) return '';
    const [note] = this.#options.config.logDirs.flatMap((directory) => readNote(this.#options, directory) ?? []);
    return note === undefined ? '' : `This node last used ${note.location}. `;
  }
}

interface Note {
  readonly location: string;
  /** A note that an operator has written has no marker. */
  readonly marker: string | undefined;
}

function readNote({ runtime }: Options, directory: string): Note | undefined {
  try {
    const text = runtime.files.readFileSync(join(directory, REMOTE_STORE_FILE)).toString();
    const { version, location, marker } = JSON.parse(text);
    if (version !== FILE_VERSION || typeof location !== 'string') return undefined;
    return { location, marker: typeof marker === 'string' ? marker : undefined };
  } catch {
    return undefined;
  }
}
