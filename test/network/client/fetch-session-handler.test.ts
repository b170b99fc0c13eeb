import { beforeEach, expect, it } from 'vitest';
import { FetchSessionHandler } from '../../../src/network/client/fetch-session-handler.ts';

interface SessionMember {
  readonly id: number;
  readonly offset?: number;
}

const member = (id: number): SessionMember => ({ id });

let session: FetchSessionHandler<SessionMember>;

beforeEach(() => {
  session = new FetchSessionHandler(({ id }) => `${id}`);
});

/** `id/epoch members -forgotten`. */
function next(): string {
  const { sessionId, sessionEpoch, members, forgotten } = session.next();
  const names = [...members.map(({ id }) => id), ...forgotten.map(({ id }) => -id)];
  return `${sessionId}/${sessionEpoch} ${names.join(' ')}`.trim();
}

it('lists all partitions first, and then only changed ones', () => {
  const [one, two] = [member(1), member(2)];
  session.put(one);
  session.put(two);
  expect(next()).toBe('0/0 1 2');
  session.answered(7);
  expect(next()).toBe('7/1');
  session.answered(7);
  session.put(two);
  expect(next()).toBe('7/2 2');
});

it('rotates partitions if the broker keeps no session', () => {
  const [one, two, three] = [member(1), member(2), member(3)];
  for (const each of [one, two, three]) session.put(each);
  expect(next()).toBe('0/0 1 2 3');
  session.answered(0);
  session.put(one);
  expect(next()).toBe('0/0 2 3 1');
  session.answered(0);
  session.put(two);
  expect(next()).toBe('0/0 3 1 2');
});

it('forgets dropped partitions, even before the first response', () => {
  const [one, two] = [member(1), member(2)];
  session.put(one);
  session.put(two);
  next();
  session.drop(two);
  session.answered(7);
  expect(next()).toBe('7/1 -2');
  session.drop(one);
  session.answered(7);
  expect(next()).toBe('7/2 -1');
});

it('never lists a partition as both added and forgotten', () => {
  const one = member(1);
  session.put(one);
  next();
  session.answered(7);
  session.drop(one);
  session.put(one);
  expect(next()).toBe('7/1 1');
  session.drop(member(1));
  expect(session.size).toBe(1);
});

it('starts a new session after a possibly lost request, and lets the leader drop the old one', () => {
  const one = member(1);
  session.put(one);
  next();
  session.answered(7);
  next();
  session.failed();
  session.drop(one);
  session.put(member(2));
  expect(next()).toBe('7/0 2');
  session.answered(8);
  expect(next()).toBe('8/1');
});

it('works without a session if the leader keeps none or has lost it', () => {
  session.put(member(1));
  next();
  session.answered(0);
  expect(next()).toBe('0/0 1');
  session.answered(9);
  next();
  session.refused();
  expect(next()).toBe('0/0 1');
});

it('replaces all members and sends only the differences', () => {
  const isSame = (known: SessionMember, wanted: SessionMember): boolean => known.offset === wanted.offset;
  session.replaceAll(
    [
      { id: 1, offset: 5 },
      { id: 2, offset: 5 },
    ],
    isSame,
  );
  expect(next()).toBe('0/0 1 2');
  session.answered(7);
  session.replaceAll(
    [
      { id: 1, offset: 5 },
      { id: 2, offset: 9 },
      { id: 3, offset: 0 },
    ],
    isSame,
  );
  expect(next()).toBe('7/1 2 3');
  session.answered(7);
  session.replaceAll([{ id: 3, offset: 0 }], isSame);
  expect(next()).toBe('7/2 -1 -2');
});

it('closes an existing session with a final request', () => {
  expect(session.final()).toBeNull();
  session.put(member(1));
  next();
  session.answered(7);
  expect(session.final()).toEqual({ sessionId: 7, sessionEpoch: -1, members: [], forgotten: [] });
});
