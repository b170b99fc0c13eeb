/** The command line, the library and the dashboard hide the same secrets. */
import { expect, it, onTestFinished } from 'vitest';
import { isSecretKey } from '../../src/config/keys/secret-keys.ts';
import { startBroker } from '../../src/entry/broker.ts';
import { createConnectorAdmin } from '../../src/entry/client.ts';
import { startChangeApi } from '../addons/dashboard/server/changes/support.ts';
import { FAILED_CONNECTOR, startStubWorker } from '../support/stub-worker.ts';

const KEYS = {
  certain: [
    ...['db.password', 'db.Passwd', 'db.pwd', 'key.passphrase', 'aws.secret.access.key', 'datadog.api_key'],
    ...['db.jaas.config', 'db.keystore.key', 'db.ssl.key.pem', 'bearer.auth.token', 'basic.auth.user.info'],
    ...['gcp.credentials', 'azure.connection.string', 'http.authorization'],
  ],
  likely: ['basic.auth.credentials.source', 'authorization.enabled', 'database.sslkey'],
  possible: ['table.field.event.key', 'private.key.file'],
  none: ['delegation.token.expiry.time.ms', 'sasl.oauthbearer.token.endpoint.url', 'ssl.keystore.location'],
};

it.each(Object.entries(KEYS))('recognises the keys of the level %s', (level, keys) => {
  const levels = ['certain', 'likely', 'possible'] as const;
  for (const key of keys) expect(levels.find((one) => isSecretKey(key, one)) ?? 'none', key).toBe(level);
});

it('hides every secret, and shows a plain setting, through every entry point', async () => {
  const set = { 'db.user': 'visible', ...Object.fromEntries(KEYS.certain.map((key) => [key, 's3cr3t'])) };
  await using broker = await startBroker();
  const api = await startChangeApi(broker.bootstrapServers);
  onTestFinished(api.close);
  const config = { name: 'db', 'connector.class': 'Db', ...set };
  const worker = await startStubWorker({
    ...FAILED_CONNECTOR,
    'GET /connectors/db': [200, { config, tasks: [], type: 'source' }],
    'GET /connectors/db/config': [200, config],
  });
  const connectors = await createConnectorAdmin({ url: worker.url });
  const pairs = Object.entries(set).map((pair) => pair.join('='));
  const outputs = [
    await api.kts(['configs', '--alter', '--broker-defaults', '--add-config', pairs.join(), '--dry-run']),
    JSON.stringify(await connectors.config('db')),
    JSON.stringify(await api.preview('alter-configs', { type: 'brokers', name: '', set })),
  ];
  for (const output of outputs) {
    for (const text of ['visible', ...KEYS.certain]) expect(output).toContain(text);
    expect(output).not.toContain('s3cr3t');
  }
});
