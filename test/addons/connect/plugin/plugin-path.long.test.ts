import { execFile } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { PLUGIN_API } from '../../../../src/addons/connect/plugin/api.ts';
import * as entry from '../../../../src/entry/connect.ts';
import { temporaryFolder } from '../tasks/support/host.ts';

const ROOT = path.join(import.meta.dirname, '../../../..');
const source = (file: string) => JSON.stringify(new URL(`../../../../src/${file}`, import.meta.url).href);

/** Runs in its own process, because vitest replaces the module loader. */
const PROGRAM = `
  const { loadPlugins } = await import(${source('addons/connect/plugin/plugin-path.ts')});
  const { Struct } = await import(${source('addons/connect/data/value.ts')});
  const { nodeRuntime: runtime } = await import(${source('runtime/node/node-runtime.ts')});
  const logger = { info() {}, error: (line) => console.log(line) };
  const plugins = await loadPlugins(process.argv[1], { runtime, logger });
  const counter = await plugins.load('Counter', 'connector');
  const task = await counter.start({ topic: 't', 'interval.ms': '0' }, { offset: async () => ({ count: 40n }) });
  const keepEven = (await plugins.load('KeepEven', 'transformation')).create({ field: 'count' });
  const records = [...(await task.poll()).records, ...(await task.poll()).records].filter(keepEven);
  console.log(records.map(({ value }) => value instanceof Struct && value.values).join());
  await plugins.load('Broken', 'connector').catch((error) => console.log(error.message));
`;

it('loads the example beside jars and broken modules, from a folder without kts', async () => {
  const folder = temporaryFolder();
  const plugins = path.join(folder, 'node_modules');
  fs.cpSync(path.join(ROOT, 'examples', 'connect-plugin'), path.join(plugins, 'example'), { recursive: true });
  fs.mkdirSync(path.join(plugins, 'debezium'));
  for (const [name, text] of Object.entries({
    'debezium/core.jar': 'PK',
    'debezium/index.js': 'throw new Error("not a plugin")',
    'connect-file.jar': 'PK',
    'helper.mjs': 'export const one = 1;',
    'a-syntax.ts': 'export default {',
    'a-typo.mjs': 'const a = 1;\nexport default { a b };',
    'b-shape.mjs': 'export default { className: "Broken", type: "sink", config: [] };',
    'z-twice.mjs': 'export default { className: "example.KeepEven", type: "predicate", config: [], create() {} };',
  }))
    fs.writeFileSync(path.join(plugins, name), text);
  const pluginPath = [plugins, path.join(plugins, 'connect-file.jar'), path.join(folder, 'missing'), ''].join(', ');
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [
    '--input-type=module',
    '-e',
    PROGRAM,
    pluginPath,
  ]);
  expect(stderr).toBe('');
  expect(stdout.trim().split('\n')).toEqual([
    expect.stringMatching(/^cannot load .*a-syntax.ts from plugin.path: syntax error at .*a-syntax.ts:1: /),
    expect.stringMatching(/syntax error at .*a-typo.mjs:2: Unexpected identifier 'b'$/),
    expect.stringMatching(/b-shape.mjs from plugin.path: Broken has no function start$/),
    expect.stringMatching(/z-twice.mjs from plugin.path: another plugin has the className example.KeepEven$/),
    '42',
    expect.stringMatching(/^kts has no connector 'Broken'.*the log says why .*b-shape.mjs.* did not load/),
  ]);
});

it('provides exactly the values that kts/connect declares', () => expect(PLUGIN_API).toEqual({ ...entry }));
