/** Which cluster a command connects to, and when it uses the client properties of a profile. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { bootstrapOf, clientProperties } from '../../../src/cli/connection/target.ts';
import { parseArgparse4j } from '../../../src/cli/parser/argparse4j.ts';
import { parseJoptsimple } from '../../../src/cli/parser/joptsimple.ts';
import { ALL_TABLES } from '../../../src/commands/all-options.ts';
import { consoleConsumerTable } from '../../../src/commands/console-consumer/options.ts';
import { featuresTable } from '../../../src/commands/features/options.ts';
import { schemaRegistryTable } from '../../../src/commands/schema-registry/options.ts';
import { propertiesOf } from '../../../src/commands/schema-registry/properties.ts';
import { topicsTable } from '../../../src/commands/topics/options.ts';
import { commandContext, runTool } from '../../support/run-tool.ts';

const home = mkdtempSync(join(tmpdir(), 'kts-target-'));
afterAll(() => rmSync(home, { recursive: true, force: true }));

function write(name: string, text: string): string {
  writeFileSync(join(home, name), text);
  return join(home, name);
}

const withServers = write('servers.properties', 'bootstrap.servers=file:1\nclient.id=file\n');
const withoutServers = write('plain.properties', 'client.id=plain\n');
const withProvider = write(
  'provider.properties',
  `config.providers=env\nconfig.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\nbootstrap.servers=\${env:SERVERS}\n`,
);
mkdirSync(join(home, 'kts'));
write(
  'kts/config.json',
  JSON.stringify({
    active: 'prod',
    profiles: {
      prod: { bootstrapServer: 'prod:1, prod:2', clientConfig: { 'client.id': 'prod' } },
      test: { bootstrapServer: 'test:1', clientConfig: { 'client.id': 'test' } },
      'file-only': { clientConfig: withServers },
      local: { clientConfig: { 'client.id': 'local' } },
    },
  }),
);

async function resolve(line: string, env: Record<string, string> = {}, table = consoleConsumerTable) {
  const options = parseJoptsimple(table.options, line.split(' '));
  const context = commandContext({ env: { XDG_CONFIG_HOME: home, ...env }, options });
  const servers = await bootstrapOf(context, options, '');
  const properties = await clientProperties(context, options.value('command-config'));
  return { servers, clientId: properties.get('client.id'), warning: context.output.errors };
}

describe('the bootstrap servers', () => {
  it.each([
    [`--bootstrap-server flag:1 --profile test --command-config ${withServers}`, 'flag:1'],
    [`--command-property bootstrap.servers=pair:1 --command-config ${withServers}`, 'pair:1'],
    ['--consumer-property bootstrap.servers=pair:1', 'pair:1'],
    [`--profile test --command-config ${withServers}`, 'test:1'],
    [`--command-config ${withServers}`, 'file:1'],
    [`--consumer.config ${withServers}`, 'file:1'],
    [`--command-config ${withProvider}`, 'provided:1'],
    [`--command-config ${withoutServers}`, 'env:1'],
  ])('follow the order of precedence, case %#', async (line, servers) => {
    const env = { KTS_BOOTSTRAP_SERVER: 'env:1', KTS_PROFILE: 'local', SERVERS: 'provided:1' };
    expect(await resolve(line, env)).toMatchObject({ servers });
  });

  it('are not read from the --config option of topics', async () => {
    expect(await resolve('--config retention.ms=1', {}, topicsTable)).toMatchObject({ servers: 'prod:1, prod:2' });
  });

  it('come from a file that is read only once, because it may be a pipe', async () => {
    const files = { pipe: 'bootstrap.servers=pipe:1\n' };
    const options = parseJoptsimple(topicsTable.options, ['--command-config', 'pipe']);
    const context = commandContext({ options, files });
    expect(await bootstrapOf(context, options, '')).toBe('pipe:1');
    files.pipe = '';
    expect((await clientProperties(context, 'pipe')).size).toBe(1);
  });
});

describe('the client properties of a profile', () => {
  it.each([
    ['', {}, 'prod:1, prod:2', 'prod'],
    ['--bootstrap-server PROD:2', {}, 'PROD:2', 'prod'],
    ['', { KTS_PROFILE: 'test' }, 'test:1', 'test'],
    ['--profile prod', { KTS_PROFILE: 'test' }, 'prod:1, prod:2', 'prod'],
    ['--profile file-only', {}, 'file:1', 'file'],
    ['--profile local', {}, 'localhost:9092', 'local'],
  ])('are used with its own servers: %s %j', async (line, env, servers, clientId) => {
    expect(await resolve(line, env)).toEqual({ servers, clientId, warning: '' });
  });

  it.each([
    ['--bootstrap-server other:1', {}],
    ['--bootstrap-server prod:1,other:1', {}],
    ['--command-property bootstrap.servers=other:1', {}],
    ['', { KTS_BOOTSTRAP_SERVER: 'other:1' }],
    ['--profile test --bootstrap-server other:1', {}],
    ['--profile local --bootstrap-server other:1', {}],
  ])('are withheld from other servers, with a warning: %s %j', async (line, env) => {
    const { clientId, warning } = await resolve(line, env);
    expect(clientId).toBeUndefined();
    expect(warning).toContain('other:1 is not one of its servers');
  });

  it('are withheld from a controller that the profile does not list', async () => {
    const options = parseArgparse4j(featuresTable, ['describe', '--bootstrap-controller', 'other:1']);
    const context = commandContext({ env: { XDG_CONFIG_HOME: home }, options });
    expect((await clientProperties(context, undefined)).size).toBe(0);
  });
});

it('a registry whose file names its brokers does not get the client properties of the active profile', async () => {
  const file = write('registry.properties', 'kafkastore.bootstrap.servers=other:1\n');
  const options = parseJoptsimple(schemaRegistryTable.options, [file, '--command-property', 'acks=all'], false);
  const context = { ...commandContext({ env: { XDG_CONFIG_HOME: home } }), options };
  expect(Object.fromEntries(await propertiesOf(context, options))).toEqual({
    'kafkastore.bootstrap.servers': 'other:1',
    'kafkastore.acks': 'all',
  });
});

describe('--profile', () => {
  it('exists on every command that connects to a cluster', () => {
    const commands = ALL_TABLES.filter(({ name }) => name !== 'profile').flatMap((table) => [
      table,
      ...table.subcommands,
    ]);
    for (const { name, options } of commands) {
      const names = options.map((row) => row.names[0]);
      const connects = ['--bootstrap-server', '--schema-registry', '--connect-url'].some((one) => names.includes(one));
      const isNode = name === 'server-start';
      expect(names.includes('--profile'), name).toBe(connects && !isNode);
    }
  });

  it('rejects an unknown name, and is unknown in strict mode', async () => {
    const env = { XDG_CONFIG_HOME: home };
    const unknown = await runTool(['topics', '--list', '--profile', 'prud'], { env });
    expect(unknown).toMatchObject({ exitCode: 3, stderr: expect.stringContaining('did you mean prod?') });
    const strict = await runTool(['features', '--profile', 'prod', 'describe'], { env, mode: 'strict' });
    expect(strict.stderr).toContain("unrecognized arguments: '--profile'");
  });
});
