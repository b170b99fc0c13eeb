/** Source offsets in the file of a standalone worker. Every write replaces the file atomically. */
import { dirname } from 'node:path';
import { KtsError } from '../../../../base/kts-error.ts';
import { causeText } from '../../../../base/logger.ts';
import { serially } from '../../../../base/serially.ts';
import type { Runtime } from '../../../../runtime/runtime.ts';
import type { OffsetChange, OffsetStore } from './offset-store.ts';
import { OffsetTable } from './offset-table.ts';
import { deserializeMap, type MapEntry, serializeMap } from './serialized-map.ts';

const HINT = 'check offset.storage.file.filename';

function readEntries({ files }: Runtime, path: string): MapEntry[] {
  try {
    const stat = files.statSync(path);
    if (stat === null && !files.statSync(dirname(path))?.isDirectory) throw new Error('its directory does not exist');
    if (stat?.isDirectory || stat?.isSpecial) throw new Error('it is not a regular file');
    return stat === null || stat.size === 0 ? [] : deserializeMap(files.readFileSync(path));
  } catch (error) {
    const hint =
      error instanceof RangeError ? 'restore the file, or delete it to restart every source from its beginning' : HINT;
    throw new KtsError(`cannot read the offset file ${path}: ${causeText(error)}`, { hint });
  }
}

/** Throws if the file exists and is not an offset file. */
export function openOffsetFile(runtime: Runtime, path: string): OffsetStore {
  const table = new OffsetTable();
  /** Includes the entries that the table ignores. Latin-1 keeps their bytes. */
  let entries = new Map<string | undefined, MapEntry>();
  for (const entry of readEntries(runtime, path)) {
    const [key, value] = entry;
    entries.set(key?.toString('latin1'), entry);
    if (key !== null) table.apply({ key: key.toString(), value: value?.toString() ?? null });
  }
  const save = async (connector: string, changes: readonly OffsetChange[]) => {
    const records = table.records(connector, changes);
    const changed = new Map(entries);
    for (const { key, value } of records) {
      const bytes = Buffer.from(key);
      if (value === null) changed.delete(bytes.toString('latin1'));
      else changed.set(bytes.toString('latin1'), [bytes, Buffer.from(value)]);
    }
    await runtime.files.replaceFile(path, serializeMap([...changed.values()])).catch((error) => {
      throw new KtsError(`cannot write the offset file ${path}: ${causeText(error)}`, { hint: HINT });
    });
    entries = changed;
    for (const record of records) table.apply(record);
  };
  const inTurn = serially();
  return {
    read: (connector) => inTurn(() => table.offsets(connector)),
    write: (connector, changes) => inTurn(() => save(connector, changes)),
    close: () => inTurn(() => undefined),
  };
}
