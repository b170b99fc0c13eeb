import { expect, it } from 'vitest';
import { LiveIds } from '../../../../src/addons/testing/requests/live-ids.ts';

it('knows an id until its last connection has closed or its broker has died', () => {
  const ids = new LiveIds();
  const send = (connectionId: string, body: Record<string, string>) => {
    const closed: (() => void)[] = [];
    const killed: (() => void)[] = [];
    const own = (release: () => void) => {
      killed.push(release);
      return () => {};
    };
    ids.add(body, { connectionId, onConnectionClosed: (run: () => void) => closed.push(run) } as never, own);
    return { closed, killed };
  };
  const [a, b, c] = [send('a', { memberId: 'm' }), send('b', { memberId: 'm' }), send('c', { transactionalId: 't' })];
  for (const run of a.closed) run();
  expect(['m', 't', 'other'].map((id) => ids.has(id))).toEqual([true, true, false]);
  for (const run of [...b.closed, ...c.killed]) run();
  expect(['m', 't'].map((id) => ids.has(id))).toEqual([false, false]);
});
