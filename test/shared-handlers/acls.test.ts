import { describe, expect, it } from 'vitest';
import { finishSteps, type PureSteps } from '../../src/base/steps.ts';
import { type ApiRow, CLOSE_CONNECTION, type RequestContext } from '../../src/network/server/handler.ts';
import { ALLOW_ALL } from '../../src/security/authorizer/authorization.ts';
import { createAclsRow, deleteAclsRow, describeAclsRow } from '../../src/shared-handlers/acls.ts';

const FILTER = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};
const ACL = {
  resourceType: 2,
  resourceName: 't',
  resourcePatternType: 3,
  principal: 'User:a',
  host: '*',
  operation: 3,
  permissionType: 3,
};

const noAcls = { authorization: ALLOW_ALL, acls: () => [] };
const passOn = () => expect.unreachable('it was passed on');

const ask = (row: ApiRow, request: object): unknown => row.handle(request as never, {} as RequestContext);

describe('ACL requests', () => {
  it("return no ACLs without an authorizer, with Kafka's message", () => {
    expect(ask(describeAclsRow(noAcls), FILTER)).toEqual({
      throttleTimeMs: 0,
      errorCode: 54,
      errorMessage: 'No Authorizer is configured on the broker',
      resources: [],
    });
  });

  it('search many ACLs in steps, even if few match', () => {
    const acls = Array.from({ length: 1000 }, (_, i) => ({ ...ACL, patternType: 3, principal: `User:${i % 500}` }));
    const authorization = Object.create(ALLOW_ALL, {
      isEnforced: { value: true },
      authorizeCluster: { value: () => {} },
    });
    const { start } = ask(describeAclsRow({ authorization, acls: () => acls }), {
      ...FILTER,
      principalFilter: 'User:7',
    }) as { start: () => PureSteps<{ resources: unknown }> };
    const steps = start();
    expect(steps.next().done).toBe(false);
    expect(finishSteps(steps).resources).toMatchObject([{ resourceName: 't', acls: [acls[7], acls[507]] }]);
  });

  it('a broker forwards changes', () => {
    const passed = { throttleTimeMs: 0, results: [] };
    expect(
      ask(
        createAclsRow(() => passed),
        { creations: [ACL] },
      ),
    ).toBe(passed);
  });

  it.each(['resourceTypeFilter', 'patternTypeFilter', 'operation', 'permissionType'])(
    'a filter with an unknown %s closes the connection',
    (field) => {
      const filter = { ...FILTER, [field]: 0 };
      expect(ask(describeAclsRow(noAcls), filter)).toBe(CLOSE_CONNECTION);
      expect(ask(deleteAclsRow(passOn), { filters: [FILTER, filter] })).toBe(CLOSE_CONNECTION);
    },
  );

  it.each(['resourceType', 'resourcePatternType', 'operation', 'permissionType'])(
    'an ACL with an unknown %s closes the connection',
    (field) => {
      expect(ask(createAclsRow(passOn), { creations: [{ ...ACL, [field]: 0 }] })).toBe(CLOSE_CONNECTION);
    },
  );
});
