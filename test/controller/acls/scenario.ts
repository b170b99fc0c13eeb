/**
 * ACL requests: some invalid in each possible way, others drawn from a seed. Kafka's responses are in expected.txt.
 * Recording them needs a broker with the StandardAuthorizer, no ACLs and `super.users=User:ANONYMOUS`:
 *
 * node test/controller/acls/record.ts HOST:PORT
 */
import { createAclsRequest, createAclsResponse } from '../../../src/protocol/messages/create-acls.ts';
import { deleteAclsRequest, deleteAclsResponse } from '../../../src/protocol/messages/delete-acls.ts';
import { describeAclsRequest, describeAclsResponse } from '../../../src/protocol/messages/describe-acls.ts';
import type { Decoded, Encodable, Message } from '../../../src/protocol/schema.ts';
import { SeededRandom } from '../../storage/support.ts';

export type Send = <Req extends Message, Res extends Message>(
  request: Req,
  response: Res,
  version: number,
  value: Encodable<Req>,
) => Promise<Decoded<Res>>;

const VERSION = 3;
const ACL = {
  resourceType: 2,
  resourceName: 'wrong',
  resourcePatternType: 3,
  principal: 'User:bob',
  host: '*',
  operation: 3,
  permissionType: 3,
};
type Creation = typeof ACL;

/** ANY and MATCH are omitted, because Kafka fails on them with an unknown error. */
const WRONG: readonly Partial<Creation>[] = [
  { resourceType: 4 },
  { resourceName: '' },
  { resourceType: 4, resourceName: '' },
  { principal: 'bob' },
  { principal: '' },
  { host: '' },
  { host: '10.0.0.0/99' },
  { host: '2001:db8::/x' },
  { host: 'a/b', principal: 'bob' },
];
/** Unusual but accepted. */
const TAKEN: readonly Partial<Creation>[] = [
  { resourceType: 4, resourceName: 'kafka-cluster', operation: 12 },
  { resourceName: 'n'.repeat(300) },
  { resourceName: 'no topic/has:this name' },
  { operation: 14 },
  { host: 'localhost' },
  { host: '2001:db8::/32' },
  { principal: ':' },
  { principal: 'User:CN=a,O=b:c' },
];

const NAMES = ['a', 'ab', 'abc', 'b', '*'];
const PRINCIPALS = ['User:bob', 'User:alice', 'User:*'];
const HOSTS = ['*', '10.0.0.1'];

function draws(random: SeededRandom) {
  const one = <T>(of: readonly T[]): T => of[random.int(of.length)] as T;
  const creation = (): Creation => ({
    resourceType: one([2, 3]),
    resourceName: one(NAMES),
    resourcePatternType: one([3, 4]),
    principal: one(PRINCIPALS),
    host: one(HOSTS),
    operation: one([2, 3, 4]),
    permissionType: one([2, 3]),
  });
  const filter = () => ({
    resourceTypeFilter: one([1, 1, 2, 3]),
    resourceNameFilter: one([null, ...NAMES, 'abcd']),
    patternTypeFilter: one([1, 2, 2, 3, 4]),
    principalFilter: one([null, null, null, ...PRINCIPALS]),
    hostFilter: one([null, null, null, ...HOSTS]),
    operation: one([1, 1, 1, 2, 3, 4]),
    permissionType: one([1, 1, 2, 3]),
  });
  return { creation, filter };
}

interface Answered {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

const outcome = ({ errorCode, errorMessage }: Answered): string =>
  errorCode === 0 ? `ok ${errorMessage}` : `${errorCode} ${errorMessage}`;

function aclText(acl: Omit<Creation, 'resourcePatternType'> & { readonly patternType: number }): string {
  const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = acl;
  return [resourceType, resourceName, patternType, principal, host, operation, permissionType].join(' ');
}

/** Returns the requests and responses, one line per entry. */
export async function runAcls(send: Send): Promise<string[]> {
  const lines: string[] = [];
  const create = async (creations: readonly Creation[]): Promise<void> => {
    const { results } = await send(createAclsRequest, createAclsResponse, VERSION, { creations });
    for (const [at, acl] of creations.entries()) {
      lines.push(`create ${Object.values(acl).join(' ')}: ${outcome(results[at] as Answered)}`);
    }
  };
  const describe = async (filter: Encodable<typeof describeAclsRequest>): Promise<void> => {
    const reply = await send(describeAclsRequest, describeAclsResponse, VERSION, filter);
    const found = reply.resources.flatMap(({ acls, ...resource }) =>
      acls.map((acl) => aclText({ ...resource, ...acl })),
    );
    lines.push(`describe ${Object.values(filter).join(' ')}: ${outcome(reply)}`, ...found.sort());
  };
  const remove = async (filters: Encodable<typeof deleteAclsRequest>['filters']): Promise<void> => {
    const { filterResults } = await send(deleteAclsRequest, deleteAclsResponse, VERSION, { filters });
    for (const [at, filter] of filters.entries()) {
      const result = filterResults[at] as (typeof filterResults)[number];
      lines.push(`delete ${Object.values(filter).join(' ')}: ${outcome(result)}`);
      lines.push(...result.matchingAcls.map((acl) => `${aclText(acl)} ${outcome(acl)}`).sort());
    }
  };
  const { creation, filter } = draws(new SeededRandom(4711));
  for (const field of [...WRONG, ...TAKEN]) await create([{ ...ACL, ...field }]);
  await create([ACL, ACL]);
  await create([ACL]);
  for (let round = 0; round < 6; round++) {
    await create(Array.from({ length: 25 }, creation));
    for (let i = 0; i < 12; i++) await describe(filter());
    await remove([filter(), filter()]);
  }
  const everything = { ...filter(), resourceTypeFilter: 1, resourceNameFilter: null, patternTypeFilter: 1 };
  const all = { ...everything, principalFilter: null, hostFilter: null, operation: 1, permissionType: 1 };
  await describe(all);
  await remove([all, all]);
  await describe(all);
  return lines;
}
