/** Starts a file collector on Node's runtime, from Java's producer properties. */
import { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { clientReport, clientSettings, clientValues } from '../../../client/config/client-config.ts';
import { producerSettings } from '../../../client/config/producer-config.ts';
import { rejectForeignBootstrapKeys } from '../../../client/options/check-options.ts';
import { withLibrdkafkaKeys } from '../../../config/keys/librdkafka-keys.ts';
import { resolveProviders } from '../../../config/sources/config-providers.ts';
import { nodeFollowedFiles } from '../../../runtime/files/followed-files.ts';
import { nodeRuntime } from '../../../runtime/node/node-runtime.ts';
import { nodeProcesses } from '../../../runtime/process/processes.ts';
import { emitWarning } from '../../../runtime/process/warnings.ts';
import { startCollector } from './collector.ts';
import type { Collector, CollectorOptions } from './options.ts';

/** The options of `tailFiles`. */
export interface TailFilesOptions extends CollectorOptions {
  /**
   * Java's producer properties, such as `bootstrap.servers`. `acks`, `enable.idempotence` and `retries` are ignored,
   * because a position may advance only when its lines are safely stored.
   */
  readonly client: ReadonlyMap<string, string> | Readonly<Record<string, string | number | boolean>>;
}

const IGNORED_PROPERTIES = ['acks', 'enable.idempotence', 'retries'];
/** A failed connection is reported after this time, and then retried. */
const BOOTSTRAP_TIMEOUT_MS = 3_000;

/**
 * Follows files into Kafka, and delivers each line exactly once. Throws if an option is invalid or the position file
 * is in use; later failures reject `done`. Without `warn`, problems are process warnings.
 *
 * ```ts
 * await using collector = tailFiles({
 *   client: { 'bootstrap.servers': 'localhost:9092' },
 *   files: ['/var/log/app/*.log'],
 *   topic: 'logs',
 *   positionFile: '/var/lib/app/positions.json',
 * });
 * await collector.done;
 * ```
 */
export function tailFiles(options: TailFilesOptions): Collector {
  const { client = {}, warn = emitWarning, fromBeginning = options.route !== undefined } = options;
  const given: [string, unknown][] = client instanceof Map ? [...client] : Object.entries(client);
  const used = given.filter(([key, value]) => value !== undefined && !IGNORED_PROPERTIES.includes(key));
  const world = { env: nodeProcesses.env, files: nodeRuntime.files };
  const resolved = resolveProviders(new Map(used.map(([key, value]) => [key, String(value)])), world);
  const properties = withLibrdkafkaKeys(resolved, world.files);
  rejectForeignBootstrapKeys(properties);
  const values = clientValues('producer', properties);
  for (const line of clientReport(values)) warn(line);
  const defaults = { clientId: 'kts-tail-source', bootstrapTimeoutMs: BOOTSTRAP_TIMEOUT_MS };
  const settings = { ...defaults, ...clientSettings(values, world.env['KAFKA_OPTS']) };
  return startCollector(
    { ...options, warn, fromBeginning },
    {
      runtime: nodeRuntime,
      files: nodeFollowedFiles,
      host: nodeProcesses.hostname,
      connect: () => new ClusterClient({ runtime: nodeRuntime, settings }),
      producer: producerSettings(values),
    },
  );
}
