/**
 * The keys that a KRaft controller evaluates for the whole cluster. With ZooKeeper the controller was one of the brokers,
 * so files of that era set them in server.properties. Such brokers report them to their controllers.
 */
import type { BrokerConfig } from '../broker-config.ts';
import type { Properties } from '../config-values.ts';
import { ENSEMBLE_LISTENER } from '../listeners.ts';
import { TOPIC_SYNONYMS } from './topic-keys.ts';

export const CLUSTER_KEYS: ReadonlySet<string> = new Set([
  'auto.leader.rebalance.enable',
  'broker.session.timeout.ms',
  'default.replication.factor',
  'delegation.token.expiry.check.interval.ms',
  'delegation.token.expiry.time.ms',
  'delegation.token.max.lifetime.ms',
  'delegation.token.secret.key',
  'delete.topic.enable',
  'leader.imbalance.check.interval.seconds',
  'metadata.max.idle.interval.ms',
  'min.insync.replicas',
  'num.partitions',
  'unclean.leader.election.enable',
  'unclean.leader.election.interval.ms',
]);

/** The cluster keys whose loss nothing else would reveal, if only a KRaft broker's file has them. */
export const CONTROLLER_ONLY_KEYS: readonly string[] = [
  'auto.leader.rebalance.enable',
  'default.replication.factor',
  'delete.topic.enable',
  'leader.imbalance.check.interval.seconds',
  'num.partitions',
  'unclean.leader.election.enable',
  'unclean.leader.election.interval.ms',
];

/** A controller reads these once, when its listeners open, so a broker cannot change them. */
export const CONTROLLER_START_KEYS: readonly string[] = [
  'controller.quota.window.num',
  'controller.quota.window.size.seconds',
];

/** The controller accepts tiered topics only with this key. */
const REMOTE_STORAGE = 'remote.log.storage.system.enable';

const TOPIC_DEFAULT_KEYS = new Set([...TOPIC_SYNONYMS.values()].flat().map(({ name }) => name));

/** Reports whether the node's controllers replace a ZooKeeper, or it is such a controller. */
export function usesEnsemble({ controllerListenerNames, isBroker }: BrokerConfig): boolean {
  const names = isBroker ? controllerListenerNames.slice(0, 1) : controllerListenerNames;
  return names.some((name) => name.endsWith(ENSEMBLE_LISTENER));
}

/** The controller also validates and describes topic and group configs against the brokers' defaults and bounds. */
export function isControllerKey(name: string): boolean {
  if (CLUSTER_KEYS.has(name) || TOPIC_DEFAULT_KEYS.has(name) || name === REMOTE_STORAGE) return true;
  return /^group\.(?:consumer|share|streams)\./.test(name);
}

/** Returns the controller keys that the node's file sets, with their values as Kafka prints them. */
export function controllerSettings({ values, hasRemoteStorage }: BrokerConfig): Properties {
  const names = [...values.given.keys()].filter((name) => isControllerKey(name) && values.keys.has(name));
  const textOf = (name: string) => (values.keys.get(name)?.type === 'PASSWORD' ? null : values.canonical(name));
  const settings = new Map(names.sort().map((name) => [name, textOf(name) ?? (values.given.get(name) as string)]));
  // The store's URL implies this key. `false` is left out, because earlier controllers reject a report with the key.
  if (hasRemoteStorage) settings.set(REMOTE_STORAGE, 'true');
  else settings.delete(REMOTE_STORAGE);
  return settings;
}
