// Installs the main package locally, globally, from git and under a scoped name, and uses its command, plugins and embedded broker.
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { ROOT, readJson, writeFile } from '../build/files.ts';
import { NPM_BEFORE } from '../foreign-programs.ts';
import { renamePackage } from '../release/rename-package.ts';
import { writeGuideExamples } from './guide-examples.ts';
import { check, env, expectMatch, INSTALL_FLAGS, run, tarballOf, work } from './harness.ts';

/** CI runs these checks at a low priority beside other work. */
const TEST_TIMEOUT_MS = 300_000;

const tarball = tarballOf('kts');
const app = path.join(work, 'app');
const home = path.join(work, 'global');

const examples = path.join(ROOT, 'test', 'e2e', 'packaging', 'examples');
const example = (name, as = name) => fs.copyFileSync(path.join(examples, name), path.join(app, as));
/** Links a package from the checkout into the folder, as if it had been installed there. */
function lend(name) {
  const target = path.join(app, 'node_modules', name);
  fs.mkdirSync(path.dirname(target), { recursive: true });
  fs.cpSync(path.join(ROOT, 'node_modules', name), target, { recursive: true });
}

const commandIn = (project) => path.join(project, 'node_modules', '.bin', 'kts');

export function checkInstalls() {
  check('it installs in an empty folder, and its command runs', () => {
    fs.mkdirSync(app);
    fs.writeFileSync(path.join(app, 'package.json'), '{"private":true,"type":"module"}');
    run('npm', ['install', ...INSTALL_FLAGS, tarball], app);
    expectMatch(run(commandIn(app), ['--version'], app), /\d+\.\d+/);
    expectMatch(run(commandIn(app), ['topics', '--help'], app), /--bootstrap-server/);
  });

  // This runs before `lend` adds packages, which could hide a missing dependency.
  check('every part that loads a library works in that project', () => {
    example('libraries.mjs');
    run(process.execPath, ['libraries.mjs'], app);
  });

  check('it installs globally', () => {
    run('npm', ['install', '--global', '--prefix', home, ...INSTALL_FLAGS, tarball]);
    const bin = process.platform === 'win32' ? path.join(home, 'kts.cmd') : path.join(home, 'bin', 'kts');
    expectMatch(run(bin, ['--version']), /\d+\.\d+/);
  });

  check('a program with a broker inside, written to and read by the command', () => {
    example('embedded.mjs');
    expectMatch(run(process.execPath, ['embedded.mjs'], app), /^read: hello$/m);
  });

  check('oclif and @oclif/test list and run the built-in commands', () => {
    lend('@oclif/test');
    example('oclif.mjs');
    expectMatch(run(process.execPath, ['oclif.mjs'], app), /^Created topic orders\.$/m);
  });

  check('the example plugin adds its command to a global installation', () => {
    const source = path.join(app, 'node_modules', 'kts', 'examples', 'plugin');
    // A copy, as from a registry: neither kts nor oclif can be resolved from the plugin's folder.
    const plugins = path.join(env.XDG_DATA_HOME, 'kts', 'plugins');
    run('npm', ['install', '--prefix', plugins, '--install-links', ...INSTALL_FLAGS, source]);
    const modules = path.join(home, process.platform === 'win32' ? '' : 'lib', 'node_modules');
    const kts = path.join(modules, 'kts', 'bin', 'kts.js');
    expectMatch(run(process.execPath, [kts, '--help']), /^ +leaders +count the partitions/m);
    expectMatch(run(process.execPath, [kts, 'leaders', '--help']), /--bootstrap-server/);
    expectMatch(run(process.execPath, [kts, 'completion', '--candidates', '--', 'lead']), /^leaders\t/m);
    example('plugin-run.mjs');
    expectMatch(run(process.execPath, ['plugin-run.mjs', kts], app), /^broker 1: 3$/m);
    const commonJs = "console.log(Object.keys(require('kts/plugin').connectionFlags).join())";
    expectMatch(run(process.execPath, ['--no-experimental-require-module', '-e', commonJs], app), /profile/);
  });

  check('the types hold in modules and in CommonJS, skipLibCheck off', () => {
    for (const name of ['@types/node', 'undici-types']) lend(name);
    const strict = { strict: true, exactOptionalPropertyTypes: true, skipLibCheck: false };
    const options = {
      ...strict,
      target: 'es2024',
      noEmit: true,
      types: ['node'],
      lib: ['es2024', 'esnext.disposable'],
    };
    const compile = (module, extensions) => {
      const files = ['embedded', 'kafkajs', 'schemas', 'plugin', 'connect', 'testing'].flatMap((name) =>
        extensions.map((extension) => {
          example(`${name}.ts.txt`, `${name}.${extension}`);
          return `${name}.${extension}`;
        }),
      );
      fs.writeFileSync(
        path.join(app, 'tsconfig.json'),
        JSON.stringify({ compilerOptions: { ...options, module }, files }),
      );
      run(process.execPath, [path.join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc'), '-p', '.'], app);
    };
    compile('nodenext', ['ts', 'cts']);
    compile('node16', ['cts']);
  });

  check("the guides' examples compile as strict TypeScript", () => {
    for (const name of ['kafkajs', 'zod']) lend(name);
    const folder = path.join(app, 'guides');
    const files = writeGuideExamples(folder);
    const compilerOptions = {
      strict: true,
      noEmit: true,
      skipLibCheck: true,
      module: 'nodenext',
      target: 'esnext',
      types: ['node'],
    };
    fs.writeFileSync(path.join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }));
    run(process.execPath, [path.join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc'), '-p', folder], app);
  });

  check('the embedded broker in node:test', () => {
    lend('kafkajs');
    example('round-trip.mjs');
    example('node-test.mjs');
    run(process.execPath, ['--test', 'node-test.mjs'], app);
  });

  check('the embedded broker in vitest', () => {
    example('vitest-example.mjs', 'example.test.mjs');
    const modules = path.join(ROOT, 'node_modules');
    fs.symlinkSync(path.join(modules, 'vitest'), path.join(app, 'node_modules', 'vitest'), 'junction');
    run(
      process.execPath,
      [path.join(modules, 'vitest', 'vitest.mjs'), 'run', `--testTimeout=${TEST_TIMEOUT_MS}`, 'example.test.mjs'],
      app,
    );
    fs.rmSync(path.join(app, 'example.test.mjs'));
  });

  check('the embedded broker in jest', () => {
    run('npm', ['install', '--no-save', '--no-audit', '--no-fund', '--loglevel=error', NPM_BEFORE, 'jest@30.5.2'], app);
    lend('kafkajs');
    example('jest-example.mjs', 'jest-example.test.mjs');
    const settings = JSON.stringify({
      transform: {},
      testMatch: ['**/jest-example.test.mjs'],
      testTimeout: TEST_TIMEOUT_MS,
    });
    const jest = path.join('node_modules', 'jest', 'bin', 'jest.js');
    run(process.execPath, ['--experimental-vm-modules', jest, '--config', settings], app);
  });

  check('plain jest, where `require` is all there is', () => {
    example('jest-commonjs.cjs', 'jest-commonjs.test.cjs');
    example('fake-timers.cjs');
    const settings = JSON.stringify({ testMatch: ['**/jest-commonjs.test.cjs'], testTimeout: TEST_TIMEOUT_MS });
    run(process.execPath, [path.join('node_modules', 'jest', 'bin', 'jest.js'), '--config', settings], app);
  });

  check('a CommonJS program has the classes that modules have', () => {
    const program =
      "import('kts').then((kts) => console.log(kts.KafkaError === require('kts/client').KafkaError && require('kts').startBroker === require('kts/broker').startBroker))";
    fs.writeFileSync(path.join(app, 'program.cjs'), program);
    expectMatch(run(process.execPath, ['program.cjs'], app), /^true$/m);
  });

  checkScopedInstalls();
}

export function checkGitInstall() {
  check('it installs from a git repository, built', () => {
    const other = path.join(work, 'from-git');
    fs.mkdirSync(other);
    fs.writeFileSync(path.join(other, 'package.json'), '{"private":true}');
    run('npm', ['install', '--no-audit', '--no-fund', '--loglevel=error', `git+file://${ROOT}`], other);
    expectMatch(run(commandIn(other), ['--version'], other), /\d+\.\d+/);
  });
}

/** A release may give the package any name. It must not find itself by the name `kts`. */
function checkScopedInstalls() {
  const scoped = path.join(work, 'scoped.tgz');
  check('the package takes a scoped name', () => renamePackage(tarball, '@example/kts', scoped));
  for (const [index, name] of ['@example/kts', 'kts'].entries()) {
    check(`the scoped package works as ${name}: the command, the library, oclif and a plugin`, () => {
      const project = path.join(work, `scoped-${index}`);
      writeFile(path.join(project, 'package.json'), '{"private":true,"type":"module"}');
      run('npm', ['install', ...INSTALL_FLAGS, `${name}@file:${scoped}`], project);
      const root = path.join(project, 'node_modules', name);
      expectMatch(readJson(root, 'package.json').name, /^@example\/kts$/);
      const variables = { XDG_DATA_HOME: path.join(project, 'data') };
      const runExample = (file, ...args) => {
        const text = fs
          .readFileSync(path.join(examples, file), 'utf8')
          .replace(/(?<='|node_modules\/)kts(?=['/])/g, name);
        return run(process.execPath, [writeFile(path.join(project, file), text), ...args], project, variables);
      };
      expectMatch(run(commandIn(project), ['--version']), /\d+\.\d+/);
      expectMatch(runExample('embedded.mjs'), /^read: hello$/m);
      fs.cpSync(path.join(ROOT, 'node_modules/@oclif/test'), path.join(project, 'node_modules/@oclif/test'), {
        recursive: true,
      });
      expectMatch(runExample('oclif.mjs'), /^Created topic orders\.$/m);
      // The plugin imports `kts/plugin`, whatever the package's name is.
      const plugins = path.join(variables.XDG_DATA_HOME, 'kts', 'plugins');
      const plugin = path.join(root, 'examples', 'plugin');
      run('npm', ['install', '--prefix', plugins, '--install-links', ...INSTALL_FLAGS, plugin]);
      expectMatch(runExample('plugin-run.mjs', path.join(root, 'bin', 'kts.js')), /^broker 1: 3$/m);
    });
  }
}
