import { expect, it } from 'vitest';
import {
  confirmableLsn,
  lsnText,
  parseLsn,
  resumePoint,
  snapshotOffset,
} from '../../../../../src/addons/connect/connectors/postgres/offset.ts';
import { postgresSource } from '../../../../../src/addons/connect/connectors/postgres/postgres-source.ts';

it('prints and parses an LSN beyond 2^53', () => {
  expect(lsnText(parseLsn('7FFFFFFF/A01'))).toBe('7FFFFFFF/A01');
});

it.for([
  [{ snapshot: 'INITIAL', snapshot_completed: false }, true],
  [{ snapshot: true, last_snapshot_record: false }, true],
  [{ snapshot: 'INITIAL', snapshot_completed: true }, false],
  [{ snapshot: true, last_snapshot_record: true }, false],
  [{ snapshot: 'INCREMENTAL', snapshot_completed: false }, false],
  [{}, false],
] as const)("reads from Debezium's offset %j whether its snapshot is unfinished", ([offset, isInSnapshot]) => {
  expect(resumePoint({ lsn: 5n, ...offset })).toMatchObject({ lsn: 5n, isInSnapshot, partial: null });
});

it('resumes after the previous commit if a transaction began before that commit', () => {
  const offset = {
    lsn: 10n,
    lsn_proc: 10n,
    lsn_commit: 20n,
    txId: 7n,
    messageType: 'INSERT',
    lsn_events_processed: 3n,
  };
  expect(resumePoint(offset)).toMatchObject({ lsn: 20n, partial: { transactionId: 7n, lsn: 10n, ordinal: 3 } });
  expect(confirmableLsn(offset)).toBe(20n);
});

it('does not move the slot for an unfinished snapshot', () => {
  expect(confirmableLsn(snapshotOffset(5n, 0n))).toBeNull();
});

it("rejects an operator's offset that it cannot continue from", () => {
  const check = (server: string, offset: Record<string, bigint | string | number>) => () =>
    postgresSource.checkOffset?.({ 'topic.prefix': 'shop' }, { server }, offset);
  expect(check('shop', { lsn: 1n })).not.toThrow();
  expect(check('other', { lsn: 1n })).toThrow('{"server":"shop"}');
  expect(check('shop', {})).toThrow("'lsn' is missing");
  for (const lsn of ['0/1', -1n, 1.5]) expect(check('shop', { lsn })).toThrow("'lsn' must be an integer");
  expect(check('shop', { lsn: 1n, incremental_snapshot_collections: '[' })).toThrow('list of tables');
  expect(check('shop', { lsn: 1n, kts_snapshots: '{"version":2}' })).toThrow('newer kts');
});
