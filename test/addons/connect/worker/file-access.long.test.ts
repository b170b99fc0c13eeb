/** Which of the worker's files connectors can use, with and without passwords. */
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { withWorkerDefaults, workerConfig } from '../../../../src/addons/connect/worker/config.ts';
import { type Broker, startBroker } from '../../../../src/entry/broker.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';
import { linesOf, quickWorker, startTestWorker, temporaryFolder, WAIT } from '../../../support/connect-worker.ts';
import { runTool } from '../../../support/run-tool.ts';

const DENIED = /connectors may not use the file '.*'; add it or its directory to the worker's kts\.allowed\.paths/;
const PROVIDERS = 'org.apache.kafka.common.config.provider';
const OUTSIDE = path.resolve('/etc/passwd');
const OPEN = { listeners: 'http://0.0.0.0:0' };
const isPosix = process.platform !== 'win32';

function fileWith(mode: number, folder = temporaryFolder()): string {
  const file = path.join(folder, 'file');
  fs.writeFileSync(file, 'key=value\n');
  fs.chmodSync(file, mode);
  return file;
}

describe('the allowed files', () => {
  async function allowed(properties: Record<string, string>, paths: string[], trustsLocalUsers = false) {
    const given = withWorkerDefaults(new Map(Object.entries({ 'bootstrap.servers': 'localhost:1', ...properties })));
    const context = { env: {}, files: nodeRuntime.files, trustsLocalUsers };
    const { checkPath } = await workerConfig(given, 'distributed', context);
    return paths.filter((file) => {
      try {
        checkPath?.(file);
        return true;
      } catch (error) {
        expect(String(error)).toMatch(DENIED);
        return false;
      }
    });
  }

  it.runIf(isPosix)('are the shared temporary files on loopback, apart from the data of a node', async () => {
    const shared = [fileWith(0o644), path.join(temporaryFolder(), 'new', 'file')];
    const data = temporaryFolder();
    fs.writeFileSync(path.join(data, 'meta.properties'), '');
    const closed = temporaryFolder();
    fs.chmodSync(closed, 0o700);
    const others = [
      fileWith(0o600),
      fileWith(0o644, closed),
      path.join(closed, 'new'),
      OUTSIDE,
      '/proc/self/environ',
      path.join(data, 'connect-configs-0', '0.log'),
    ];
    expect(await allowed({}, [...shared, ...others])).toEqual(shared);
  });

  it.each([OPEN, { 'access.control.allow.origin': '*' }])('are none with %o', async (properties) => {
    for (const isKafkaScript of [false, true]) {
      expect(await allowed(properties, [fileWith(0o644), OUTSIDE], isKafkaScript)).toEqual([]);
    }
  });

  it("are all files with passwords, and for Kafka's scripts on loopback", async () => {
    const files = [fileWith(0o600), OUTSIDE];
    expect(await allowed({ ...OPEN, 'kts.users.file': fileWith(0o600) }, files)).toEqual(files);
    expect(await allowed({}, files, true)).toEqual(files);
  });

  it("include a provider's allowed.paths, unless the worker has its own list", async () => {
    const file = fileWith(0o600);
    const provider = { ...OPEN, 'config.providers.dir.param.allowed.paths': path.dirname(file) };
    expect(await allowed(provider, [file])).toEqual([file]);
    expect(await allowed({ ...provider, 'kts.allowed.paths': '' }, [file])).toEqual([]);
  });

  it.runIf(isPosix)('are only those that really are in a listed directory, also with passwords', async () => {
    const folder = temporaryFolder();
    const other = temporaryFolder();
    fs.mkdirSync(path.join(other, 'inner'));
    const links = { file: fileWith(0o644, other), missing: `${other}/new`, inner: `${other}/inner`, own: 'new' };
    for (const [name, target] of Object.entries(links)) fs.symlinkSync(target, `${folder}/${name}`);
    const inside = [`${folder}/new`, `${folder}/own`, `${folder}/..new`];
    const outside = ['/file', '/missing', '/inner/new', '/inner/../new', '/../new', '-beside'].map(
      (end) => folder + end,
    );
    const properties = { 'kts.allowed.paths': folder, 'kts.users.file': fileWith(0o600) };
    expect(await allowed(properties, [...inside, ...outside])).toEqual(inside);
  });

  it('must be listed by absolute paths', async () => {
    await expect(allowed({ 'kts.allowed.paths': 'data' }, [])).rejects.toThrow("invalid kts.allowed.paths 'data'");
  });
});

