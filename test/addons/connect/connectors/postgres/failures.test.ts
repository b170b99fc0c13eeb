/** Failures of the source on a fake connection. The conformance tests cover those that a real server produces on demand. */
import { expect, it } from 'vitest';
import { Catalog } from '../../../../../src/addons/connect/connectors/postgres/catalog.ts';
import { ChangeReader } from '../../../../../src/addons/connect/connectors/postgres/events/change-reader.ts';
import { commitOffset } from '../../../../../src/addons/connect/connectors/postgres/offset.ts';
import { History } from '../../../../../src/addons/connect/connectors/postgres/replication/history.ts';
import type { Message } from '../../../../../src/addons/connect/connectors/postgres/replication/pgoutput.ts';
import { readSlot } from '../../../../../src/addons/connect/connectors/postgres/replication/slot.ts';
import type { Session } from '../../../../../src/addons/connect/connectors/postgres/session.ts';

/** Only a query that contains `word` returns a row. Pauses end at once. */
function sessionWith(word: string, row: (string | null)[]): Session {
  const timers = { after: (_ms: number, run: () => void) => queueMicrotask(run) };
  return {
    settings: { slot: 'slot' },
    history: new History(),
    context: { runtime: { timers } },
    connect: async () => ({ query: async (text: string) => (text.includes(word) ? [row] : []) }),
  } as unknown as Session;
}

it.each([
  ['another database', ['pgoutput', 'f', null]],
  ['in use by process 7', ['pgoutput', 't', '7']],
])('does not use the slot of another reader (%s)', async (message, row) => {
  const session = sessionWith('pg_replication_slots', row);
  await expect(readSlot(await session.connect(), session)).rejects.toThrow(message);
});

it.each<[string, Message[]]>([
  ['outside a transaction', []],
  [
    'without describing it',
    [
      { type: 'BEGIN', lsn: 110n, commitLsn: 190n, timeUs: 0n, transactionId: 1 },
      { type: 'INSERT', lsn: 120n, relationOid: 1, before: null, after: ['1'] },
    ],
  ],
])('keeps its offset before a change that it cannot interpret (%s)', async (message, messages) => {
  const [session, offset] = [sessionWith('', []), commitOffset(100n, 0n)];
  const reader = new ChangeReader(session, new Catalog(await session.connect()), offset, null);
  await expect(reader.read([...messages, { type: 'COMMIT', lsn: 200n }])).rejects.toThrow(message);
  expect(reader.offset).toBe(offset);
});
