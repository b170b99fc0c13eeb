import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Logger } from '../../../src/base/logger.ts';
import { createLogger } from '../../../src/base/logger.ts';
import { type Acl, Operation, PatternType, Permission, ResourceType } from '../../../src/security/authorizer/acl.ts';
import { AclAuthorizer, type AclAuthorizerOptions } from '../../../src/security/authorizer/acl-authorizer.ts';
import type { AuthorizableContext } from '../../../src/security/authorizer/authorization.ts';
import { SeededRandom } from '../../storage/support.ts';
import { type DrawnQuestion, drawWorld, rulesOf, WORLDS, type World } from './random-queries.ts';

const { READ, WRITE } = Operation;
const { TOPIC } = ResourceType;

function loggerInto(lines: string[], level: 'DEBUG' | 'INFO' = 'DEBUG'): Logger {
  const write = (line: string) => lines.push(line.replace(/^\[.*?\] \w+ (.*) \(kafka\.authorizer\.logger\)\n$/, '$1'));
  return createLogger({ name: 'test', level, nowMs: () => 0, write });
}

function contextOf(principal: string, host: string): AuthorizableContext {
  const colon = principal.indexOf(':');
  const who = { type: principal.slice(0, colon), name: principal.slice(colon + 1) };
  return { apiKey: 0, principal: who, clientAddress: host };
}

const BOB = contextOf('User:bob', '10.0.0.1');
const NOT_SUPER = { superUsers: new Set<string>(), allowIfNoAcl: false };

function authorizerOf(
  acls: readonly Acl[],
  logger: Logger = loggerInto([]),
  settings: Omit<AclAuthorizerOptions, 'logger'> = NOT_SUPER,
): AclAuthorizer {
  const authorizer = new AclAuthorizer({ ...settings, logger });
  for (const [id, acl] of acls.entries()) authorizer.update(`${id}`, acl);
  authorizer.completeInitialLoad();
  return authorizer;
}

const READ_A: Acl = {
  resourceType: TOPIC,
  resourceName: 'a',
  patternType: PatternType.LITERAL,
  principal: 'User:bob',
  host: '*',
  operation: READ,
  permissionType: Permission.ALLOW,
};

function ask(authorizer: AclAuthorizer, { principal, host, operation, resourceType, name }: DrawnQuestion): boolean {
  const context = contextOf(principal, host);
  if (name === null) return authorizer.authorizeByResourceType(context, operation, resourceType);
  return authorizer.authorize(context, { operation, resource: { type: resourceType, name } });
}

/** Runs a world's queries and returns the log, plus the decisions that are not logged. */
function play({ allowIfNoAcl, superUsers, acls, questions }: World): string[] {
  const lines: string[] = [];
  const options = { allowIfNoAcl, superUsers: new Set(superUsers), logger: loggerInto(lines) };
  const authorizer = new AclAuthorizer(options);
  for (const [id, acl] of acls.entries()) authorizer.update(`${id}`, acl);
  authorizer.completeInitialLoad();
  for (const question of questions) {
    const isAllowed = ask(authorizer, question);
    if (question.name === null) lines.push(`any = ${isAllowed ? 'ALLOWED' : 'DENIED'}`);
  }
  return lines;
}

