/**
 * The latest offset of each source partition, from records with the key `["connector",{partition}]`. Java's worker looks
 * a key up by its bytes, so an offset is written under every spelling of its key that has been seen.
 */
import { KtsError } from '../../../../base/kts-error.ts';
import { causeText } from '../../../../base/logger.ts';
import { parseRecordJson } from '../../../../schemas/json.ts';
import type { SourcePosition } from '../../data/record.ts';
import type { SourceOffset } from '../../plugin/plugin.ts';
import { partitionId, positionText, toPosition } from './offset-json.ts';
import type { OffsetChange } from './offset-store.ts';

export interface OffsetRecord {
  readonly key: string;
  readonly value: string | null;
}

interface Version {
  value: string | null;
  timestampMs: number;
}

interface Row {
  readonly partition: SourcePosition;
  /** The latest record of each spelling of the key. */
  readonly versions: Map<string, Version>;
}

function parseKey(key: string): readonly [string, SourcePosition] | undefined {
  try {
    const json = parseRecordJson(key);
    if (!Array.isArray(json) || json.length !== 2 || typeof json[0] !== 'string') return undefined;
    return [json[0], toPosition(json[1] ?? null)];
  } catch {
    // Java's worker also ignores a key that no connector can look up.
    return undefined;
  }
}

export class CorruptOffsetError extends KtsError {}

export class OffsetTable {
  readonly #connectors = new Map<string, Map<string, Row>>();
  readonly #versions = new Map<string, Version>();

  apply({ key, value }: OffsetRecord, timestampMs = 0): void {
    const known = this.#versions.get(key);
    if (known !== undefined) {
      known.value = value;
      known.timestampMs = timestampMs;
      return;
    }
    const parsed = parseKey(key);
    if (parsed === undefined) return;
    const [connector, partition] = parsed;
    const id = partitionId(partition);
    const rows = this.#connectors.get(connector) ?? new Map<string, Row>();
    const row = rows.get(id) ?? { partition, versions: new Map() };
    const version = { value, timestampMs };
    row.versions.set(key, version);
    this.#versions.set(key, version);
    this.#connectors.set(connector, rows.set(id, row));
  }

  /** Throws if an offset is corrupt, because ignoring it would restart the source from its beginning. */
  offsets(connector: string): SourceOffset[] {
    return [...(this.#connectors.get(connector)?.values() ?? [])].flatMap(({ partition, versions }) => {
      // Two spellings may be in different partitions of the topic, so only their timestamps order them.
      const { value } = versions.values().reduce((a, b) => (b.timestampMs >= a.timestampMs ? b : a));
      try {
        const json = value === null ? null : parseRecordJson(value);
        return json === null ? [] : { partition, offset: toPosition(json) };
      } catch (error) {
        throw new CorruptOffsetError(
          `the stored offset of ${positionText(partition)} is corrupt: ${causeText(error)}`,
          {
            hint: `stop the connector and set the offset with PATCH /connectors/${connector}/offsets`,
          },
        );
      }
    });
  }

  /** Returns the records that store the changes. */
  records(connector: string, changes: readonly OffsetChange[]): OffsetRecord[] {
    return changes.flatMap(({ partition, offset }) => {
      const row = this.#connectors.get(connector)?.get(partitionId(partition));
      const keys = row?.versions.keys().toArray() ?? [`[${JSON.stringify(connector)},${positionText(partition)}]`];
      const value = offset && positionText(offset);
      return keys.map((key) => ({ key, value }));
    });
  }
}
