import { expect, it } from 'vitest';
import { registryOptions } from '../../../src/cli/connection/registry.ts';
import { BROKERS, COMMAND_CONFIG, SCHEMA_REGISTRY, tool } from '../../../src/cli/options/table.ts';
import { parseJoptsimple } from '../../../src/cli/parser/joptsimple.ts';
import { redactArguments } from '../../../src/cli/redact-secrets.ts';
import { commandContext } from '../../support/run-tool.ts';

const { options: ROWS } = tool({
  group: 'Records',
  name: 'x',
  parser: 'joptsimple',
  summary: '',
  examples: [],
  options: [BROKERS, COMMAND_CONFIG, SCHEMA_REGISTRY],
});
const prod = {
  bootstrapServer: 'prod:9092',
  schemaRegistry: 'http://prod',
  clientConfig: { 'basic.auth.user.info': 'p:p' },
};
const files = {
  '/config/kts/config.json': JSON.stringify({ active: 'prod', profiles: { prod } }),
  '/client': 'schema.registry.url=http://file\nschema.registry.basic.auth.user.info=f:f\n',
};

it.each([
  ['', '', 'http://prod p:p'],
  ['--schema-registry http://prod/', '', 'http://prod/ p:p'],
  ['--schema-registry http://other', '', 'http://other undefined'],
  ['', 'http://env', 'http://env undefined'],
  ['--profile prod', 'http://env', 'http://prod p:p'],
  ['--command-config /client', 'http://env', 'http://file f:f'],
  ['--bootstrap-server other:9092', '', undefined],
])('selects the registry and its credentials for "%s" with KTS_SCHEMA_REGISTRY="%s"', async (line, url, expected) => {
  const context = commandContext({ files, env: { XDG_CONFIG_HOME: '/config', KTS_SCHEMA_REGISTRY: url } });
  const found = await registryOptions({
    ...context,
    options: parseJoptsimple(ROWS, line.split(' ').filter(Boolean), false),
  });
  expect(found && `${found.url} ${found.userInfo}`).toBe(expected);
});

it('hides the password of a URL in the process list', () => {
  const shown = redactArguments([
    '--schema-registry',
    'https://ann:s3cret@host',
    '--schema-registry=http://ann:s3cret@host',
  ]);
  expect(shown.join(' ')).not.toContain('s3cret');
});
