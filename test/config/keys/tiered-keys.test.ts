/** How the keys of tiered storage reach a node's and a topic's settings, and that their secrets reach nothing else. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { NO_DYNAMIC_CONFIGS, withDynamicConfigs } from '../../../src/config/config-layers.ts';
import { configReport } from '../../../src/config/config-report.ts';
import { describeBrokerConfigs } from '../../../src/config/describe-configs.ts';
import { controllerSettings, isControllerKey } from '../../../src/config/keys/controller-keys.ts';
import { topicConfig } from '../../../src/config/topic-config.ts';
import { startBroker } from '../../../src/entry/broker.ts';
import { runTool } from '../../support/run-tool.ts';
import { NODE } from '../node-properties.ts';

type Keys = Readonly<Record<string, string>>;

const URL_KEY = 'kts.remote.storage.url';
const ENABLE = 'remote.log.storage.system.enable';
const mapOf = (keys: Keys) => new Map(Object.entries(keys));
const configOf = (keys: Keys) => BrokerConfig.from(new Map([...NODE, ...mapOf(keys)]));

const root = mkdtempSync(join(tmpdir(), 'kts-tiered-keys-'));
afterAll(() => rmSync(root, { recursive: true }));

describe('a node', () => {
  it("has tiered storage with the URL or with Kafka's key", () => {
    const all: Keys[] = [{}, { [ENABLE]: 'false' }, { [ENABLE]: 'true' }, { [URL_KEY]: 's3://logs' }];
    expect(all.map((keys) => configOf(keys).hasRemoteStorage)).toEqual([false, false, true, true]);
    expect(() => configOf({ [URL_KEY]: 's3://logs', [ENABLE]: 'false' })).toThrow('cannot be combined');
  });

  it("names the key that replaces the plugin's upload limit", () => {
    const config = configOf({ [URL_KEY]: 's3://logs', 'rsm.config.upload.rate.limit.bytes.per.second': '1' });
    expect(configReport(config).warnings.join()).toContain('set remote.log.manager.copy.max.bytes.per.second');
  });

  it('without tiered storage reports its keys as having no effect', () => {
    const keys = { 'log.local.retention.ms': '1', 'rsm.config.chunk.size': '1' };
    expect(configReport(configOf(keys)).withoutEffect).toEqual(Object.keys(keys));
    expect(configReport(configOf({ ...keys, [URL_KEY]: root })).warnings).toEqual([]);
  });

  it('without tiered storage hints at the line to add', async () => {
    await using broker = await startBroker();
    const create = ['--create', '--topic', 'a', '--config', 'remote.storage.enable=true'];
    const { stderr } = await runTool(['topics', ...create, '--bootstrap-server', broker.bootstrapServers]);
    expect(stderr).toContain(`add ${URL_KEY}=s3://BUCKET/PREFIX`);
  });

  it.each([
    'remote.fetch.max.wait.ms',
    'remote.list.offsets.request.timeout.ms',
    'remote.log.manager.copier.thread.pool.size',
    'remote.log.manager.expiration.thread.pool.size',
    'remote.log.manager.copy.max.bytes.per.second',
    'remote.log.manager.fetch.max.bytes.per.second',
  ] as const)('applies %s as a dynamic config', (name) => {
    const dynamic = { ...NO_DYNAMIC_CONFIGS, cluster: mapOf({ [name]: '7' }) };
    expect(withDynamicConfigs(configOf({ [URL_KEY]: root }), dynamic)[name]).toBe(7);
  });

  it('tells controllers that replace a ZooKeeper to accept tiered topics', () => {
    expect([...controllerSettings(configOf({ [URL_KEY]: root }))]).toEqual([[ENABLE, 'true']]);
    expect([...controllerSettings(configOf({ [ENABLE]: 'false' }))]).toEqual([]);
    expect(isControllerKey(ENABLE)).toBe(true);
  });
});

describe('a topic', () => {
  const settingsOf = (keys: Keys, name = 'orders') =>
    topicConfig(configOf({}), mapOf({ 'remote.storage.enable': 'true', ...keys }), NO_DYNAMIC_CONFIGS, name);

  it('uses its total retention locally by default', () => {
    expect(settingsOf({ 'retention.ms': '9', 'retention.bytes': '8', 'local.retention.bytes': '7' })).toMatchObject({
      isTiered: true,
      localRetentionMs: 9,
      localRetentionBytes: 7,
      remoteCopyDisabled: false,
      remoteCopyLagMs: 0,
      remoteCopyLagBytes: -1,
    });
  });

  it('keeps its local records if it cannot parse their retention', () => {
    expect(settingsOf({ 'local.retention.ms': 'P1D' }).localRetentionMs).toBe(-1);
  });

  it('stays tiered, and is not compacted, if its cleanup policy comes to include compaction', () => {
    const settings = settingsOf({ 'cleanup.policy': 'compact,delete' });
    expect(settings).toMatchObject({ isTiered: true, cleanupPolicy: { delete: true, compact: false } });
  });

  it('is not tiered if it is internal', () => {
    const names = ['__remote_log_metadata', '__consumer_offsets', '__transaction_state', '__share_group_state'];
    expect(names.filter((name) => settingsOf({}, name).isTiered)).toEqual([]);
  });
});

describe('secrets', () => {
  const SECRETS = {
    'rsm.config.storage.aws.access.key.id': 'hunter2',
    'rsm.config.storage.aws.secret.access.key': '"hunter2"',
    'rlmm.config.remote.log.metadata.common.client.ssl.keystore.password': 'hunter2',
    'rlmm.config.misspelt': 'hunter2',
  };
  const URLS = [
    's3://id:hunter2@logs',
    's3://id:a/hunter2@logs/prefix',
    'id:hunter2@logs',
    's3://logs?secret-key=hunter2',
    's3://logs?endpoint=https://id:hunter2@minio',
    's3://logs?endpoint=https%3A%2F%2Fid%3Ahunter2%40minio',
  ];

  it('are hidden in DescribeConfigs and in warnings', () => {
    const config = configOf({ ...SECRETS, [URL_KEY]: 's3://logs' });
    const context = { config, dynamic: NO_DYNAMIC_CONFIGS, includeSynonyms: true, includeDocumentation: false };
    const described = describeBrokerConfigs(null, context);
    expect(described.find(({ name }) => name === URL_KEY)?.value).toBe('s3://logs');
    expect(JSON.stringify([described, configReport(config)])).not.toContain('hunter2');
  });

  it.each(URLS)('are rejected in the URL %s without being quoted', (url) => {
    expect(() => configOf({ [URL_KEY]: url })).toThrow(/^kts.remote.storage.url must not contain credentials$/);
  });

  it.each(['s3://logs/a@b', 'file:///home/me@corp/a', '/home/me@corp', 's3://logs?endpoint=http://minio:9000'])(
    'are not suspected in %s',
    (url) => expect(configOf({ [URL_KEY]: url }).hasRemoteStorage).toBe(true),
  );

  it.each(['?region=a&sk=hunter2', '?hunter2', '/c&sk=hunter2', '?sk=hunter2 # a comment'])(
    'are hidden in the unknown parameter of s3://logs%s',
    async (rest) => {
      const url = `s3://logs${rest}`;
      const config = configOf({ [URL_KEY]: url });
      const context = { config, dynamic: NO_DYNAMIC_CONFIGS, includeSynonyms: true, includeDocumentation: false };
      const file = join(root, 'unknown.properties');
      writeFileSync(file, `${URL_KEY}=${url}`);
      const { stdout } = await runTool(['server-start', file, '--show-config']);
      expect(stdout).toMatch(/logs.*\[hidden]/);
      expect(stdout.includes('region')).toBe(rest.includes('region'));
      expect(JSON.stringify([stdout, describeBrokerConfigs(null, context), configReport(config)])).not.toContain(
        'hunter2',
      );
    },
  );

  it('are hidden in the output of server-start --show-config', async () => {
    const file = join(root, 'server.properties');
    const properties = [...NODE, ...Object.entries({ ...SECRETS, [URL_KEY]: URLS[0] })];
    writeFileSync(file, properties.map((pair) => pair.join('=')).join('\n'));
    const { stdout, stderr } = await runTool(['server-start', file, '--show-config']);
    expect(stdout).toContain(`${URL_KEY}=[hidden]`);
    expect(stdout + stderr).not.toContain('hunter2');
  });
});
