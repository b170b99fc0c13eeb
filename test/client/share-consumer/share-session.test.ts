import { describe, expect, it } from 'vitest';
import { ShareSession } from '../../../src/client/share-consumer/share-session.ts';

const [a, b, c] = [0, 1, 2].map((partition) => ({ topic: 't', topicId: 'AAAAAAAAAAAAAAAAAAAABA', partition })) as [
  { topic: string; topicId: string; partition: number },
  { topic: string; topicId: string; partition: number },
  { topic: string; topicId: string; partition: number },
];

describe('ShareSession', () => {
  it('lists all partitions once, and then only the changes', () => {
    const session = new ShareSession();
    expect(session.change([a, b])).toEqual({ epoch: 0, added: [a, b], forgotten: [] });
    session.answered();
    expect(session.change([a, b])).toEqual({ epoch: 1, added: [], forgotten: [] });
    session.answered();
    expect(session.change([b, c])).toEqual({ epoch: 2, added: [c], forgotten: [a] });
  });

  it('starts again when the broker has lost it', () => {
    const session = new ShareSession();
    session.change([a]);
    session.answered();
    session.lost();
    expect(session.isNew).toBe(true);
    expect(session.change([a])).toEqual({ epoch: 0, added: [a], forgotten: [] });
  });
});
