/** The routing of config requests to nodes. */
import { expect, it } from 'vitest';
import { alterConfigs, describeConfigs, ResourceType } from '../../../src/client/admin/configs.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Metadata } from '../../../src/client/cluster/metadata.ts';

const { broker, brokerLogger, topic } = ResourceType;

it.each([
  ['brokers', false, { described: ['any', 2, 2, 7], altered: ['any', 2, 2, 7] }],
  [
    'controllers, of which only the active one alters the metadata',
    true,
    { described: ['any', 2, 2, 'any'], altered: ['any', 'any', 2, 'any'] },
  ],
])("requests a node's own configs from that node: %s", async (_, anyNode, expected) => {
  const metadata = new Metadata();
  metadata.learnControllers([1, 2].map((id) => ({ id, host: 'h', port: id, rack: null })));
  // Otherwise a request for the active controller could go to any controller.
  expect(metadata.brokers).toEqual([]);
  const asked: unknown[] = [];
  const call = async (_api: unknown, _value: unknown, { node }: { readonly node: unknown }) => {
    asked.push(node);
    return { results: [], responses: [] };
  };
  const cluster = { metadata, call } as unknown as ClusterClient;
  const resources = [
    { type: topic, name: 't' },
    { type: broker, name: '2' },
    { type: brokerLogger, name: '2' },
    { type: broker, name: '7' },
  ];
  for (const resource of resources) await describeConfigs(cluster, [resource], { anyNode });
  expect(asked.splice(0)).toEqual(expected.described);
  for (const resource of resources) {
    await alterConfigs(cluster, [{ resource, name: 'x', operation: 0, value: '1' }], { anyNode });
  }
  expect(asked).toEqual(expected.altered);
});
