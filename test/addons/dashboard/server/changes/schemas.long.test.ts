/** Changes a schema registry through the dashboard's API, and through the commands that its previews show. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { EquivalentCommand } from '../../../../../src/addons/dashboard/server/changes/change.ts';
import { encodeSegment } from '../../../../../src/addons/dashboard/server/path-segment.ts';
import { type Broker, startBroker } from '../../../../../src/entry/broker.ts';
import { connect } from '../../../../../src/entry/client.ts';
import { runTool } from '../../../../support/run-tool.ts';
import { avroRecord, startTestRegistry, type TestRegistry } from '../../../../support/schema-registry.ts';

let broker: Broker;
let registry: TestRegistry;
let url: string;
let stop: () => Promise<unknown>;

async function call(path: string, body?: object) {
  const init = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(new URL(`api/clusters/${path}`, url), init);
  const json = (await response.json()) as { commands: EquivalentCommand[]; confirmation?: string; error?: string };
  return { status: response.status, ...json };
}

const preview = (name: string, body: object) => call(`a/changes/${name}?dryRun=true`, body);
const avro = (subject: string, ...fields: string[]) => ({
  subject,
  schemaType: 'AVRO',
  schema: avroRecord('Order', ...fields),
});

const APPLY = {
  async api(name: string, body: object) {
    const { confirmation = '' } = await preview(name, body);
    expect(await call(`a/changes/${name}?confirm=${confirmation}`, body)).toMatchObject({ isApplied: true });
  },
  async command(name: string, body: object) {
    for (const { args, stdin = '' } of (await preview(name, body)).commands) {
      expect(await runTool(args, { stdin })).toMatchObject({ stderr: '', exitCode: 0 });
    }
  },
};

beforeAll(async () => {
  broker = await startBroker({ properties: { 'offsets.topic.num.partitions': 1 } });
  registry = await startTestRegistry(broker.bootstrapServers, 'schemas');
  const clusters = ['a', 'b'].flatMap((name) => ['--cluster', `${name}=${broker.bootstrapServers}`]);
  const options = ['--schema-registry', `a=${registry.url}`, '--data-file', `${broker.dataDirectory}/ui.db`];
  const started = Promise.withResolvers<string>();
  const running = runTool(['ui', '--port', '0', ...clusters, ...options], {
    onOutput: (text) => started.resolve(/http\S+/.exec(text)?.[0] ?? ''),
    onStart: (askToStop) => {
      stop = () => Promise.all([askToStop('SIGINT'), running]);
    },
  });
  url = await Promise.race([started.promise, running.then(({ stderr }) => Promise.reject(new Error(stderr)))]);
});

afterAll(async () => {
  await stop?.();
  await registry?.close();
  await broker?.stop();
});

it('gives a registry only to the cluster that --schema-registry names', async () => {
  expect(await call('a/schemas')).toMatchObject({ registryUrl: registry.url });
  expect(await call('b/schemas')).toMatchObject({ registryUrl: null });
  expect(await runTool(['ui', '--cluster', 'a=localhost:1', '--schema-registry', `c=${registry.url}`])).toMatchObject({
    stderr: expect.stringContaining("names cluster 'c'"),
    exitCode: 2,
  });
});

it.each(['api', 'command'] as const)('registers, reconfigures and deletes a subject by %s', async (way) => {
  const [apply, subject] = [APPLY[way], `-shop/${way}.proto`];
  const shown = () => call(`a/schemas/${encodeSegment(subject)}`);
  await apply('register-schema', avro(subject, 'id:long'));
  expect(await preview('register-schema', avro(subject, 'id:long'))).toMatchObject({ details: { existingVersion: 1 } });
  const breaking = avro(subject, 'id:long', 'note:string');
  expect(await preview('register-schema', breaking)).toMatchObject({
    details: { isCompatible: false, problems: expect.arrayContaining([expect.stringContaining('note')]) },
  });
  expect((await call('a/changes/register-schema', breaking)).status).toBe(409);
  await apply('set-compatibility', { subject, level: 'NONE' });
  await apply('register-schema', breaking);
  expect(await shown()).toMatchObject({ versions: [1, 2], compatibility: 'NONE' });
  expect(await preview('delete-schema', { subject, version: 2 })).toMatchObject({
    details: { versions: [2], latestVersion: 1, removesLatest: true },
  });
  expect((await call('a/changes/delete-schema', { subject })).error).toContain('needs a confirmation');
  await apply('delete-schema', { subject, version: 2 });
  expect(await shown()).toMatchObject({ versions: [1], deletedVersions: [2] });
  await apply('delete-schema', { subject });
  expect(await call('a/schemas?deleted=true')).toMatchObject({ rows: [{ subject }] });
  await apply('delete-schema', { subject, permanent: true });
  expect(await registry.call('GET', '/subjects?deleted=true')).toEqual([]);
  const level = way === 'api' ? 'FULL' : 'FORWARD';
  await apply('set-compatibility', { level });
  expect(await call('a/schemas')).toMatchObject({ compatibility: level });
  await apply('set-compatibility', { level: 'BACKWARD' });
});

it('rejects an invalid schema, an alias, and the deletion of a referenced schema', async () => {
  expect((await preview('register-schema', { ...avro('x'), schema: '{' })).status).toBe(400);
  await APPLY.api('register-schema', avro('base', 'id:long'));
  const references = [{ name: 'Order', subject: 'base', version: 1 }];
  await APPLY.command('register-schema', { ...avro('user'), schema: avroRecord('User', 'last:Order'), references });
  expect((await call('a/changes/delete-schema?confirm=base', { subject: 'base' })).status).toBe(409);
  await registry.call('PUT', '/config/shop-value', { alias: 'user' });
  expect((await preview('delete-schema', { subject: 'shop-value' })).error).toContain('is an alias');
});

it('finds a group by its percent-encoded name and by its escaped name', async () => {
  await using client = connect({ bootstrapServers: broker.bootstrapServers });
  await client.createTopics([{ name: 'orders', partitions: 1 }]);
  await client.admin.alterGroupOffsets('team/a', [{ topic: 'orders', partition: 0, offset: 0 }]);
  for (const segment of ['team%2Fa', '~~team~2Fa']) {
    await expect.poll(async () => (await call(`a/groups/${segment}`)).status, { timeout: 60_000 }).toBe(200);
  }
});
