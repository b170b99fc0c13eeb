/** Every setting that takes a Java regex for a whole name reads it the same way. */
import { afterAll, expect, it } from 'vitest';
import { resolveProviders } from '../../src/config/sources/config-providers.ts';
import { nameFilter } from '../../src/connect/connectors/postgres/config/name-patterns.ts';
import { topicMatcher } from '../../src/connect/transforms/topic-regex.ts';
import { startBroker } from '../../src/entry/broker.ts';
import { backUp, createAdmin } from '../../src/entry/client.ts';
import { matcher } from '../../src/mirror/settings.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import { temporaryFolder } from '../support/connect-worker.ts';
import { runTool } from '../support/run-tool.ts';

const NAMES = ['a', 'a-b', 'a.b', 'ab', 'b'];
const broker = await startBroker();
const admin = createAdmin({ 'bootstrap.servers': broker.bootstrapServers });
afterAll(async () => {
  await admin.close();
  await broker.stop();
});
const topics = (...args: string[]) => runTool(['topics', ...args, '--bootstrap-server', broker.bootstrapServers]);
const backUpTopics = (regex: string) => backUp(admin, { directory: temporaryFolder(), topics: [regex] });
await topics('--create', ...NAMES);

function readVariable(regex: string, name: string): string | undefined {
  const given = new Map([
    ['config.providers', 'env'],
    ['config.providers.env.class', 'org.apache.kafka.common.config.provider.EnvVarConfigProvider'],
    ['config.providers.env.param.allowlist.pattern', regex],
    ['key', `\${env:${name}}`],
  ]);
  return resolveProviders(given, { env: { [name]: 'value' }, files: nodeRuntime.files }).get('key');
}

const COMPILERS = [topicMatcher, nameFilter, (regex: string) => matcher([regex])];

it.each([
  ['a|b', ['a', 'b']],
  ['\\Qa.b\\E', ['a.b']],
  ['(?i)AB', ['ab']],
  ['\\p{Alpha}+', ['a', 'ab', 'b']],
  ['[a-z&&[^a]]', ['b']],
])('matches the same names with %s', async (regex, matched) => {
  expect((await topics('--list', '--topic', regex)).stdout.trim().split('\n')).toEqual(matched);
  expect((await backUpTopics(regex)).topics).toEqual(matched);
  for (const compile of COMPILERS) expect(NAMES.filter(compile(regex))).toEqual(matched);
  for (const name of NAMES) {
    if (matched.includes(name)) expect(readVariable(regex, name)).toBe('value');
    else expect(() => readVariable(regex, name)).toThrow(`env:${name}`);
  }
});

it.each(['a)|(b', '[a', '\\R'])('rejects %s', async (regex) => {
  expect((await topics('--list', '--topic', regex)).exitCode).toBe(2);
  await expect(backUpTopics(regex)).rejects.toThrow('invalid pattern');
  for (const compile of COMPILERS) expect(() => compile(regex)).toThrow(/invalid/i);
  expect(() => readVariable(regex, 'a')).toThrow('not a valid regex');
});
