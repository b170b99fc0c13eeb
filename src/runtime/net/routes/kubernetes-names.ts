/** Decides which pod or service a host denotes, by the rules of Kubernetes' DNS. */
import { isIP } from 'node:net';

export interface KubernetesObject {
  readonly kind: string;
  readonly name: string;
  /** A pod with a stable name has both a host name and the name of its headless service. */
  readonly hostname: string;
  readonly subdomain: string;
  /** Empty for a pod that is not running, because another pod may have its address by now. */
  readonly address: string;
}

/** One way to read a host. */
export interface Reading {
  /** Undefined for the namespace of the route. */
  readonly namespace: string | undefined;
  matches(object: KubernetesObject): boolean;
}

const FIELDS = [
  'kind',
  'metadata.name',
  'spec.hostname',
  'spec.subdomain',
  'status.phase',
  'status.podIP',
  'spec.clusterIP',
];

/** The `--output` of `kubectl get` that `parseObject` reads. It keeps the list of a large namespace short. */
export const OBJECT_FORMAT = `jsonpath={range .items[*]}${FIELDS.map((field) => `{.${field}}`).join(',')}{"\\n"}{end}`;

export function parseObject(line: string): KubernetesObject {
  const [kind = '', name = '', hostname = '', subdomain = '', phase, podIp = '', clusterIp = ''] = line.split(',');
  return { kind: kind.toLowerCase(), name, hostname, subdomain, address: phase === 'Running' ? podIp : clusterIp };
}

const DNS_LABEL = /^[a-z\d](?:[a-z\d-]*[a-z\d])?$/;

export const isNamespace = (name: string): boolean => DNS_LABEL.test(name);

function named(kind: string, name: string, namespace?: string): Reading {
  return { namespace, matches: (object) => object.kind === kind && object.name === name };
}

function stablePod(hostname: string, subdomain: string, namespace?: string): Reading {
  return { namespace, matches: (object) => object.hostname === hostname && object.subdomain === subdomain };
}

function withAddress(address: string, namespace?: string): Reading {
  return { namespace, matches: (object) => object.address === address };
}

/** Returns the readings in the order of a pod's search path. A name outside the cluster has none. */
export function readingsOf(host: string): Reading[] {
  if (isIP(host) !== 0) return [withAddress(host)];
  const labels = host.toLowerCase().replace(/\.$/, '').split('.');
  const [first = '', second = '', third = '', fourth] = labels;
  if (labels.length === 1) return [named('service', first), named('pod', first)];
  if (!labels.every((label) => DNS_LABEL.test(label))) return [];
  if (labels.length === 2) return [stablePod(first, second), named('service', first, second)];
  if (fourth === 'svc') return [stablePod(first, second, third)];
  if (third === 'svc') return [named('service', first, second)];
  if (third === 'pod') return [withAddress(first.replaceAll('-', '.'), second)];
  // Only an ordinal distinguishes kafka-0.brokers.kafka from registry.example.com.
  return labels.length === 3 && /-\d+$/.test(first) ? [stablePod(first, second, third)] : [];
}
