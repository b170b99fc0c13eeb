import { expect, it } from 'vitest';
import { accessByPrincipal } from '../../../src/admin/topics/topic-access.ts';
import type { Acl, AclEntry } from '../../../src/client/admin/acls.ts';

/** Each rule is `PERMISSION PRINCIPAL OPERATION [HOST]`. Returns the operations that are allowed, or denied with `!`. */
function accessOf(...rules: string[]): Record<string, string> {
  const acls = rules.map((rule): Acl => {
    const [permission, user, operation, host = '*'] = rule.split(' ');
    const entry = { permission, principal: `User:${user}`, operation, host } as AclEntry;
    return { resource: { type: 'TOPIC', name: 't', pattern: 'LITERAL' }, entry };
  });
  return Object.fromEntries(
    accessByPrincipal(acls).map(({ principal, host, decisions }) => [
      `${principal.slice(5)} ${host}`,
      decisions
        .flatMap(
          ({ operation, result }) => ({ allowed: [operation], denied: [`!${operation}`], 'not-allowed': [] })[result],
        )
        .join(' '),
    ]),
  );
}

it('implies Describe from an ALLOW but not from a DENY, and lets a DENY win', () => {
  expect(accessOf('ALLOW a READ', 'DENY a READ', 'ALLOW b ALTER_CONFIGS', 'DENY c WRITE')).toEqual({
    'a *': '!READ DESCRIBE',
    'b *': 'DESCRIBE_CONFIGS ALTER_CONFIGS',
    'c *': '!WRITE',
    '* *': '',
  });
});

it('applies the ACLs of User:* to every principal, host by host', () => {
  expect(accessOf('ALLOW a WRITE', 'DENY * WRITE 10.0.0.1')).toEqual({
    'a 10.0.0.1': '!WRITE DESCRIBE',
    'a *': 'WRITE DESCRIBE',
    '* 10.0.0.1': '!WRITE',
    '* *': '',
  });
});

it('applies a range to the addresses and ranges inside it, and a host name to nobody', () => {
  expect(
    accessOf('ALLOW a READ 10.0.0.0/8', 'DENY a READ 10.0.0.0/24', 'ALLOW a WRITE 10.1.1.1', 'ALLOW b ALL localhost'),
  ).toEqual({
    'a 10.0.0.0/8': 'READ DESCRIBE',
    'a 10.0.0.0/24': '!READ DESCRIBE',
    'a 10.1.1.1': 'READ WRITE DESCRIBE',
    'a *': '',
    '* *': '',
  });
});
