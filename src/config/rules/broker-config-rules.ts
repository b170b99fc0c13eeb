/** Constraints that involve several keys: those of KafkaConfig, with its messages, and the limits of kts itself. */
import { isSamePath } from '../../base/same-path.ts';
import type { BrokerConfig } from '../broker-config.ts';
import { ConfigError, ILLEGAL_ARGUMENT, requireConfig } from '../config-error.ts';
import { REMOTE_STORAGE_URL } from '../keys/kts-keys.ts';
import type { Endpoint } from '../listeners.ts';

function setText(values: Iterable<string | number>): string {
  return [...values].join(',');
}

function checkLogs(config: BrokerConfig): void {
  requireConfig(config.logRollMs >= 1, 'log.roll.ms must be greater than or equal to 1');
  requireConfig(config.logRollJitterMs >= 0, 'log.roll.jitter.ms must be greater than or equal to 0');
  requireConfig(
    config.logRetentionMs >= 1 || config.logRetentionMs === -1,
    'log.retention.ms must be unlimited (-1) or, greater than or equal to 1',
  );
  if (config.isBroker) {
    requireConfig(config['log.cleaner.threads'] >= 1, 'log.cleaner.threads must be at least 1');
    requireConfig(
      config.logFlushIntervalMs >= 0,
      'log.flush.interval.ms and log.flush.scheduler.interval.ms must be 0 or greater',
    );
  }
  const cordoned = config['cordoned.log.dirs'] ?? [];
  requireConfig(
    !cordoned.includes('*') || cordoned.length === 1,
    'When cordoned.log.dirs is set to *, it must not contain other values',
  );
  const missing = cordoned.filter((entry) => entry !== '*' && !config.logDirs.some((path) => isSamePath(entry, path)));
  requireConfig(
    missing.length === 0,
    `All entries in cordoned.log.dirs must be present in log.dirs or log.dir. Missing entries : ${missing.join(', ')}`,
  );
  requireConfig(
    config['log.cleaner.dedupe.buffer.size'] / config['log.cleaner.threads'] > 1024 * 1024,
    'log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.',
  );
  const waitMs = config['replica.fetch.wait.max.ms'];
  requireConfig(
    waitMs <= config['replica.socket.timeout.ms'],
    'replica.socket.timeout.ms should always be at least replica.fetch.wait.max.ms to prevent unnecessary socket timeouts',
  );
  requireConfig(
    waitMs <= config['replica.lag.time.max.ms'],
    'replica.fetch.wait.max.ms should always be less than or equal to replica.lag.time.max.ms to prevent frequent changes in ISR',
  );
}

function checkQuorum(config: BrokerConfig): void {
  if (config.quorumVoters.length === 0 && config.quorumBootstrapServers.length === 0) {
    throw new ConfigError(
      'If using process.roles, either controller.quorum.bootstrap.servers must contain the set of bootstrap controllers or controller.quorum.voters must contain a parseable set of controllers.',
      { hint: `for one node: controller.quorum.voters=${config.nodeId}@localhost:9093` },
    );
  }
  const ids = config.quorumVoters.map(({ nodeId }) => nodeId);
  const voters = `controller.quorum.voters=Set(${ids.join(', ')})`;
  if (config.isController) {
    requireConfig(
      ids.length === 0 || ids.includes(config.nodeId),
      `If process.roles contains the 'controller' role, the node id ${config.nodeId} must be included in the set of voters ${voters}`,
    );
  } else {
    requireConfig(
      !ids.includes(config.nodeId),
      `If process.roles contains just the 'broker' role, the node id ${config.nodeId} must not be included in the set of voters ${voters}`,
    );
  }
}

function checkControllerListeners(config: BrokerConfig): void {
  const names = config.controllerListenerNames;
  const own = config.listeners.map(({ listener }) => listener);
  if (!config.isController) {
    requireConfig(
      !names.some((name) => own.includes(name)),
      "controller.listener.names must not contain a value appearing in the 'listeners' configuration when running KRaft with just the broker role",
    );
    return;
  }
  if (!config.isBroker) {
    requireConfig(
      config.advertisedControllerListeners.length === config.listeners.length,
      'The listeners config must only contain KRaft controller listeners from controller.listener.names when process.roles=controller',
    );
  }
  requireConfig(
    config.advertisedControllerListeners.length > 0,
    "controller.listener.names must contain at least one value appearing in the 'listeners' configuration when running the KRaft controller role",
    'add the controller listener to listeners, for example listeners=PLAINTEXT://:9092,CONTROLLER://:9093',
  );
  requireConfig(
    names.every((name) => own.includes(name)),
    "controller.listener.names must only contain values appearing in the 'listeners' configuration when running the KRaft controller role",
  );
}

