import { describe, expect, it } from 'vitest';
import { Operation, ResourceType } from '../../../src/security/authorizer/acl.ts';
import {
  type Action,
  ALLOW_ALL,
  Authorization,
  type Authorizer,
} from '../../../src/security/authorizer/authorization.ts';

const { READ, WRITE, ALTER } = Operation;
const { TOPIC, GROUP, CLUSTER } = ResourceType;
const BOB = { apiKey: 0, principal: { type: 'User', name: 'bob' }, clientAddress: '127.0.0.1' };

/** Allows reading topics, and records each action. */
function readers(): Authorizer & { readonly asked: Action[] } {
  const asked: Action[] = [];
  return {
    asked,
    authorize: (_context, action) => {
      asked.push(action);
      return action.operation === READ && action.resource.type === TOPIC && action.resource.name !== 'secret';
    },
    authorizeByResourceType: (_context, operation) => operation === READ,
  };
}

describe('authorization', () => {
  it('allows everything without an authorizer, and reads no names', () => {
    const nameOf = () => {
      throw new Error('nothing is asked');
    };
    expect(ALLOW_ALL.isEnforced).toBe(false);
    expect(ALLOW_ALL.authorize(BOB, WRITE, TOPIC, 'a')).toBe(true);
    expect(ALLOW_ALL.authorizeByResourceType(BOB, WRITE, TOPIC)).toBe(true);
    expect(ALLOW_ALL.filterByAuthorized(BOB, WRITE, TOPIC, ['a'], nameOf).has('a')).toBe(true);
    expect(() => ALLOW_ALL.authorizeCluster(BOB, ALTER)).not.toThrow();
  });

  it("returns Kafka's operations for each resource type", () => {
    const bits = (type: number) => ALLOW_ALL.authorizedOperations(BOB, { type, name: 'a' });
    expect([bits(TOPIC), bits(GROUP), bits(CLUSTER)]).toEqual([3576, 3400, 8096]);
  });

  it('checks each name once, with its reference count', () => {
    const authorizer = readers();
    const names = new Authorization(authorizer).filterByAuthorized(BOB, READ, TOPIC, ['a', 'secret', 'a'], (n) => n);
    expect([names.has('a'), names.has('secret')]).toEqual([true, false]);
    expect(authorizer.asked.map(({ resource, refCount }) => [resource.name, refCount])).toEqual([
      ['a', 2],
      ['secret', 1],
    ]);
  });

  it('allows only the single requested name, and none for a null name', () => {
    const authorization = new Authorization(readers());
    const readable = (names: (string | null)[]) => authorization.filterByAuthorized(BOB, READ, TOPIC, names, (n) => n);
    expect([readable(['a']).has('a'), readable(['a']).has('b')]).toEqual([true, false]);
    expect(readable(['secret']).has('secret')).toBe(false);
    expect(readable([null]).has('a')).toBe(false);
    expect([readable([null, 'a', null]).has('a'), readable([null, 'a', null]).has('b')]).toEqual([true, false]);
  });

  it('denies a cluster operation with a message that names it and the client', () => {
    const text = 'Request Produce of User:bob needs ALTER permission on the cluster.';
    expect(() => new Authorization(readers()).authorizeCluster(BOB, ALTER)).toThrow(text);
  });

  it('returns the allowed operations without logging the checks', () => {
    const authorizer = readers();
    expect(new Authorization(authorizer).authorizedOperations(BOB, { type: TOPIC, name: 'a' })).toBe(1 << READ);
    expect(authorizer.asked.every(({ logIfAllowed, logIfDenied }) => !logIfAllowed && !logIfDenied)).toBe(true);
  });
});
