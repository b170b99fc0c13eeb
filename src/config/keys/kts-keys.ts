/** Keys that only kts has. DescribeConfigs does not show them, because tools compare its answer with Kafka's. */
import { type ConfigKeys, configKeys, key, type ValuesOf } from '../config-key.ts';
import { between } from '../validators.ts';

/**
 * When the connections of a node end and its listener then refuses a new one, the node's process is gone: the node is
 * fenced, or another leader is elected, at once. Without this, as in Kafka, only the session and fetch timeouts detect
 * it.
 */
export const FAST_FAILURE_DETECTION = 'kts.fast.failure.detection';

/**
 * The address for `GET /metrics`. Port -1 turns it off, port 0 chooses a free one. Every client that reaches it may
 * read it, so that another host than loopback has to be configured.
 */
export const METRICS_PORT = 'kts.metrics.port';
export const METRICS_HOST = 'kts.metrics.host';

/**
 * The node receives the metrics of clients (KIP-714), for which Kafka needs a plugin. Without it clients are not told that
 * there is such a thing, as in Kafka.
 */
export const CLIENT_METRICS = 'kts.client.metrics';

/**
 * The node keeps what applications of Kafka Streams tell of their topologies (KIP-1331), for which Kafka needs a plugin. Without it
 * they are not asked, as in Kafka.
 */
export const TOPOLOGY_DESCRIPTIONS = 'kts.streams.topology.descriptions';

/**
 * OpenSSL's security level for certificates that Java still accepts: 1 allows RSA keys of 1,024 bits, and 0 also SHA-1 signatures.
 * Clients take the same key.
 */
export const SECURITY_LEVEL = 'kts.ssl.security.level';

/**
 * Lets a broker start although the metadata holds a dynamic config that restricts access and that kts cannot apply, so
 * that an operator can delete the config.
 */
export const IGNORE_DYNAMIC_ACCESS_CONFIGS = 'kts.ignore.dynamic.access.configs';

const ROWS = [
  key(SECURITY_LEVEL, 'INT', null, 'LOW', { effect: true, internal: true }),
  key(IGNORE_DYNAMIC_ACCESS_CONFIGS, 'BOOLEAN', 'false', 'LOW', { effect: true, internal: true }),
  key(FAST_FAILURE_DETECTION, 'BOOLEAN', 'true', 'MEDIUM', { effect: true, internal: true }),
  key(CLIENT_METRICS, 'BOOLEAN', 'false', 'MEDIUM', { effect: true, internal: true }),
  key(TOPOLOGY_DESCRIPTIONS, 'BOOLEAN', 'false', 'MEDIUM', { effect: true, internal: true }),
  key(METRICS_PORT, 'INT', '-1', 'MEDIUM', { valid: between(-1, 65_535), effect: true, internal: true }),
  key(METRICS_HOST, 'STRING', '127.0.0.1', 'MEDIUM', { effect: true, internal: true }),
] as const;

export type OwnBrokerValues = ValuesOf<typeof ROWS>;

export const OWN_BROKER_KEYS: ConfigKeys = configKeys(ROWS);
