import { describe, expect, it } from 'vitest';
import { tieredSettings } from '../../../src/broker/tiered/settings.ts';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { ConfigError } from '../../../src/config/config-error.ts';
import { configReport } from '../../../src/config/config-report.ts';
import { containerConfig } from '../../../src/config/sources/container-environment.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { NODE } from '../../config/node-properties.ts';

type Keys = Readonly<Record<string, string>>;

const URL_KEY = 'kts.remote.storage.url';
const BACKENDS = 'io.aiven.kafka.tieredstorage.storage';
const PLUGIN: Keys = {
  'remote.log.storage.system.enable': 'true',
  'remote.log.storage.manager.class.name': 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
  'rsm.config.chunk.size': '1048576',
};
const FILES: Keys = {
  ...PLUGIN,
  'rsm.config.storage.backend.class': `${BACKENDS}.filesystem.FileSystemStorage`,
  'rsm.config.storage.root': '/remote',
};
const S3: Keys = {
  ...PLUGIN,
  'rsm.config.storage.backend.class': `${BACKENDS}.s3.S3Storage`,
  'rsm.config.storage.s3.bucket.name': 'logs',
  'rsm.config.storage.s3.region': 'eu-west-1',
};
const CREDENTIALS: Keys = {
  'rsm.config.storage.aws.access.key.id': 'id',
  'rsm.config.storage.aws.secret.access.key': 'hunter2',
};

const configOf = (keys: Keys) => BrokerConfig.from(new Map([...NODE, ...Object.entries(keys)]));
const settingsOf = (keys: Keys) => tieredSettings(configOf(keys));

/** Returns the message, after checking what every error must satisfy. */
function rejection(keys: Keys): string {
  try {
    settingsOf(keys);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    expect(`${error.message} ${error.hint}`).not.toMatch(/hunter2|\n|undefined/);
    return error.message;
  }
  return expect.unreachable('the settings were accepted');
}