function checkAdvertisedHosts(advertised: readonly Endpoint[]): void {
  requireConfig(
    !advertised.some(({ host }) => host === '0.0.0.0'),
    'advertised.listeners cannot use the nonroutable meta-address 0.0.0.0. Use a routable IP address.',
    'set advertised.listeners to the name that clients connect to, for example PLAINTEXT://localhost:9092',
  );
}

function checkBrokerListeners(config: BrokerConfig): void {
  const advertised = config.advertisedListeners.map(({ listener }) => listener);
  const own = config.listeners.map(({ listener }) => listener);
  requireConfig(
    advertised.length > 0,
    'There must be at least one broker advertised listener. Perhaps all listeners appear in controller.listener.names?',
  );
  requireConfig(
    advertised.includes(config.interBrokerListenerName),
    `inter.broker.listener.name must be a listener name defined in advertised.listeners. The valid options based on currently configured listeners are ${setText(advertised)}`,
    'set inter.broker.listener.name to the listener that brokers should use between themselves',
  );
  requireConfig(
    advertised.every((name) => own.includes(name)),
    `advertised.listeners listener names must be equal to or a subset of the ones defined in listeners. Found ${setText(advertised)}. The valid options based on the current configuration are ${setText(own)}`,
  );
  checkAdvertisedHosts(config.advertisedListeners);
}

function checkConnections(config: BrokerConfig): void {
  const queued = config['queued.max.request.bytes'];
  requireConfig(
    queued <= 0 || queued >= config.socketRequestMaxBytes,
    'queued.max.request.bytes must be larger or equal to socket.request.max.bytes',
  );
  const overrides = config.maxConnectionsPerIpOverrides;
  requireConfig(
    config['max.connections.per.ip'] !== 0 || overrides.size > 0,
    'max.connections.per.ip can be set to zero only if max.connections.per.ip.overrides property is set.',
  );
  const invalid = [...overrides.keys()].filter((address) => !/^([0-9a-zA-Z\-%._:]*)$/.test(address));
  if (invalid.length > 0) {
    throw new ConfigError(`max.connections.per.ip.overrides contains invalid addresses : ${invalid.join(',')}`, {
      exception: ILLEGAL_ARGUMENT,
    });
  }
  for (const { listener } of config.listeners) config.listenerNumber(listener, 'max.connections');
  const idleMs = config['connections.max.idle.ms'];
  const delayMs = config['connection.failed.authentication.delay.ms'];
  requireConfig(
    idleMs < 0 || delayMs < idleMs,
    `connection.failed.authentication.delay.ms=${delayMs} should always be less than connections.max.idle.ms=${idleMs} to prevent failed authentication responses from timing out`,
  );
}

function checkEarlyStart(config: BrokerConfig): void {
  const known = new Set([...config.listeners.map(({ listener }) => listener), ...config.controllerListenerNames]);
  for (const name of config['early.start.listeners'] ?? []) {
    if (known.has(name)) continue;
    throw new ConfigError(
      `early.start.listeners contains listener ${name}, but this is not contained in listeners or controller.listener.names`,
    );
  }
}

function checkRemoteStorage(config: BrokerConfig): void {
  const enable = 'remote.log.storage.system.enable';
  if (config[REMOTE_STORAGE_URL] === null || config[enable] || !config.values.isGiven(enable)) return;
  throw new ConfigError(`${REMOTE_STORAGE_URL} cannot be combined with ${enable}=false`, {
    hint: `remove ${enable} to use tiered storage, or ${REMOTE_STORAGE_URL} to run without it`,
  });
}

export function checkBrokerConfig(config: BrokerConfig): void {
  if (config.nodeId !== config['broker.id']) {
    throw new ConfigError('You must set `node.id` to the same value as `broker.id`.', {
      hint: 'remove broker.id; node.id is sufficient',
    });
  }
  checkLogs(config);
  checkQuorum(config);
  checkControllerListeners(config);
  if (config.isBroker) checkBrokerListeners(config);
  checkAdvertisedHosts(config.advertisedControllerListeners);
  checkConnections(config);
  checkEarlyStart(config);
  checkRemoteStorage(config);
}
