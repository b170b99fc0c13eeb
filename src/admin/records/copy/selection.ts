/** Decides which records a copy takes. A filter sees the decoded and masked record, and the copy writes the stored one. */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import type { RecordBrowser } from '../browser.ts';
import type { Filter } from '../filter/filter.ts';
import type { RecordDecoder, RecordView } from '../record-view.ts';
import type { RecordFilter } from '../scan.ts';
import { originalTopicsOf } from './dead-letters.ts';

export interface CopyCriteria {
  readonly filter?: Filter | undefined;
  /** Takes only the dead letters whose headers name this topic and no other. */
  readonly originalTopic?: string | undefined;
  /** Takes only the records at these positions. */
  readonly positions?: readonly { readonly partition: number; readonly offset: number }[] | undefined;
}

export interface CopySelection {
  readonly prepare: RecordDecoder['prepare'] | undefined;
  /** Receives the stored record. */
  readonly accepts: RecordFilter;
}

export function hasOriginalTopic(record: RecordView, originalTopic: string): boolean {
  const [named, other] = originalTopicsOf(record);
  return named === originalTopic && other === undefined;
}

/** Returns undefined if every record is taken. */
export function copySelection(browser: RecordBrowser, criteria: CopyCriteria): CopySelection | undefined {
  const { filter, originalTopic, positions } = criteria;
  if (filter === undefined && originalTopic === undefined && positions === undefined) return undefined;
  const listed = positions && new Set(positions.map(({ partition, offset }) => `${partition}:${offset}`));
  return {
    prepare: filter && browser.decoder?.prepare,
    accepts: (stored, partition, topic) => {
      if (listed?.has(`${partition}:${stored.offset}`) === false) return false;
      if (originalTopic !== undefined && !hasOriginalTopic(stored, originalTopic)) return false;
      if (filter === undefined) return true;
      const record = browser.view?.(stored, partition, topic) ?? stored;
      // The copy would pass the record for good, although it may match once the registry is back.
      if (filter.readsContent && browser.decoder && browser.gaps.some(({ reason }) => reason === 'no-registry')) {
        const place = `offset ${stored.offset} of partition ${partition}`;
        throw new KtsError(`the filter cannot be applied at ${place}, because the schema registry has failed`, {
          exitCode: EXIT.partial,
          hint: 'resume when the registry is available',
        });
      }
      return filter.matches(record, partition, topic);
    },
  };
}