describe('a worker without passwords', () => {
  let broker: Broker;
  beforeAll(async () => {
    broker = await startBroker();
  });
  afterAll(() => broker.stop());

  const source = (file: string) => ({ 'connector.class': 'FileStreamSource', file, topic: 'lines' });

  it('rejects every kind of key that names another file', async () => {
    const folder = temporaryFolder();
    const secret = fileWith(0o600);
    const worker = {
      ...quickWorker(broker.bootstrapServers, 'keys'),
      'kts.allowed.paths': folder,
      'config.providers': 'file,dir,env',
      'config.providers.file.class': `${PROVIDERS}.FileConfigProvider`,
      'config.providers.dir.class': `${PROVIDERS}.DirectoryConfigProvider`,
      'config.providers.env.class': `${PROVIDERS}.EnvVarConfigProvider`,
    };
    const api = await startTestWorker(worker, { SECRET: secret });
    const reference = (text: string) => `\${${text}}`;
    const database = {
      'database.hostname': '127.0.0.1',
      'database.port': '1',
      'database.user': 'u',
      'topic.prefix': 'p',
    };
    const cases: Record<string, string>[] = [
      { file: secret },
      { file: reference('env:SECRET') },
      { 'connector.class': 'FileStreamSink', topics: 'lines', file: secret },
      { topic: reference(`file:${secret}:key`) },
      { topic: reference(`dir:${path.dirname(secret)}:file`) },
      { 'producer.override.ssl.keystore.location': secret },
      { 'producer.override.sasl.oauthbearer.token.endpoint.url': pathToFileURL(secret).href },
      { 'producer.override.sasl.oauthbearer.assertion.file': secret },
      { 'admin.override.sasl.jaas.config': `Krb5LoginModule required keyTab=${JSON.stringify(secret)};` },
      { 'value.converter.schema.registry.ssl.truststore.location': secret },
      { 'elastic.https.ssl.keystore.location': secret },
      { 'signal.file': secret },
      {
        ...database,
        'connector.class': 'PostgresConnector',
        'database.dbname': 'd',
        'database.sslmode': 'require',
        'database.sslkey': secret,
      },
      {
        ...database,
        'connector.class': 'MySqlConnector',
        'database.server.id': '9',
        'database.ssl.mode': 'required',
        'database.ssl.keystore': secret,
      },
      {
        'connector.class': 'JdbcSourceConnector',
        mode: 'bulk',
        'topic.prefix': 'p',
        'connection.url': `jdbc:postgresql://127.0.0.1:1/d?user=u&sslmode=require&sslkey=${secret}`,
      },
    ];
    for (const keys of cases) {
      const config = { ...('connector.class' in keys ? {} : source(path.join(folder, 'in'))), ...keys, name: 'denied' };
      const created = await api.call('PUT', '/connectors/denied/config', config);
      expect
        .soft(created, JSON.stringify(keys))
        .toMatchObject({ status: 400, body: { message: expect.stringMatching(DENIED) } });
      const validated = await api.call(
        'PUT',
        `/connector-plugins/${Reflect.get(config, 'connector.class')}/config/validate`,
        config,
      );
      expect.soft(JSON.stringify(validated.body), JSON.stringify(keys)).toMatch(DENIED);
    }
    expect(await api.get('/connectors')).toEqual([]);
  });

  it.runIf(isPosix)('fails a source whose file becomes a link to another file', async () => {
    const api = await startTestWorker(quickWorker(broker.bootstrapServers, 'link'));
    const file = path.join(temporaryFolder(), 'in');
    await api.put('link', source(file));
    await api.untilStates('link', 'RUNNING', 'RUNNING');
    fs.symlinkSync(fileWith(0o600), file);
    await api.untilStates('link', 'RUNNING', 'FAILED');
    expect((await api.jobs('link'))[1]?.trace).toMatch(DENIED);
  });

  it('fails a stored connector, which continues at its offset once its file is allowed', async () => {
    const folder = temporaryFolder();
    const [input, output] = [path.join(folder, 'in'), path.join(folder, 'out')];
    const start = (paths: string) =>
      startTestWorker({ ...quickWorker(broker.bootstrapServers, 'stored'), 'kts.allowed.paths': paths });
    fs.writeFileSync(input, 'a\n');
    const first = await start(folder);
    await first.put('in', { ...source(input), topic: 'stored' });
    await first.put('out', { 'connector.class': 'FileStreamSink', topics: 'stored', file: output });
    await expect.poll(() => linesOf(output), WAIT).toEqual(['a']);
    await first.close();
    fs.appendFileSync(input, 'b\n');
    const second = await start('');
    for (const name of ['in', 'out']) await second.untilStates(name, 'FAILED', 'FAILED');
    expect((await second.jobs('in')).map(({ trace }) => trace)).toEqual(Array(2).fill(expect.stringMatching(DENIED)));
    await second.close();
    await start(folder);
    await expect.poll(() => linesOf(output), WAIT).toEqual(['a', 'b']);
  });

  it('does not start with --host', async () => {
    const run = await runTool(['connect', '--host', '0.0.0.0', '--port', '0', '-b', broker.bootstrapServers]);
    expect(run).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/--host 0.0.0.0 needs passwords.*--users/s),
    });
  });
});
