/** A listener advertises its own rows, limited for forwarded requests to the versions that the controller supports. */
import { describe, expect, it } from 'vitest';
import type { VersionRange } from '../../../src/network/client/link.ts';
import {
  apiVersionsError,
  buildApiVersionsResponse,
  type FeatureVersions,
} from '../../../src/network/server/api-versions.ts';
import { type ApiRow, handlerTable } from '../../../src/network/server/handler.ts';
import { ApiKey } from '../../../src/protocol/apis.ts';

const row = (apiKey: number, minVersion: number, maxVersion: number) =>
  ({ apiKey, minVersion, maxVersion }) as unknown as ApiRow;
const TABLE = handlerTable([row(ApiKey.Produce, 0, 13), row(ApiKey.CreateTopics, 2, 7)]);

function ranges(ofController?: FeatureVersions['ofController']): Record<number, [number, number]> {
  const features = { supported: [], finalizedEpoch: -1, finalized: [] };
  const given = ofController === undefined ? features : { ...features, ofController };
  const { apiKeys } = buildApiVersionsResponse(TABLE, 4, given);
  return Object.fromEntries(apiKeys.map((one) => [one.apiKey, [one.minVersion, one.maxVersion]]));
}

describe('the versions of a forwarded request', () => {
  it.each<[string, VersionRange | undefined | null, [number, number] | undefined]>([
    ['are unrestricted until the controller reports its own', null, [2, 7]],
    ['are those that both sides support', { min: 3, max: 6 }, [3, 6]],
    ['never exceed those of the broker', { min: 0, max: 99 }, [2, 7]],
    ['are none when the two have nothing in common', { min: 8, max: 9 }, undefined],
    ['are none when the controller does not know it', undefined, undefined],
  ])('%s', (_what, limit, expected) => {
    const found = ranges(() => limit);
    expect(found[ApiKey.CreateTopics]).toEqual(expected);
    expect(found[ApiKey.Produce]).toEqual([0, 13]);
  });

  it('are unrestricted on a listener that forwards nothing', () => {
    expect(ranges()[ApiKey.CreateTopics]).toEqual([2, 7]);
  });
});

const IDENTITY = { clusterId: 'here', nodeId: 1 };

function codeOf(more: { clusterId?: string | null; nodeId?: number }, identity?: typeof IDENTITY): number {
  const request = { clientSoftwareName: 'a', clientSoftwareVersion: '1', clusterId: null, nodeId: -1, ...more };
  return apiVersionsError(request, 5, identity)?.errorCode ?? 0;
}

/** The expected codes were observed on Apache Kafka 4.4.0. */
describe('a client that names the node it expects', () => {
  it.each([
    [{}, 0, 0],
    [{ clusterId: 'here', nodeId: 1 }, 0, 0],
    [{ clusterId: 'there', nodeId: 1 }, 129, 0],
    [{ clusterId: 'here', nodeId: 2 }, 129, 0],
    [{ clusterId: 'here' }, 42, 42],
    [{ nodeId: 1 }, 42, 42],
  ])('%j: a broker returns %i, a controller %i', (request, ofBroker, ofController) => {
    expect([codeOf(request, IDENTITY), codeOf(request)]).toEqual([ofBroker, ofController]);
  });
});
