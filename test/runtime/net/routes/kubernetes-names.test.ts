import { describe, expect, it } from 'vitest';
import { parseObject, readingsOf } from '../../../../src/runtime/net/routes/kubernetes-names.ts';

const NAMESPACES: Record<string, string[]> = {
  kafka: [
    'Pod,job-1,,,Succeeded,10.0.0.5,',
    'Pod,kts-0,kts-0,kts-nodes,Running,10.0.0.5,',
    'Pod,my-cluster-pool-1,my-cluster-pool-1,my-cluster-kafka-brokers,Running,10.0.0.6,',
    'Pod,kafka-controller-2,kafka-controller-2,kafka-controller-headless,Running,10.0.0.7,',
    'Service,kts,,,,,10.96.0.9',
  ],
  other: ['Service,registry,,,,,10.96.0.10', 'Service,kts-0,,,,,10.96.0.11'],
};

function find(host: string): string | undefined {
  for (const { namespace = 'kafka', matches } of readingsOf(host)) {
    const found = NAMESPACES[namespace]?.map(parseObject).find(matches);
    if (found !== undefined) return `${namespace} ${found.kind}/${found.name}`;
  }
  return undefined;
}

describe('a name in Kubernetes', () => {
  it.each([
    ['kts', 'kafka service/kts'],
    ['kts-0', 'kafka pod/kts-0'],
    ['kts-0.kts-nodes', 'kafka pod/kts-0'],
    ['kts-0.kts-nodes.kafka', 'kafka pod/kts-0'],
    ['kts-0.kts-nodes.kafka.svc.cluster.local.', 'kafka pod/kts-0'],
    ['my-cluster-pool-1.my-cluster-kafka-brokers.kafka.svc', 'kafka pod/my-cluster-pool-1'],
    ['kafka-controller-2.kafka-controller-headless.kafka.svc.corp.example', 'kafka pod/kafka-controller-2'],
    ['kts-0.other', 'other service/kts-0'],
    ['Registry.other.svc', 'other service/registry'],
    ['10-0-0-6.kafka.pod.cluster.local', 'kafka pod/my-cluster-pool-1'],
    ['10.0.0.5', 'kafka pod/kts-0'],
    ['10.96.0.9', 'kafka service/kts'],
    ['localhost', undefined],
  ])('%s denotes %s', (host, expected) => {
    expect(find(host)).toBe(expected);
  });

  it.each(['registry.example.com', 'b-1.x.kafka.amazonaws.com', 'kts.--server=x.svc'])(
    '%s is outside the cluster',
    (host) => {
      expect(readingsOf(host)).toEqual([]);
    },
  );
});
