/** Hooks of installed plugins around built-in commands, run through the executable. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, connect, startBroker } from '../../../src/entry/index.ts';
import { installPlugin, runExecutable, write } from './installed-plugins.ts';

const home = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-hooks-'));
const STRICT = { KTS_STRICT: '1' };
const REJECTED = 'kts: plugin policy: topics must stay\n     ask the owner\n';
const POLICY = `module.exports = function ({ Command, argv }) {
  if (Command.id === 'topics' && argv.includes('--delete'))
    this.error('topics must stay', { exit: 4, suggestions: ['ask the owner'] });
};`;
const AUDIT = `for (const event of ['init', 'prerun', 'postrun', 'finally']) exports[event] = ({ id, Command, argv, error }) =>
  console.log([event, id ?? Command.id, ...(event === 'prerun' ? argv : []), error?.exitCode].join(' ').trim());`;
const AUDIT_HOOKS = Object.fromEntries(
  ['init', 'prerun', 'postrun', 'finally'].map((event) => [event, { target: './hook.js', identifier: event }]),
);
let broker: Broker;

/** Installs one plugin in a new directory, and returns a function that runs kts with it. */
function withPlugin(files: Readonly<Record<string, string>>, hooks: object = { prerun: './hook.js' }) {
  const KTS_PLUGIN_DIR = fs.mkdtempSync(path.join(home, 'plugins-'));
  write(path.join(KTS_PLUGIN_DIR, 'package.json'), { dependencies: { policy: '1' } });
  installPlugin(KTS_PLUGIN_DIR, 'policy', { commands: './commands', hooks }, files);
  return (line: string, env: NodeJS.ProcessEnv = {}) =>
    runExecutable(home, line.replace('ADDRESS', broker.bootstrapServers), {
      KTS_PLUGIN_DIR,
      KTS_BOOTSTRAP_SERVER: broker.bootstrapServers,
      ...env,
    });
}

beforeAll(async () => {
  broker = await startBroker();
  await using client = connect({ bootstrapServers: broker.bootstrapServers });
  await client.createTopics([{ name: 'orders', partitions: 1 }]);
});

afterAll(async () => {
  await broker?.stop();
  fs.rmSync(home, { recursive: true, force: true });
});

describe('a prerun hook', () => {
  it('forbids a command under every name and spelling, even if a command of its plugin is broken', async () => {
    const kts = withPlugin({ 'hook.js': POLICY, 'commands/broken.js': 'const a = ;' });
    const java = 'org.apache.kafka.tools.TopicCommand -delete --topic orders --bootstrap-server ADDRESS';
    expect(await kts('topics --delete orders')).toEqual({ exitCode: 4, stdout: '', stderr: REJECTED });
    expect(await kts('topics –delete orders')).toMatchObject({ exitCode: 4 });
    expect(await kts(java, STRICT)).toEqual({ exitCode: 1, stdout: '', stderr: REJECTED });
    expect(await kts('topics --list')).toEqual({ exitCode: 0, stdout: 'orders\n', stderr: '' });
  });

  it.each([
    ['throws', { 'hook.js': "module.exports = () => { throw new Error('no log'); };" }, 1, /policy failed: no log/],
    ['is missing', {}, 1, /^kts: the prerun hook of plugin policy failed: .*\n +the command did not run/],
    ['exits', { 'hook.js': 'module.exports = function () { this.exit(6); };' }, 6, /^$/],
  ])('that %s stops the command', async (_, files, exitCode, stderr) => {
    const run = await withPlugin(files)('topics --list');
    expect(run).toEqual({ exitCode, stdout: '', stderr: expect.stringMatching(stderr) });
  });
});

describe('an audit', () => {
  const kts = withPlugin({ 'hook.js': AUDIT }, AUDIT_HOOKS);

  it('sees full option names, no secret, and the failure', async () => {
    const { stdout } = await kts('topics absent -describe --command-property=ssl.key.password=s3cret');
    expect(stdout).toBe(
      'init topics\nprerun topics --describe --command-property ssl.key.password=[hidden] absent\nfinally topics 3\n',
    );
  });

  it('sees the command of an alias', async () => {
    expect((await kts('doctor --duration 0')).stdout).toContain('prerun cluster:doctor --duration 0\n');
  });

  it('sees a subcommand that follows an option', async () => {
    const { stdout } = await kts('features --bootstrap-s ADDRESS describe', STRICT);
    expect(stdout).toContain(`prerun features:describe --bootstrap-server ${broker.bootstrapServers}\nFeature`);
    expect(stdout).toMatch(/\npostrun features:describe\nfinally features:describe\n$/);
  });

  it.each(['topics --help', 'completion --candidates -- topi'])('does not see %s', async (line) => {
    expect(await kts(line)).toMatchObject({ exitCode: 0, stdout: expect.not.stringContaining('init ') });
  });
});

it('only warns about a failed postrun hook', async () => {
  const kts = withPlugin(
    { 'hook.js': "module.exports = () => { throw new Error('full'); };" },
    { postrun: './hook.js' },
  );
  const stderr = 'kts: the postrun hook of plugin policy failed: full\n';
  expect(await kts('topics --list')).toEqual({ exitCode: 0, stdout: 'orders\n', stderr });
});

it('warns that an unreadable plugin is not loaded', async () => {
  const { exitCode, stderr } = await withPlugin({ 'package.json': '{' })('topics --list');
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: expect.stringContaining('policy cannot be loaded') });
});

it("lets a plugin take an alias's name and run a built-in command, with each hook called once", async () => {
  const doctor = `module.exports = class extends require('@oclif/core').Command {
    run() { return this.config.runCommand('topics', ['--list']); } };`;
  const { stdout } = await withPlugin({ 'hook.js': AUDIT, 'commands/doctor.js': doctor }, AUDIT_HOOKS)('doctor');
  expect(stdout).toBe(
    'init doctor\nprerun doctor\nprerun topics --list\norders\npostrun topics\npostrun doctor\nfinally doctor\n',
  );
});
