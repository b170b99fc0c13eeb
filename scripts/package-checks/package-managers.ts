/**
 * Runs the guide's commands with each package manager, in a project that already has kafkajs. It replaces kafkajs first
 * with the alias, and then with the client package.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { ROOT, writeFile } from '../build/files.ts';
import { NEST } from './frameworks.ts';
import { check, env, expectMatch, fixture, INSTALL_FLAGS, run, tarballOf, version, work } from './harness.ts';

interface Manager {
  readonly command: 'npm' | 'pnpm' | 'yarn';
  /** The package that provides the command. */
  readonly from?: string;
  readonly hasPlugAndPlay?: boolean;
}

const MANAGERS: readonly Manager[] = [
  { command: 'npm' },
  { command: 'pnpm', from: 'pnpm@12.31.0' },
  { command: 'yarn', from: 'yarn@1.22.22' },
  { command: 'yarn', from: '@yarnpkg/cli-dist@4.19.0', hasPlugAndPlay: true },
];
const DEPENDENCIES = {
  ...NEST,
  '@moleculer/channels': '0.1.8',
  kafkajs: '2.2.4',
  moleculer: '0.14.35',
  'plain-dependent': 'file:./plain-dependent-1.0.0.tgz',
};

function guideBlock(pattern: RegExp): string {
  const guide = fs.readFileSync(path.join(ROOT, 'docs/guides/develop/kafkajs.md'), 'utf8');
  const block = guide.matchAll(/```\w+\n([^`]+)```/g).find(([, text]) => pattern.test(text!));
  assert.ok(block, `the guide has no code block that matches ${pattern}`);
  return block[1]!;
}

/** Installs the manager, and returns the variables with which it uses npm's registry and contacts nothing else. */
function installManager({ command, from, hasPlugAndPlay }: Manager, home: string): NodeJS.ProcessEnv {
  // pnpm's install script links its native executable.
  const flags = INSTALL_FLAGS.filter((flag) => command !== 'pnpm' || flag !== '--ignore-scripts');
  if (from !== undefined) run('npm', ['install', '--prefix', home, ...flags, from]);
  const registry = run('npm', ['config', 'get', 'registry']).trim();
  const yarn = hasPlugAndPlay
    ? {
        YARN_NPM_REGISTRY_SERVER: registry,
        YARN_GLOBAL_FOLDER: path.join(home, 'global'),
        YARN_ENABLE_TELEMETRY: '0',
        YARN_ENABLE_IMMUTABLE_INSTALLS: '0',
        YARN_ENABLE_SCRIPTS: '0',
      }
    : { YARN_REGISTRY: registry, YARN_DISABLE_SELF_UPDATE_CHECK: 'true', YARN_IGNORE_SCRIPTS: 'true' };
  return {
    ...yarn,
    PATH: `${path.join(home, 'node_modules', '.bin')}${path.delimiter}${env['PATH']}`,
    XDG_CACHE_HOME: path.join(home, 'cache'),
    // In CI, pnpm does not change the lock file.
    CI: 'false',
    npm_config_audit: 'false',
    npm_config_ignore_scripts: 'true',
    pnpm_config_registry: registry,
    pnpm_config_ignore_scripts: 'true',
    pnpm_config_update_notifier: 'false',
  };
}

function createApp(app: string, dependencies: object): void {
  const dependent = { name: 'plain-dependent', version: '1.0.0', dependencies: { kafkajs: '^2.2.0' } };
  writeFile(path.join(app, 'dependent/package.json'), JSON.stringify(dependent));
  writeFile(path.join(app, 'dependent/index.js'), '');
  writeFile(path.join(app, 'package.json'), JSON.stringify({ private: true, dependencies }));
  writeFile(path.join(app, 'main.mjs'), fixture('services/dependents.mjs'));
  run('npm', ['pack', './dependent'], app);
}

function replaceKafkaJs(manager: Manager): void {
  const { command, hasPlugAndPlay } = manager;
  const app = fs.mkdtempSync(path.join(work, `${command}-`));
  const variables = installManager(manager, `${app}-manager`);
  const shell = (script: string) => run('sh', ['-ec', script], app, variables);
  const node = (script: string) => shell(hasPlugAndPlay ? `yarn ${script}` : script);
  const loaded = () => node(guideBlock(/ktsVersion/)).trim();
  const expectReplaced = () => {
    assert.equal(loaded(), version);
    expectMatch(node('node main.mjs'), /^served\n$/);
  };
  const commands = guideBlock(new RegExp(`^${command} install$`, 'm'));

  // Plug'n'Play has no node_modules to pack the alias from.
  createApp(app, hasPlugAndPlay ? DEPENDENCIES : { ...DEPENDENCIES, kts: `file:${tarballOf('kts')}` });
  shell(`${command} install`);
  assert.equal(loaded(), 'undefined');
  if (!hasPlugAndPlay) {
    shell(commands);
    expectReplaced();
    // pnpm-workspace.yaml also holds the exceptions for new releases, without which pnpm rejects its lock file.
    shell('npm pkg delete dependencies.kts; rm -f pnpm-workspace.yaml pnpm-lock.yaml');
  }
  const tarball = path.basename(tarballOf('kts-kafkajs'));
  fs.copyFileSync(tarballOf('kts-kafkajs'), path.join(app, tarball));
  shell(commands.replace(/^npm pack .*/, '').replaceAll('kafkajs-2.2.4.tgz', tarball));
  expectReplaced();
}

export function checkPackageManagers(): void {
  for (const manager of MANAGERS) {
    check(`${manager.from ?? manager.command} replaces kafkajs for NestJS and Moleculer`, () =>
      replaceKafkaJs(manager),
    );
  }
}
