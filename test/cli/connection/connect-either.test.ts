/** Which controllers a command knows once it is connected. */
import { expect, it } from 'vitest';
import { activeController } from '../../../src/cli/connection/connect-either.ts';
import { describeCluster } from '../../../src/client/admin/cluster.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Metadata } from '../../../src/client/cluster/metadata.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { commandContext } from '../../support/run-tool.ts';

it('knows every controller if none is active, because each one serves its own configs and log levels', async () => {
  const metadata = new Metadata();
  const brokers = [1, 2].map((brokerId) => ({
    brokerId,
    host: `c${brokerId}`,
    port: 9093,
    rack: null,
    isFenced: false,
  }));
  const call = async () => ({ errorCode: 0, clusterId: 'c', controllerId: -1, brokers });
  const any = { metadata, call } as unknown as ClusterClient;
  expect(await activeController(commandContext(), any)).toBe(any);
  expect(metadata.broker(2)).toMatchObject({ host: 'c2', port: 9093 });
});

it('stays with a controller whose metadata version is too old to list the controllers', async () => {
  const call = async () => ({ errorCode: ErrorCode.UNSUPPORTED_VERSION, clusterId: 'c', controllerId: 1, brokers: [] });
  const any = { metadata: new Metadata(), call } as unknown as ClusterClient;
  expect(await activeController(commandContext(), any)).toBe(any);
  await expect(describeCluster(any, { ofControllers: true })).rejects.toMatchObject({
    code: ErrorCode.UNSUPPORTED_VERSION,
  });
});
