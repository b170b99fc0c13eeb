import { describe, expect, it } from 'vitest';
import { Operation, ResourceType } from '../../../src/security/authorizer/acl.ts';
import type { Action } from '../../../src/security/authorizer/authorization.ts';
import { DecisionCache, MAX_DECISIONS } from '../../../src/security/authorizer/decision-cache.ts';

const { READ, WRITE, DESCRIBE } = Operation;
const { TOPIC, GROUP } = ResourceType;
const BOB = { type: 'User', name: 'bob' };
const HOST = '10.0.0.1';

function actionOf(operation: number, name: string, type: number = TOPIC): Action {
  return { operation, resource: { type, name } };
}

describe('DecisionCache', () => {
  it('finds a decision only for the same user, address, operation and topic', () => {
    const memory = new DecisionCache<string>();
    memory.keep(BOB, HOST, actionOf(WRITE, 'a'), 'allowed');
    expect(memory.find({ ...BOB }, HOST, actionOf(WRITE, 'a'))).toBe('allowed');
    expect(memory.find({ type: 'User', name: 'bo' }, HOST, actionOf(WRITE, 'a'))).toBeUndefined();
    expect(memory.find({ type: 'Group', name: 'bob' }, HOST, actionOf(WRITE, 'a'))).toBeUndefined();
    expect(memory.find(BOB, '10.0.0.2', actionOf(WRITE, 'a'))).toBeUndefined();
    expect(memory.find(BOB, HOST, actionOf(READ, 'a'))).toBeUndefined();
    expect(memory.find(BOB, HOST, actionOf(WRITE, 'b'))).toBeUndefined();
    expect(memory.find(BOB, HOST, actionOf(WRITE, 'a', GROUP))).toBeUndefined();
  });

  it('does not cache other principal types, operations, resource types or long names', () => {
    const memory = new DecisionCache<string>();
    memory.keep({ type: 'Group', name: 'bob' }, HOST, actionOf(WRITE, 'a'), 'allowed');
    memory.keep(BOB, HOST, actionOf(DESCRIBE, 'a'), 'allowed');
    memory.keep(BOB, HOST, actionOf(READ, 'a', GROUP), 'allowed');
    memory.keep(BOB, HOST, actionOf(WRITE, 'a'.repeat(250)), 'allowed');
    memory.keep({ type: 'User', name: 'b'.repeat(250) }, HOST, actionOf(WRITE, 'a'), 'allowed');
    expect(memory.size).toBe(0);
  });

  it('stays within its limit whatever names clients use', () => {
    const memory = new DecisionCache<string>();
    for (let i = 0; i <= MAX_DECISIONS; i++) memory.keep(BOB, HOST, actionOf(READ, `${i}`), 'denied');
    expect(memory.size).toBe(1);
    expect(memory.find(BOB, HOST, actionOf(READ, '0'))).toBeUndefined();
    expect(memory.find(BOB, HOST, actionOf(READ, `${MAX_DECISIONS}`))).toBe('denied');
  });
});
