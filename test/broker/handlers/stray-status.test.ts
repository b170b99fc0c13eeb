import { isAbsolute } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { STRAY_LOGS_KEY, type StrayStatus } from '../../../src/config/status-keys.ts';
import { ConfigResourceType } from '../../../src/metadata/image.ts';
import { ApiKey } from '../../../src/protocol/apis.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { ResourceType } from '../../../src/security/authorizer/acl.ts';
import type { Authorizer } from '../../../src/security/authorizer/authorization.ts';
import { BrokerHarness } from '../harness.ts';

const RESOURCE = { resourceType: ConfigResourceType.BROKER, resourceName: '1', configurationKeys: [STRAY_LOGS_KEY] };

/** Each user may describe the topic with the user's name. Only eve has no permission on the cluster. */
const authorize: Authorizer['authorize'] = ({ principal }, { resource }) =>
  resource.type === ResourceType.TOPIC ? resource.name === principal.name : principal.name !== 'eve';

it('reports only the stray logs that the reader may describe, with absolute paths', async () => {
  const authorizer = { authorize, authorizeByResourceType: () => false };
  const broker = await BrokerHarness.start({ authorizer, hasRelativePaths: true });
  onTestFinished(() => broker.remove());
  broker.withTopics({ ada: {}, eve: {} }).logs.renameStrays(() => null);
  const resultFor = async (name: string) => {
    const asking = { principal: { type: 'User', name } };
    return (await broker.ask(ApiKey.DescribeConfigs, 4, { resources: [RESOURCE] }, asking).answer).results[0];
  };
  const statusFor = async (name: string): Promise<StrayStatus> => JSON.parse((await resultFor(name)).configs[0].value);
  const status = await statusFor('ada');
  expect(status).toMatchObject({ count: 1, largest: [{ path: expect.stringContaining('ada-0.') }] });
  expect(status.sizeBytes).toBeGreaterThan(0);
  expect([...status.directories, ...status.largest.map(({ path }) => path)].map(isAbsolute)).toEqual([true, true]);
  expect(await statusFor('bob')).toEqual({ count: 0, sizeBytes: 0, directories: [], largest: [] });
  expect(await resultFor('eve')).toMatchObject({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, configs: [] });
});
