/**
 * Stops the start if the properties select a plugin, an object format or a security setting that kts does not
 * implement. Ignoring one would leave objects that Kafka or kts cannot read, or protect them less than was asked for.
 */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { ConfigError } from '../../config/config-error.ts';
import { type PluginKeys, unsupportedClass } from './plugin-keys.ts';

const AIVEN_PLUGIN = 'io.aiven.kafka.tieredstorage.RemoteStorageManager';
const DEFAULT_CREDENTIALS = 'software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider';

export const KEEP_KAFKA = 'if segments were already copied with this setting, run this node with Apache Kafka';
const USE_AWS_SOURCES =
  "remove the key; kts finds credentials as AWS's tools do: in the environment, a profile, or the role of the pod, container or instance";

/** Hints for the plugin's keys that kts cannot apply with any value. */
const UNSUPPORTED: readonly (readonly [RegExp, string])[] = [
  [/^storage\.aws\.(?:session\.token|credentials\.file)$/, USE_AWS_SOURCES],
  [/^storage\.proxy\./, 'kts cannot use a SOCKS proxy; remove the key if this node may connect to the store directly'],
  [/^storage\.(?:gcs|azure)\./, 'kts supports S3 and directories; remove the keys of other backends'],
  [/^(?:iceberg|structure\.provider)\./, `kts cannot read Iceberg tables; ${KEEP_KAFKA}`],
];

export function checkManagerClasses(config: BrokerConfig): void {
  const storage = config['remote.log.storage.manager.class.name'];
  if (storage !== null && storage !== AIVEN_PLUGIN) {
    throw new ConfigError(`remote.log.storage.manager.class.name ${unsupportedClass(storage)}`, {
      hint: `kts implements only ${AIVEN_PLUGIN}; ${KEEP_KAFKA}`,
    });
  }
  const metadataKey = 'remote.log.metadata.manager.class.name';
  if (config.values.isDefault(metadataKey)) return;
  throw new ConfigError(`${metadataKey} ${unsupportedClass(config[metadataKey])}`, {
    hint: `kts tracks remote segments only in __remote_log_metadata; ${KEEP_KAFKA}`,
  });
}

function checkObjectFormat(keys: PluginKeys): void {
  for (const name of ['compression.enabled', 'encryption.enabled']) {
    if (keys.boolean(name) !== true) continue;
    throw keys.error(
      name,
      'is true, but kts reads and writes only plain segments',
      `${KEEP_KAFKA}; otherwise remove the key`,
    );
  }
  if ((keys.text('segment.format') ?? 'kafka').toLowerCase() !== 'kafka') {
    throw keys.error('segment.format', 'must be kafka', `kts cannot read Iceberg tables; ${KEEP_KAFKA}`);
  }
  // With the other fields, the plugin finds a segment under the key that was recorded when it was copied.
  const fields = keys.text('custom.metadata.fields.include') ?? '';
  if (fields.split(/\s*,\s*/).every((field) => field === '' || field === 'REMOTE_SIZE')) return;
  throw keys.error(
    'custom.metadata.fields.include',
    'may contain only REMOTE_SIZE, because kts looks for all segments under the current prefix',
    `remove the other fields if ${keys.fullName('key.prefix')} has never changed`,
  );
}

function checkS3Options(keys: PluginKeys): void {
  if (keys.boolean('storage.aws.certificate.check.enabled') === false) {
    throw keys.error(
      'storage.aws.certificate.check.enabled',
      "is false, but kts always verifies the store's certificate",
      "remove the key, and name the CA's PEM file in the environment variable NODE_EXTRA_CA_CERTS",
    );
  }
  // Any other provider selects one source, whereas the default chain may find another identity first.
  const provider = keys.text('storage.aws.credentials.provider.class') ?? DEFAULT_CREDENTIALS;
  if (provider !== DEFAULT_CREDENTIALS) {
    throw keys.error('storage.aws.credentials.provider.class', unsupportedClass(provider), USE_AWS_SOURCES);
  }
  if ((keys.text('storage.s3.storage.class') ?? 'STANDARD') === 'STANDARD') return;
  throw keys.error(
    'storage.s3.storage.class',
    'must be STANDARD, because kts does not choose a storage class',
    'remove the key, and move objects to another class with a lifecycle rule of the bucket',
  );
}

export function checkPluginKeys(keys: PluginKeys): void {
  checkObjectFormat(keys);
  checkS3Options(keys);
  const [name] = keys.unknown();
  if (name === undefined) return;
  const hint = UNSUPPORTED.find(([pattern]) => pattern.test(name))?.[1];
  if (hint !== undefined) throw keys.error(name, 'is not supported by kts', hint);
  throw keys.error(
    name,
    'is unknown to kts, and might change how segments are stored',
    'check its spelling, or remove it if it does not affect the objects',
  );
}