describe('the store', () => {
  it('needs only the URL', () => {
    expect(settingsOf({ [URL_KEY]: 's3://logs/prod' })).toEqual({
      store: { kind: 's3', bucket: 'logs', prefix: 'prod/' },
      chunkBytes: 4_194_304,
      metadataTopic: { partitions: 50, replicationFactor: null, minInsyncReplicas: null, retentionMs: -1 },
    });
  });

  it("is read from the keys of Aiven's plugin, whose prefix gets no slash", () => {
    const more = {
      'rsm.config.key.prefix': 'prod-',
      'rsm.config.storage.s3.endpoint.url': 'http://minio:9000/',
      'rsm.config.storage.s3.path.style.access.enabled': 'TRUE ',
    };
    expect(settingsOf({ ...S3, ...CREDENTIALS, ...more }).store).toEqual({
      kind: 's3',
      bucket: 'logs',
      prefix: 'prod-',
      region: 'eu-west-1',
      endpoint: 'http://minio:9000',
      isPathStyle: true,
      credentials: { accessKeyId: 'id', secretAccessKey: 'hunter2' },
    });
    expect(settingsOf(FILES)).toMatchObject({ store: { kind: 'directory', path: '/remote' }, chunkBytes: 1_048_576 });
  });

  it('combines a URL with plugin keys that agree', () => {
    expect(settingsOf({ ...CREDENTIALS, [URL_KEY]: 's3://logs/a' }).store).toMatchObject({
      prefix: 'a/',
      credentials: { accessKeyId: 'id' },
    });
    expect(settingsOf({ ...S3, 'rsm.config.key.prefix': 'a/', [URL_KEY]: 's3://logs/a' }).store.prefix).toBe('a/');
    expect(settingsOf({ ...FILES, 'rsm.config.key.prefix': 'a/', [URL_KEY]: '/remote/a' }).store.prefix).toBe('a/');
  });

  it.each<[Keys, string, string]>([
    [S3, 's3://other', 'storage.s3.bucket.name'],
    [S3, 's3://logs/a', 'key.prefix'],
    [{ ...S3, 'rsm.config.key.prefix': 'a' }, 's3://logs/a', 'key.prefix'],
    [S3, 's3://logs?region=us-east-1', 'storage.s3.region'],
    [{ 'rsm.config.storage.s3.endpoint.url': 'http://a' }, 's3://logs?endpoint=http://b', 'storage.s3.endpoint.url'],
    [S3, '/remote', 'storage.backend.class'],
    [FILES, '/other', 'storage.root'],
    [{ 'rsm.config.key.prefix': 'a/' }, '/remote', 'key.prefix'],
    [{ 'rsm.config.storage.root': '/remote' }, 's3://logs', 'storage.root'],
  ])('is rejected if the plugin keys and the URL disagree (%#)', (keys, url, name) => {
    expect(rejection({ ...keys, [URL_KEY]: url })).toBe(`rsm.config.${name} does not agree with ${URL_KEY}`);
  });

  it('is required on a broker', () => {
    expect(rejection(PLUGIN)).toBe('tiered storage is enabled, but this broker has no store');
    expect(rejection({ ...FILES, 'rsm.config.storage.root': '' })).toBe('rsm.config.storage.root is missing');
    expect(rejection({ [URL_KEY]: 'gs://logs' })).toMatch(/^kts.remote.storage.url: invalid store URL 'gs:\/\/logs'/);
  });

  it.each([
    ['remote', '/var/lib/kts-remote'],
    ['file://remote/a?b', 'file:///var/lib/kts-remote'],
    ['s3://logs?endpoint=minio:9000', 's3://BUCKET/PREFIX?endpoint=http://HOST:PORT'],
    ['gs://logs', 's3://BUCKET/PREFIX'],
  ])('gets an example of the same form if it is %s', (url, example) => {
    const hint = `for example, ${URL_KEY}=${example}`;
    expect(() => settingsOf({ [URL_KEY]: url })).toThrow(expect.objectContaining({ hint }));
  });

  it('must be outside of the log directories', () => {
    const logs = { 'log.dirs': '/a,/b/', 'metadata.log.dir': '/m' };
    for (const url of ['/a', '/b/remote', '/m/..remote', '/x/../a/'])
      expect(rejection({ ...logs, [URL_KEY]: url })).toContain('in the log directory');
    const plugin = { ...FILES, 'rsm.config.storage.root': '/', 'rsm.config.key.prefix': 'a/' };
    expect(rejection({ ...logs, ...plugin })).toMatch(/^rsm.config.storage.root puts/);
    for (const url of ['/a-remote', '/']) expect(settingsOf({ ...logs, [URL_KEY]: url })).toBeDefined();
  });

  it("is read from the image's variables", () => {
    const env = {
      KAFKA_KTS_REMOTE_STORAGE_URL: 's3://logs',
      KAFKA_RSM_CONFIG_STORAGE_S3_ENDPOINT_URL: 'http://minio:9000',
      KAFKA_CFG_RSM_CONFIG_STORAGE_S3_REGION: 'eu-west-1',
      KAFKA_RLMM_CONFIG_REMOTE_LOG_METADATA_TOPIC_NUM_PARTITIONS: '5',
    };
    const { properties = [] } = containerConfig(env, { files: nodeRuntime.files }) ?? {};
    expect(settingsOf(Object.fromEntries(properties))).toMatchObject({
      store: { bucket: 'logs', endpoint: 'http://minio:9000', region: 'eu-west-1' },
      metadataTopic: { partitions: 5 },
    });
  });
});

