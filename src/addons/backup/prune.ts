/** Removes old backups, but never the last intact copy of anything, unless the caller allows that loss. */

import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { absentIn, examine } from './inspect.ts';
import { avoidableGaps, Inventory, type Item, itemsText, NOUNS } from './last-copies.ts';
import type { BackupStore } from './store/backup-store.ts';
import { type Manifest, rangesOf } from './store/manifest.ts';
import { withBackups } from './store/open.ts';
import type { ListedBackup, PruneOptions, PruneResult } from './types.ts';

function hasAllReadable(manifest: Manifest): boolean {
  return manifest.omissions.length === 0 && avoidableGaps(manifest).length === 0;
}

interface Chain {
  readonly full: number;
  /** The backups whose manifests can be read, and the others whose records may still be intact. */
  readonly ids: readonly number[];
  readonly unreadable: readonly number[];
  readonly items: ReadonlyMap<string, Item>;
  /** Reads all records, once, and returns the first backup that has a fault. */
  firstFault(): Promise<ListedBackup | undefined>;
}

/** The newest chain comes first. */
async function chainsOf(store: BackupStore, backups: readonly ListedBackup[]): Promise<Chain[]> {
  const inventory = new Inventory(store);
  const chains: Chain[] = [];
  for (const [full, members] of Map.groupBy(backups, ({ summary }) => summary?.full)) {
    if (full === undefined) continue;
    const ids = members.map(({ id }) => id);
    const unreadable = backups.flatMap(({ id, summary }) =>
      !summary && id >= full && id < (ids.at(-1) ?? 0) ? id : [],
    );
    let examined: ListedBackup[] | undefined;
    const firstFault = async () => {
      examined ??= await examine(store, ids, true);
      return examined.find(({ fault }) => fault !== null);
    };
    chains.unshift({ full, ids, unreadable, items: await inventory.of(ids), firstFault });
  }
  return chains;
}

async function hasCompleteMember(store: BackupStore, ids: readonly number[]): Promise<boolean> {
  for (const id of ids) if (hasAllReadable(await store.manifest(id))) return true;
  return false;
}

/** Returns the first backup of the oldest chain to keep. Only chains that pass verification and are complete count. */
async function findOldestKept(
  store: BackupStore,
  chains: readonly Chain[],
  keep: number,
  warnings: string[],
): Promise<number> {
  let counted = 0;
  for (const { full, ids, firstFault } of chains) {
    const fault = (await firstFault())?.fault;
    const reason = fault ?? ((await hasCompleteMember(store, ids)) ? null : 'it is incomplete');
    if (reason !== null) warnings.push(`the full backup ${full} does not count towards those to keep: ${reason}`);
    else if (++counted === keep) return full;
  }
  return 0;
}

/** Returns the backups before `first` that must stay, because no newer chain has an intact copy of some item. */
async function findLastCopies(
  chains: readonly Chain[],
  first: number,
  { allowLoss = [] }: PruneOptions,
  warnings: string[],
) {
  const safe = new Set<string>();
  const lost = new Map<string, Item>();
  const spared: number[] = [];
  for (const { full, ids, unreadable, items, firstFault } of chains) {
    if (full < first) {
      const last = [...items].filter(([key]) => !safe.has(key));
      const needed = last.map(([, item]) => item).filter(({ kind }) => !allowLoss.includes(kind));
      if (needed.length === 0) {
        for (const [key, item] of last) lost.set(key, item);
        continue;
      }
      const kinds = [...new Set(needed.map(({ kind }) => kind))].join(',');
      warnings.push(
        `the chain of backup ${full} is kept, because it has the last copy of ${itemsText(needed)}; to remove it, add --allow-loss ${kinds}`,
      );
      spared.push(...ids, ...unreadable);
    }
    const brokenAt = (await firstFault())?.id ?? Number.POSITIVE_INFINITY;
    for (const [key, { wholeIn }] of items) if (wholeIn < brokenAt) safe.add(key);
  }
  const gone = [...lost].flatMap(([key, item]) => (safe.has(key) ? [] : item));
  if (gone.length > 0) warnings.push(`none of the backups that are kept has ${itemsText(gone)}`);
  return new Set(spared);
}

async function prune(store: BackupStore, options: PruneOptions): Promise<PruneResult> {
  const { keep, dryRun } = options;
  const backups = await examine(store, store.ids(), false);
  const warnings: string[] = [];
  const chains = await chainsOf(store, backups);
  const first = await findOldestKept(store, chains, keep, warnings);
  const spared = await findLastCopies(chains, first, options, warnings);
  const { old = [], kept = [] } = Object.groupBy(backups, ({ id }) => (id < first && !spared.has(id) ? 'old' : 'kept'));
  const bytes = old.reduce((sum, { id }) => sum + store.bytesOf(id), 0);
  const index = store.tolerantIndex(() => {});
  const absent = absentIn(store, index.spared ?? []);
  warnings.push(...absent.map((line) => `${line}, so a last copy that pruning had kept may be lost`));
  if (!dryRun && (old.length + absent.length > 0 || first > index.first)) {
    const start = Math.max(first, index.first);
    const older = rangesOf(kept.flatMap(({ id }) => (id < start ? id : [])));
    const writeIndex = () => store.writeIndex({ ...index, first: start, spared: older });
    // The index comes first, so that an interruption does not look like a loss. On a full disk it must wait for space.
    const isIndexed = await writeIndex().then(
      () => true,
      (error: unknown) => {
        if (!store.canFillUp) throw error;
        return false;
      },
    );
    // The newest go first, so that an interruption leaves no increment without the backups that it needs.
    for (const { id } of old.toReversed()) await store.remove(id);
    if (!isIndexed) await writeIndex();
  }
  return { removed: old.map(({ id }) => id), kept: kept.map(({ id }) => id), bytes, warnings };
}

export async function pruneBackupsIn(runtime: Runtime, options: PruneOptions): Promise<PruneResult> {
  const { directory: path, keep, dryRun } = options;
  if (!Number.isInteger(keep) || keep < 1)
    throw new KtsError(`the number of full backups to keep must be 1 or greater, not ${keep}`, {
      exitCode: EXIT.usage,
    });
  const unknown = options.allowLoss?.find((kind) => !Object.hasOwn(NOUNS, kind));
  if (unknown !== undefined)
    throw new KtsError(`invalid --allow-loss '${unknown}'`, {
      hint: `use ${Object.keys(NOUNS).join(', ')}`,
      exitCode: EXIT.usage,
    });
  return withBackups(runtime, path, dryRun ? 'read' : 'write', (store) => {
    const work = () => prune(store, options);
    store.checkExists();
    return dryRun ? work() : store.asWriter(work);
  });
}
