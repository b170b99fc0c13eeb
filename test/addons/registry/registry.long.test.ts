/** The REST API and the topic of the schema registry, on one embedded broker. Each test has its own topic. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { MAX_BODY_BYTES } from '../../../src/addons/registry/http/http-request.ts';
import { PRODUCER_ID, SchemaLog } from '../../../src/addons/registry/store/schema-log.ts';
import { RegistryState } from '../../../src/addons/registry/store/state.ts';
import { describeProducers } from '../../../src/client/admin/transactions.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { connect } from '../../../src/entry/client.ts';
import { MAX_WRONG_PASSWORDS } from '../../../src/http/basic-login.ts';
import { api } from '../../../src/network/api.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { produceRequest, produceResponse } from '../../../src/protocol/messages/produce.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { RegistryClient } from '../../../src/schemas/registry-client.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { runTool } from '../../support/run-tool.ts';
import { avroRecord, startTestRegistry } from '../../support/schema-registry.ts';

const ROOT = path.resolve(import.meta.dirname, '../../..');
const V1 = { schema: avroRecord('R', 'a:int') };
const V2 = { schema: avroRecord('R', 'a:int', 'b:int=0') };
const WITHOUT_DEFAULT = { schema: avroRecord('R', 'a:int', 'b:int') };

let broker: Broker;
let topics = 0;
beforeAll(async () => {
  const properties = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
    'producer.id.expiration.check.interval.ms': 200,
    'log.initial.task.delay.ms': 0,
  };
  broker = await startBroker({ schemaRegistry: true, ui: true, properties });
});
afterAll(() => broker.stop());

const newTopic = () => `schemas-${++topics}`;
const start = (properties: Record<string, string> = {}, topic = newTopic()) =>
  startTestRegistry(broker.bootstrapServers, topic, properties);

async function recordsOf(topic: string): Promise<string[]> {
  const { stdout } = await runTool(['export', topic, '--bootstrap-server', broker.bootstrapServers]);
  return stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
    .map(({ key, value }) => `${key} ${value}`);
}

async function startLog(topic: string): Promise<{ cluster: ClusterClient; log: SchemaLog }> {
  const cluster = new ClusterClient({ runtime: nodeRuntime, settings: { bootstrapServers: broker.bootstrapServers } });
  const log = new SchemaLog({ cluster, topic, state: new RegistryState(), warn: () => {} });
  onTestFinished(() => {
    log.close();
    cluster.close();
  });
  await log.start(cluster.deadline());
  return { cluster, log };
}

describe('subjects', () => {
  it('runs beside an embedded broker', async () => {
    const client = new RegistryClient({ url: broker.schemaRegistryUrl as string });
    const id = await client.register('a/b é%2F', { schemaType: 'AVRO', schema: '{"type": "string"}' });
    expect(await client.version('a/b é%2F')).toMatchObject({ subject: 'a/b é%2F', version: 1, id, schema: '"string"' });
  });

  it('is shown by the dashboard of that broker', async () => {
    const client = new RegistryClient({ url: broker.schemaRegistryUrl as string });
    for (const { schema } of [V1, V2]) await client.register('shown/x', { schemaType: 'AVRO', schema });
    const get = async (target: string) => (await fetch(`${broker.uiUrl}/api/clusters/local/schemas${target}`)).json();
    expect(await get('?q=shown')).toMatchObject({
      rows: [{ subject: 'shown/x', version: 2, compatibility: 'BACKWARD' }],
    });
    const diff = expect.arrayContaining([{ change: 'added', text: '      "name": "b",' }]);
    expect(await get('/shown%2Fx')).toMatchObject({ versions: [1, 2], base: 1, diff });
  });

  it("reports bad input with Confluent's codes", async () => {
    await using registry = await start();
    await registry.call('POST', '/subjects/s/versions', V1);
    const cases: [string, object | undefined, number][] = [
      ['GET /subjects/none/versions', undefined, 40401],
      ['GET /subjects/s/versions/2', undefined, 40402],
      ['GET /schemas/ids/9', undefined, 40403],
      ['DELETE /subjects/s?permanent=true', undefined, 40405],
      ['DELETE /subjects/s/versions/1?permanent=true', undefined, 40407],
      ['GET /config/s', undefined, 40408],
      ['GET /mode/s', undefined, 40409],
      ['POST /subjects/s/versions', WITHOUT_DEFAULT, 40901],
      ['POST /subjects/n/versions', { schema: '{"type":' }, 42201],
      ['POST /subjects/n/versions', {}, 42201],
      ['POST /subjects/n/versions', { ...V1, schemaType: 'XML' }, 42201],
      ['POST /subjects/n/versions', { ...V1, references: [{ name: 'x', subject: 'none', version: 1 }] }, 42201],
      ['GET /subjects/s/versions/0', undefined, 42202],
      ['PUT /config', { compatibility: 'SIDEWAYS' }, 42203],
      ['PUT /mode', { mode: 'OFF' }, 42204],
      ['PUT /mode', { mode: 'IMPORT' }, 42205],
      ['POST /subjects/n/versions', { ...V1, id: 5 }, 42205],
      ['POST /subjects/a%00b/versions', V1, 42208],
      ['POST /subjects/n/versions', { schema: JSON.stringify({ type: 'int', note: 'x'.repeat(1_100_000) }) }, 42209],
      ['POST /subjects/n/versions', { schema: { type: 'int' } }, 400],
      ['GET /nowhere', undefined, 404],
      ['PUT /subjects', {}, 405],
    ];
    for (const [request, body, code] of cases) {
      const [method = '', target = ''] = request.split(' ');
      expect(await registry.call(method, target, body), request).toBe(code);
    }
    const post = (body: string, type: string) =>
      fetch(`${registry.url}/subjects/s`, { method: 'POST', body, headers: { 'content-type': type } });
    expect((await post('{', 'application/json')).status).toBe(400);
    expect(await (await post(' '.repeat(MAX_BODY_BYTES + 1), 'application/json')).json()).toMatchObject({
      error_code: 42209,
    });
    expect((await post('a=b', 'application/x-www-form-urlencoded')).status).toBe(415);
    expect((await post(`\uFEFF${JSON.stringify(V1)}`, 'application/octet-stream; charset=utf-8')).status).toBe(200);
    expect(await registry.call('POST', '/subjects/s/versions', V2)).toMatchObject({ id: 2 });
    expect(registry.log).toEqual([]);
  });
});

describe('the topic', () => {
  it("holds Confluent's records, from which a new instance restores everything", async () => {
    const topic = newTopic();
    await using first = await start({}, topic);
    await first.call('POST', '/subjects/:.c:s/versions', { schema: '"int"' });
    await first.call('PUT', '/config', { compatibility: 'FULL' });
    await first.call('PUT', '/mode/t', { mode: 'READONLY' });
    await first.call('DELETE', '/subjects/:.c:s');
    expect(await recordsOf(topic)).toEqual([
      '{"keytype":"CONTEXT","tenant":"default","context":".c","magic":0} {"tenant":"default","context":".c"}',
      String.raw`{"keytype":"SCHEMA","subject":":.c:s","version":1,"magic":1} {"subject":":.c:s","version":1,"id":1,"schema":"\"int\"","deleted":false}`,
      '{"keytype":"CONFIG","magic":0} {"compatibilityLevel":"FULL"}',
      '{"keytype":"MODE","subject":"t","magic":0} {"subject":"t","mode":"READONLY"}',
      '{"keytype":"DELETE_SUBJECT","subject":":.c:s","magic":0} {"subject":":.c:s","version":1}',
    ]);
    await using client = connect({ bootstrapServers: broker.bootstrapServers });
    await client.producer().send({ topic, key: 'garbage', value: '' });
    await using second = await start({}, topic);
    expect(second.log).toEqual([expect.stringContaining('skipping the invalid record at offset 5')]);
    expect(await second.call('GET', '/config')).toEqual({ compatibilityLevel: 'FULL' });
    expect(await second.call('POST', '/subjects/:.c:s/versions', { schema: '"long"' })).toMatchObject({
      id: 2,
      version: 2,
    });
  });

  it('is read correctly with compression and with text that is not ASCII', async () => {
    const topic = newTopic();
    await using first = await start({}, topic);
    const schema = JSON.stringify({ type: 'fixed', name: 'F', doc: 'Größe 大小', size: 1 });
    await first.call('POST', '/subjects/größe/versions', { schema });
    await using client = connect({ bootstrapServers: broker.bootstrapServers });
    const key = '{"keytype":"SCHEMA","subject":"zipped","version":1,"magic":1}';
    const value = JSON.stringify({ subject: 'zipped', version: 1, id: 2, ...V1, deleted: false });
    await client.producer({ compression: 'gzip' }).send({ topic, key, value });
    await using second = await start({}, topic);
    expect(await second.call('GET', '/schemas')).toMatchObject([
      { subject: 'größe', schema },
      { subject: 'zipped', ...V1 },
    ]);
  });

  it("keeps the configs of an earlier release inheriting, unlike new ones and Confluent's", async () => {
    const topic = newTopic();
    await (await start({}, topic)).close();
    const configOf = (subject: string | undefined, fields: object) => ({
      key: Buffer.from(JSON.stringify({ keytype: 'CONFIG', subject, magic: 0 })),
      value: Buffer.from(JSON.stringify({ subject, ...fields })),
      timestamp: Date.now(),
    });
    const global = { compatibilityLevel: 'FULL', normalize: true };
    const own = { compatibilityPolicy: 'LENIENT' };
    const records = buildBatch([configOf(undefined, global), configOf('earlier', own)], {
      producerId: PRODUCER_ID,
      producerEpoch: 0,
      baseSequence: 0,
    });
    const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
    const { cluster } = await startLog(topic);
    const request = { acks: -1, timeoutMs: 30_000, topicData };
    await cluster.call(api(produceRequest, produceResponse), request, { maxVersion: 12 });
    await using client = connect({ bootstrapServers: broker.bootstrapServers });
    await client.producer().send({ topic, ...configOf('confluent', own) });

    await using registry = await start({}, topic);
    expect(registry.log.join('\n')).toContain('the config of confluent has no compatibility level');
    for (const subject of ['earlier', 'new']) await registry.call('PUT', `/config/${subject}`, own);
    expect(registry.log.at(-1)).toContain('the config of new has no compatibility level');
    const whole = { ...own, compatibilityLevel: 'BACKWARD' };
    expect(
      await Promise.all(['earlier', 'new', 'confluent'].map((subject) => registry.call('GET', `/config/${subject}`))),
    ).toEqual([{ ...global, ...own }, whole, whole]);
  });

  it('must be compacted and have one partition', async () => {
    await using client = connect({ bootstrapServers: broker.bootstrapServers });
    await client.createTopics([{ name: 'deleting' }, { name: 'wide', partitions: 2 }]);
    await expect(start({}, 'deleting')).rejects.toThrow('cleanup.policy=delete, which would delete schemas');
    await expect(start({}, 'wide')).rejects.toThrow('needs exactly one');
  });

  it.each([1, 2, 7])('never receives a change that was planned before %i other changes', async (others) => {
    const topic = newTopic();
    await using other = await start({}, topic);
    const { log } = await startLog(topic);
    let plans = 0;
    await log.change(async () => {
      for (let i = 0; plans === 0 && i < others; i++) await other.call('PUT', `/mode/s${i}`, { mode: 'READONLY' });
      return { records: [{ key: '{"keytype":"NOOP","magic":0}', value: `plan ${++plans}` }], result: undefined };
    });
    expect((await recordsOf(topic)).slice(others)).toEqual(['{"keytype":"NOOP","magic":0} plan 2']);
  });

  it('never receives a stale change after the broker has forgotten the producer', async () => {
    const topic = newTopic();
    await (await start({}, topic)).close();
    const { cluster, log } = await startLog(topic);
    const key = '{"keytype":"NOOP","magic":0}';
    // An instance starts at sequence number 0 if compaction has removed the earlier batches.
    const writeFirstBatch = (value: string, timestamp: number) => {
      const record = { key: Buffer.from(key), value: Buffer.from(value), timestamp };
      const records = buildBatch([record], { producerId: PRODUCER_ID, producerEpoch: 0, baseSequence: 0 });
      const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
      const request = { acks: -1, timeoutMs: 30_000, topicData };
      return cluster.call(api(produceRequest, produceResponse), request, { maxVersion: 12 });
    };
    await writeFirstBatch('last week', Date.now() - 7 * 86_400_000);
    const producers = async () => [...(await describeProducers(cluster, [{ topic, partition: 0 }])).values()].flat();
    await expect.poll(producers, { timeout: 60_000 }).toEqual([]);
    let plans = 0;
    await log.change(async () => {
      if (plans === 0) await writeFirstBatch('other instance', Date.now());
      return { records: [{ key, value: `plan ${++plans}` }], result: undefined };
    });
    const values = (await recordsOf(topic)).map((record) => record.slice(key.length + 1));
    expect(values).toEqual(['last week', 'other instance', 'null', 'plan 2']);
  });

  it('plans a change only once if nothing but its NOOP is written', async () => {
    const topic = newTopic();
    await (await start({}, topic)).close();
    const key = '{"keytype":"NOOP","magic":0}';
    await using client = connect({ bootstrapServers: broker.bootstrapServers });
    await client.producer().send({ topic, key, value: 'other producer' });
    const { log } = await startLog(topic);
    let plans = 0;
    await log.change(() => ({ records: [{ key, value: `plan ${++plans}` }], result: undefined }));
    expect(await recordsOf(topic)).toEqual(['other producer', 'null', 'plan 1'].map((value) => `${key} ${value}`));
  });

  it('gives distinct ids to two instances, and keeps what a killed instance acknowledged', async () => {
    const topic = newTopic();
    await using survivor = await start({}, topic);
    // The second instance starts as the image does.
    const env = {
      KTS_SOURCE,
      KTS_CONTAINER: '1',
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: `PLAINTEXT://${broker.bootstrapServers}`,
      SCHEMA_REGISTRY_KAFKASTORE_TOPIC: topic,
      SCHEMA_REGISTRY_LISTENERS: 'http://127.0.0.1:0',
    };
    const child = spawn(process.execPath, [path.join(ROOT, 'bin/kts.js'), 'server-start'], {
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    const url = /http\S+/.exec(String(await once(child.stdout, 'data')))?.[0] as string;
    const acknowledged = new Map<string, number>();
    const registerAll = async (target: string, prefix: string): Promise<void> => {
      for (let i = 0; i < 15; i++) {
        const schema = avroRecord(`${prefix}${i}`);
        const id = await new RegistryClient({ url: target }).register(`${prefix}${i}`, { schemaType: 'AVRO', schema });
        acknowledged.set(schema, id);
        if (prefix === 'a' && i === 10) child.kill('SIGKILL');
      }
    };
    const killed = Promise.allSettled([registerAll(url, 'a'), registerAll(url, 'b')]);
    await Promise.all([registerAll(survivor.url, 'c'), registerAll(survivor.url, 'd'), killed]);
    expect(acknowledged.size).toBeGreaterThanOrEqual(41);
    await using restarted = await start({}, topic);
    for (const [schema, id] of acknowledged)
      expect(await restarted.call('GET', `/schemas/ids/${id}`)).toMatchObject({ schema });
    const ids = (await recordsOf(topic)).map((record) => Number(/"id":(\d+)/.exec(record)?.[1]));
    expect(ids).toEqual(ids.map((_, at) => at + 1));
  });
});

describe('HTTP', () => {
  async function responseTo(request: http.ClientRequest): Promise<http.IncomingMessage> {
    const [response] = await once(request, 'response');
    onTestFinished(() => void request.destroy());
    return response.resume();
  }

  it('limits the body by its declared length, and by its actual length if it is chunked', async () => {
    await using registry = await start();
    const post = (headers: http.OutgoingHttpHeaders) =>
      http.request(`${registry.url}/subjects/s/versions`, { method: 'POST', headers }).on('error', () => {});
    const unsent = post({ 'content-length': MAX_BODY_BYTES + 1 });
    unsent.flushHeaders();
    expect((await responseTo(unsent)).statusCode).toBe(422);
    const chunked = (body: string) => responseTo(post({ 'transfer-encoding': 'chunked' }).end(body));
    expect((await chunked(JSON.stringify(V1))).statusCode).toBe(200);
    expect((await chunked(JSON.stringify(V1).padEnd(MAX_BODY_BYTES + 1))).statusCode).toBe(422);
  });

  it('serves HEAD wherever it serves GET', async () => {
    await using registry = await start();
    const send = (method: string) => responseTo(http.request(`${registry.url}/config/`, { method }).end());
    expect((await send('HEAD')).statusCode).toBe(200);
    expect(await send('PATCH')).toMatchObject({ statusCode: 405, headers: { allow: 'GET, HEAD, PUT, DELETE' } });
  });
});

describe('access', () => {
  it('requires a password and a client certificate over TLS', async () => {
    const file = (name: string) => path.join(ROOT, 'test/support/certificates', name);
    const pem = (name: string) => fs.readFileSync(file(name), 'utf8');
    const users = path.join(broker.dataDirectory, 'users');
    fs.writeFileSync(users, 'ann: p@ss:word\n');
    await using registry = await start({
      listeners: 'https://localhost:0',
      'kts.users.file': users,
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': pem('node.key'),
      'ssl.keystore.certificate.chain': pem('node.pem'),
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': file('authority.pem'),
      'ssl.client.authentication': 'REQUIRED',
    });
    const tlsOf = (name?: string) => ({
      ca: pem('authority.pem'),
      ...(name && { cert: pem(`${name}.pem`), key: pem(`${name}.key`) }),
    });
    const subjects = (userInfo: string | undefined, certificate?: string) =>
      new RegistryClient({ url: registry.url, userInfo, tls: tlsOf(certificate) }).subjects();
    expect(await subjects('ann:p@ss:word', 'client')).toEqual([]);
    await expect(subjects('ann:wrong', 'client')).rejects.toMatchObject({ status: 401 });
    await expect(subjects(undefined, 'client')).rejects.toMatchObject({ status: 401 });
    await expect(subjects('ann:p@ss:word')).rejects.toThrow('cannot reach');
    await expect(subjects('ann:p@ss:word', 'untrusted')).rejects.toThrow('cannot reach');
  });

  it('stops checking passwords from an address that has tried too many', async () => {
    const users = path.join(broker.dataDirectory, 'throttled-users');
    fs.writeFileSync(users, 'ann: right\n');
    await using registry = await start({ 'kts.users.file': users, 'authentication.skip.paths': '/' });
    const subjects = (password: string) =>
      new RegistryClient({ url: registry.url, userInfo: `ann:${password}` }).subjects();
    for (let i = 0; i < MAX_WRONG_PASSWORDS; i++) {
      expect(await subjects('right')).toEqual([]);
      await expect(subjects(`guess ${i}`)).rejects.toMatchObject({ status: 401 });
    }
    await expect(subjects('right')).rejects.toMatchObject({ status: 429 });
    expect(await registry.call('GET', '/')).toEqual({});
    expect(registry.log).toEqual([expect.stringContaining('127.0.0.1 has tried 20 wrong passwords')]);
  });

  it('does not start without permission to read its topic', async () => {
    const grant = 'acls --add --allow-principal User:ANONYMOUS --operation Create --operation Write --topic unreadable';
    await runTool([...grant.split(' '), '--bootstrap-server', broker.bootstrapServers]);
    const failure = () => start({}, 'unreadable').then((registry) => registry.close(), String);
    await expect.poll(failure, { timeout: 20_000 }).toContain('needs Read and DescribeConfigs permission');
  });

  it('rejects web pages unless their origin is allowed', async () => {
    await using registry = await start({ 'access.control.allow.origin': 'http://ui.example' });
    const send = async (method: string, headers: Record<string, string>) => {
      const [response] = await once(http.request(`${registry.url}/config`, { method, headers }).end(), 'response');
      return [response.resume().statusCode, response.headers['access-control-allow-origin']];
    };
    expect(await send('DELETE', { origin: 'http://other.example' })).toEqual([403, undefined]);
    expect(await send('GET', { host: 'other.example' })).toEqual([403, undefined]);
    expect(await send('DELETE', { origin: 'http://ui.example' })).toEqual([200, 'http://ui.example']);
    expect(await send('OPTIONS', { origin: 'http://ui.example' })).toEqual([204, 'http://ui.example']);
    expect(await send('OPTIONS', { origin: 'http://other.example' })).toEqual([204, undefined]);
  });
});
