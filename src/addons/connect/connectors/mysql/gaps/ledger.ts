/** What the ledger stores for MySQL besides the gaps. */
import { crc32 } from 'node:zlib';
import type { SourcePosition } from '../../../data/record.ts';
import { connectorCommand } from '../../../plugin/connector-command.ts';
import type { Properties, SourceContext } from '../../../plugin/plugin.ts';
import { type Entry, Ledger } from '../../capture/gaps/ledger.ts';
import { decodePage, type Page, stampOf } from '../../capture/gaps/ledger-pages.ts';
import type { Settings } from '../config/settings.ts';
import type { StoredLayout } from '../ddl/layout.ts';
import { CAUSES, type Cause } from './causes.ts';

export interface Topic {
  /** The checksum of the key's field names. Null while the table is known to be empty. */
  readonly key: number | null;
  /** The columns that were dropped, in lower case. Earlier records still have their values. */
  readonly dropped?: readonly string[];
}

interface Table {
  /** Absent unless the table has been captured. */
  topic: Topic | undefined;
  /** The table's definition at the offset's position. */
  layout: StoredLayout | undefined;
}

interface Header {
  /** The include and exclude lists of the previous config. */
  readonly selection: Properties | null;
  /** The previous value of `skipped.operations`. */
  readonly skipped: readonly string[];
}

type TableEntry = Entry<Cause, Table>;

/** Earlier releases stored two lists in place of the entries. */
interface StoredPage extends Page<TableEntry> {
  readonly gaps?: readonly (readonly [string, TableEntry['gaps']])[];
  readonly topics?: readonly (readonly [string, Topic])[];
}

const INCOMPLETE_LEDGER =
  'the offsets were stored only in part, so a warning about the latest statements may be lost; check whether they truncated or migrated a table';

export type MySqlLedger = Ledger<Cause, Table, Header>;

export function createLedger(settings: Settings, context: SourceContext): MySqlLedger {
  const command = (name: string): string => connectorCommand(name, context.connector);
  return new Ledger(settings, context, {
    causes: CAUSES,
    outbox: settings.outbox,
    partition: { server: settings.prefix },
    noteAdvice: `. Then run ${command('snapshot')} and ${command('dismiss')}`,
  });
}

/** Ties the definitions to a position, because an operator may change the position and keep the rest of the offset. */
export function positionStamp({ file, pos, gtids }: SourcePosition): number {
  return crc32(`${file} ${pos} ${gtids ?? ''}`);
}

export function forgetLayouts(ledger: MySqlLedger): void {
  for (const entry of ledger.entries.values()) entry.layout = undefined;
}

/** Removes a table's entry once it has no topic, layout or gap. */
export function removeIfEmpty(ledger: MySqlLedger, id: string): void {
  const { topic, layout } = ledger.entry(id);
  if (topic === undefined && layout === undefined && ledger.gapsOf(id).length === 0) ledger.entries.delete(id);
}

function upgraded({ gaps, topics, ...page }: StoredPage): Page<TableEntry> {
  if (topics === undefined) return page;
  const entries = new Map<string, TableEntry>(topics.map(([id, topic]) => [id, { topic, gaps: {} }]));
  for (const [id, causes] of gaps ?? []) entries.set(id, { ...entries.get(id), gaps: causes });
  return { ...page, entries: [...entries] };
}

export async function loadLedger(ledger: MySqlLedger, stored: SourcePosition, settings: Settings): Promise<void> {
  const page = decodePage<TableEntry>(stored);
  const state = await ledger.load(page && upgraded(page));
  if (state !== 'intact' || stampOf(stored) !== positionStamp(stored)) forgetLayouts(ledger);
  for (const [id, entry] of ledger.entries) {
    const dot = id.indexOf('.');
    if (!settings.isCaptured({ schema: id.slice(0, dot), name: id.slice(dot + 1) })) entry.gaps = {};
  }
  // Unlike PostgreSQL's, these gaps cannot be found again once the position has passed them.
  if (state !== 'intact') ledger.addNote(INCOMPLETE_LEDGER);
}