it.each([
  ['remote.log.storage.manager.class.name', 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage'],
  ['remote.log.metadata.manager.class.name', 'com.example.Manager'],
  ['rsm.config.storage.backend.class', `${BACKENDS}.gcs.GcsStorage`],
  ['rsm.config.storage.backend.class', `${BACKENDS}.azure.AzureBlobStorage`],
  ['rsm.config.compression.enabled', 'true'],
  ['rsm.config.encryption.enabled', 'True'],
  ['rsm.config.encryption.enabled', 'hunter2'],
  ['rsm.config.segment.format', 'iceberg'],
  ['rsm.config.iceberg.namespace', 'a'],
  ['rsm.config.custom.metadata.fields.include', 'REMOTE_SIZE,OBJECT_KEY'],
  ['rsm.config.key.prefix', '/a/'],
  ['rsm.config.key.prefix', '../'],
  ['rsm.config.chunk.size', '4MiB'],
  ['rsm.config.storage.aws.certificate.check.enabled', 'false'],
  ['rsm.config.storage.aws.credentials.provider.class', 'com.example.Provider'],
  ['rsm.config.storage.aws.credentials.file', '/credentials'],
  ['rsm.config.storage.aws.session.token', 'hunter2'],
  ['rsm.config.storage.aws.secret.access.key', ''],
  ['rsm.config.storage.aws.secret.acess.key', 'hunter2'],
  ['rsm.config.storage.proxy.host', 'socks'],
  ['rsm.config.storage.s3.bucket.name', 's3://logs'],
  ['rsm.config.storage.s3.endpoint.url', 'https://id:hunter2@minio'],
  ['rsm.config.storage.s3.storage.class', 'GLACIER'],
  ['rsm.config.storage.s3.sse.kms.key.id', 'a'],
])('%s=%s stops the start by name', (name, value) => {
  expect(rejection({ ...S3, ...CREDENTIALS, [name]: value }).split(' ')[0]).toBe(name);
});

it('accepts harmless keys, and lists those that have no effect', () => {
  const ignored = {
    'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
    'remote.log.storage.manager.class.path': '/plugin/*',
    'rlmm.config.remote.log.metadata.common.client.sasl.jaas.config': 'hunter2',
    'rsm.config.fetch.chunk.cache.size': '1',
    'rsm.config.storage.s3.multipart.upload.part.size': '5242880',
  };
  const verified = {
    'rsm.config.compression.enabled': 'false',
    'rsm.config.custom.metadata.fields.include': 'REMOTE_SIZE',
    'rsm.config.storage.s3.storage.class': 'STANDARD',
  };
  const config = configOf({ ...S3, ...CREDENTIALS, ...ignored, ...verified });
  expect(tieredSettings(config).store.kind).toBe('s3');
  expect(configReport(config).warnings).toEqual([`set, but without effect in kts: ${Object.keys(ignored).join(', ')}`]);
});

it.each([
  ['store.', 'metadata.'],
  ['plugin.', 'plugin.'],
  ['remote.log.storage.', 'remote.log.metadata.'],
])('honours the prefixes %s and %s', (storage, metadata) => {
  const config = configOf({
    [URL_KEY]: '/remote',
    'remote.log.storage.manager.impl.prefix': storage,
    'remote.log.metadata.manager.impl.prefix': metadata,
    [`${storage}chunk.size`]: '7',
    [`${metadata}remote.log.metadata.topic.replication.factor`]: '2',
    [`${metadata}remote.log.metadata.topic.min.isr`]: '1',
  });
  expect(tieredSettings(config)).toMatchObject({
    chunkBytes: 7,
    metadataTopic: { replicationFactor: 2, minInsyncReplicas: 1 },
  });
  expect(configReport(config).warnings).toEqual([]);
});

it('rejects a local retention in the file that exceeds the total retention', () => {
  expect(rejection({ ...FILES, 'log.retention.hours': '1', 'log.local.retention.ms': '3600001' })).toBe(
    'Invalid value 3600001 for configuration local.retention.ms: Value must not be more than retention.ms property value: 3600000',
  );
  expect(settingsOf({ ...FILES, 'log.retention.ms': '-7', 'log.local.retention.ms': '-1' })).toBeDefined();
});