describe('the authorizer', () => {
  it('decides 5,000 random queries as Kafka does, with the same rule and log line', () => {
    const text = readFileSync(path.join(import.meta.dirname, 'expected.txt'), 'utf8');
    const [log = '', rules = ''] = text.trimEnd().split('\n\n');
    const expected = rules.split('\n');
    expect(expected).toHaveLength(WORLDS);
    expect(play(drawWorld(0)).join('\n')).toBe(log);
    for (const [seed, rule] of expected.entries()) {
      const world = drawWorld(seed);
      expect(rulesOf(play(world), world), `world ${seed}`).toBe(rule);
    }
  });

  it('applies added, replaced and removed ACLs', () => {
    const authorizer = authorizerOf([READ_A]);
    const mayRead = (name: string) => authorizer.authorize(BOB, { operation: READ, resource: { type: TOPIC, name } });
    expect([mayRead('a'), mayRead('b')]).toEqual([true, false]);
    authorizer.update('0', { ...READ_A, resourceName: 'b', patternType: PatternType.PREFIXED });
    expect([mayRead('a'), mayRead('bc')]).toEqual([false, true]);
    authorizer.update('0', null);
    expect([mayRead('a'), mayRead('bc'), authorizer.aclCount]).toEqual([false, false, 0]);
  });

  it.each([false, true])(
    'decides after any changes like a fresh authorizer with the remaining ACLs (%s)',
    (allowIfNoAcl) => {
      const random = new SeededRandom(99);
      const one = <T>(of: readonly T[]): T => of[random.int(of.length)] as T;
      const worlds = Array.from({ length: 6 }, (_, seed) => drawWorld(seed));
      const acls = worlds.flatMap((world) => world.acls);
      const questions = worlds.flatMap((world) => world.questions);
      // These decisions are cached, so they are queried again after each change.
      const frequent = questions
        .filter(({ operation, resourceType }) => resourceType === TOPIC && (operation === READ || operation === WRITE))
        .slice(0, 30);
      const left = new Map<string, Acl>();
      const changedLines: string[] = [];
      const settings = { superUsers: new Set(['User:CN=a,O=b:c']), allowIfNoAcl };
      const changed = authorizerOf([], loggerInto(changedLines), settings);
      for (let round = 0; round < 40; round++) {
        for (let change = random.int(10); change >= 0; change--) {
          const id = `${random.int(60)}`;
          const acl = random.int(3) === 0 ? null : one(acls);
          changed.update(id, acl);
          if (acl === null) left.delete(id);
          else left.set(id, acl);
        }
        const freshLines: string[] = [];
        const fresh = authorizerOf([...left.values()], loggerInto(freshLines), settings);
        const asked = [...frequent, ...frequent, ...Array.from({ length: 50 }, () => one(questions))];
        const answersOf = (authorizer: AclAuthorizer) => asked.map((question) => ask(authorizer, question));
        expect(answersOf(changed), `round ${round}`).toEqual(answersOf(fresh));
        expect(changedLines.splice(0)).toEqual(freshLines);
        expect(changed.aclCount).toBe(left.size);
      }
    },
  );

  it('authorizes only super users until all ACLs are loaded', () => {
    const options = { superUsers: new Set(['User:admin']), allowIfNoAcl: true, logger: loggerInto([]) };
    const authorizer = new AclAuthorizer(options);
    const action = { operation: READ, resource: { type: TOPIC, name: 'a' } };
    expect(authorizer.authorize(contextOf('User:admin', '10.0.0.1'), action)).toBe(true);
    expect(() => authorizer.authorize(BOB, action)).toThrow('has not loaded all ACLs');
    authorizer.completeInitialLoad();
    expect(authorizer.authorize(BOB, action)).toBe(true);
  });

  it('warns about a node that it denies before the ACLs are loaded, because controllers would deadlock', () => {
    const lines: string[] = [];
    const authorizer = new AclAuthorizer({ ...NOT_SUPER, logger: loggerInto(lines, 'INFO') });
    const action = {
      operation: Operation.CLUSTER_ACTION,
      resource: { type: ResourceType.CLUSTER, name: 'kafka-cluster' },
    };
    for (const name of ['node1', 'node1']) {
      expect(() => authorizer.authorize(contextOf(`User:${name}`, '10.0.0.1'), action)).toThrow();
    }
    expect(lines).toEqual([expect.stringMatching(/User:node1 is denied .* add it to super.users/)]);
  });

  it('logs denials, and keeps names from forging log lines', () => {
    const lines: string[] = [];
    const authorizer = authorizerOf([READ_A], loggerInto(lines, 'INFO'));
    authorizer.authorize(BOB, { operation: READ, resource: { type: TOPIC, name: 'a' } });
    authorizer.authorize(BOB, { operation: WRITE, resource: { type: TOPIC, name: 'x' }, logIfDenied: false });
    expect(lines).toEqual([]);
    authorizer.authorize(BOB, { operation: WRITE, resource: { type: TOPIC, name: 'x\nPrincipal = y' } });
    expect(lines).toHaveLength(1);
    expect(lines[0]).toContain('on resource = Topic:LITERAL:x\\u000aPrincipal = y for request = Produce');
  });
});
