/** Decides what a corrupt or missing file does to a restore: it ends the restore, or is skipped and reported. */
import type { Gap } from '../../../admin/completeness/gap.ts';
import { partitionKey } from '../../../client/offsets.ts';
import type { BackupStore, Link } from '../store/backup-store.ts';
import { isCorruption } from '../store/errors.ts';
import type { SealedManifest } from '../store/manifest.ts';

export class Damage {
  readonly #store: BackupStore;
  readonly #isSkipped: boolean;
  readonly faults = new Set<string>();

  constructor(store: BackupStore, isSkipped: boolean) {
    this.#store = store;
    this.#isSkipped = isSkipped;
  }

  /** Throws the error again, unless it is corruption that the user has chosen to skip. */
  readonly skip = (error: unknown): undefined => {
    if (!this.#isSkipped || !isCorruption(error)) throw error;
    this.faults.add(error.message);
  };

  /** Returns the backups from `first` to `last` whose records can be read. */
  async links(first: number, last: number): Promise<Link[]> {
    const store = this.#store;
    if (!this.#isSkipped) return store.chain(first, last);
    const links: Link[] = [];
    for (let id = last, next: SealedManifest | undefined; id >= first; id--) {
      const manifest = await store.manifest(id).catch(this.skip);
      const later = next;
      next = manifest;
      try {
        if (manifest !== undefined && later !== undefined) store.checkLink(manifest, later);
      } catch (error) {
        // This backup and those before it may come from another cluster.
        this.skip(error);
        break;
      }
      const link = await store.salvage(id, this.skip).catch(this.skip);
      if (link !== undefined) links.unshift(link);
    }
    return links;
  }
}

/** Lists every range, because the user may have to recover those records from elsewhere. */
export function lostRanges(holes: readonly Gap[]): string[] {
  return [...Map.groupBy(holes, ({ topic = '', partition = 0 }) => partitionKey(topic, partition))].map(
    ([log, list]) => {
      const ranges = list.map(({ fromOffset, toOffset = 0 }) => `${fromOffset} to ${toOffset - 1}`);
      return `no intact part of the backup has the records of ${log} (offsets ${ranges.join(', ')})`;
    },
  );
}
