import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../src/base/logger.ts';
import { clusterOperation } from '../../src/controller/handlers/cluster-authorization.ts';
import { controllerHandlers } from '../../src/controller/handlers/controller-handlers.ts';
import { type ApiRow, handlerTable, type RequestContext } from '../../src/network/server/handler.ts';
import { APIS, ApiKey } from '../../src/protocol/apis.ts';
import { createAclsRequest, createAclsResponse } from '../../src/protocol/messages/create-acls.ts';
import { AclAuthorizer } from '../../src/security/authorizer/acl-authorizer.ts';
import { ALLOW_ALL, Authorization } from '../../src/security/authorizer/authorization.ts';
import { LocalControllerChannel } from '../../src/server/channel/local-controller-channel.ts';
import { runAcls, type Send } from './acls/scenario.ts';
import { Harness, type HarnessOptions } from './harness.ts';

const SUPER = { superUsers: new Set(['User:admin']), allowIfNoAcl: false, logger: SILENT_LOGGER };
const ACL = {
  resourceType: 2,
  resourceName: 't',
  resourcePatternType: 3,
  principal: 'User:bob',
  host: '*',
  operation: 3,
  permissionType: 3,
};

async function controllerWith(authorization: Authorization, options: HarnessOptions = {}) {
  const harness = await Harness.started(options);
  const { controller, raft } = harness;
  const rows = controllerHandlers({ controller, raft, authorization, node: null });
  const channel = new LocalControllerChannel({ table: handlerTable(rows), listenerName: 'CONTROLLER', nodeId: 1 });
  const send: Send = (...request) => channel.send(...request);
  return { harness, rows, send };
}

const creating = async (send: Send, acl: object) =>
  (await send(createAclsRequest, createAclsResponse, 3, { creations: [{ ...ACL, ...acl }] })).results[0];

describe('ACLs', () => {
  it('are created, described and deleted like in Kafka, with the same errors', async () => {
    const { send } = await controllerWith(new Authorization(new AclAuthorizer(SUPER)));
    const expected = readFileSync(path.join(import.meta.dirname, 'acls', 'expected.txt'), 'utf8');
    expect(`${(await runAcls(send)).join('\n')}\n`).toBe(expected);
  });

  it('cannot have resource type ANY, and duplicates write only one record', async () => {
    const { harness, send } = await controllerWith(new Authorization(new AclAuthorizer(SUPER)));
    const rejection = { errorCode: 42, errorMessage: 'Invalid resourceType ANY' };
    expect(await creating(send, { resourceType: 1 })).toMatchObject(rejection);
    for (let i = 0; i < 2; i++) expect(await creating(send, {})).toMatchObject({ errorCode: 0 });
    expect(harness.take()).toHaveLength(1);
  });

  it.each([
    ['resourceType', 100],
    ['operation', 16],
    ['permissionType', -1],
  ])('are rejected with a %s from a later version, which kts would not enforce', async (field, code) => {
    const { harness, send } = await controllerWith(new Authorization(new AclAuthorizer(SUPER)));
    const rejection = { errorCode: 42, errorMessage: `Invalid ${field} UNKNOWN` };
    expect(await creating(send, { [field]: code })).toMatchObject(rejection);
    expect(harness.take()).toEqual([]);
  });

  it('support CIDR hosts from 4.4-IV1', async () => {
    const options = { levels: { 'metadata.version': 31 } };
    const { send } = await controllerWith(new Authorization(new AclAuthorizer(SUPER)), options);
    const errorMessage = 'CIDR-based ACL host patterns require metadata version 4.4-IV1 or higher.';
    expect(await creating(send, { host: '10.0.0.0/8' })).toMatchObject({ errorCode: 35, errorMessage });
  });

  it('are rejected when there is no authorizer', async () => {
    const { harness, send } = await controllerWith(ALLOW_ALL);
    const rejection = { errorCode: 54, errorMessage: 'No Authorizer is configured.' };
    expect(await creating(send, {})).toMatchObject(rejection);
    expect(harness.take()).toEqual([]);
  });
});

describe('permissions on the controller listener', () => {
  it('are defined for every controller API', () => {
    const answered = APIS.filter(
      ({ name, listeners }) =>
        listeners.some((listener) => listener === 'controller') && name !== 'DescribeDelegationToken',
    );
    expect(answered.length).toBeGreaterThan(30);
    for (const { key } of answered) expect(() => clusterOperation(key)).not.toThrow();
  });

  it('are checked before any handler runs', async () => {
    const authorizer = new AclAuthorizer(SUPER);
    authorizer.completeInitialLoad();
    const { rows } = await controllerWith(new Authorization(authorizer));
    const ask = (row: ApiRow, name: string) => () => {
      const principal = { type: 'User', name };
      return row.handle({} as never, { apiKey: row.apiKey, principal, clientAddress: '127.0.0.1' } as never);
    };
    const guarded = rows.filter(({ apiKey }) => clusterOperation(apiKey) !== null);
    expect(guarded.length).toBeGreaterThan(15);
    for (const row of guarded) expect(ask(row, 'bob'), row.name).toThrow(`Request ${row.name} of User:bob needs`);
  });

  it('are checked before a request is observed, which may fence a broker', async () => {
    const authorizer = new AclAuthorizer(SUPER);
    authorizer.completeInitialLoad();
    const { controller, raft } = await Harness.started();
    const observed: string[] = [];
    const watch = (rows: readonly ApiRow[]) =>
      rows.map((row): ApiRow => {
        const handle = (_request: unknown, { principal }: RequestContext) => observed.push(principal.name);
        return { ...row, handle: handle as never };
      });
    const deps = { controller, raft, authorization: new Authorization(authorizer), node: null };
    const row = handlerTable(controllerHandlers(deps, [], watch)).get(ApiKey.BrokerRegistration) as ApiRow;
    const register = (name: string) =>
      row.handle({} as never, { principal: { type: 'User', name }, clientAddress: '127.0.0.1' } as never);
    expect(() => register('bob')).toThrow('needs CLUSTER_ACTION permission');
    register('admin');
    expect(observed).toEqual(['admin']);
  });
});
