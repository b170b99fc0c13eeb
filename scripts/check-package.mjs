// Checks the package as users get it: the tarball's contents, and a local and a global install without development
// packages or install scripts. Ends with `N passed, N failed`.
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';

const root = path.dirname(path.dirname(fileURLToPath(import.meta.url)));
const work = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'kts-package-')));
// The variables that npm set for this script must not reach the npm that simulates the user.
const inherited = Object.entries(process.env).filter(
  ([name]) => !/^npm_(?!config_(?:registry|userconfig|cache)$)/i.test(name),
);
const env = {
  ...Object.fromEntries(inherited),
  PATH: `${path.dirname(process.execPath)}${path.delimiter}${process.env.PATH}`,
  XDG_CONFIG_HOME: path.join(work, 'config'),
  XDG_DATA_HOME: path.join(work, 'data'),
};
let passed = 0;
let failed = 0;

function run(command, args, cwd = work) {
  const result = spawnSync(command, args, {
    cwd,
    env,
    encoding: 'utf8',
    shell: process.platform === 'win32',
    timeout: 900_000,
  });
  if (result.status !== 0)
    throw new Error(`${command} ${args.join(' ')}: exit ${result.status}\n${result.stdout}${result.stderr}`);
  return result.stdout;
}

function check(name, body) {
  try {
    body();
    passed++;
    console.log(`ok    ${name}`);
  } catch (error) {
    failed++;
    console.log(`FAIL  ${name}\n${error.message}`);
  }
}

function expectMatch(text, pattern) {
  if (!pattern.test(text)) throw new Error(`expected ${pattern}, got:\n${text}`);
}

const version = JSON.parse(fs.readFileSync(path.join(root, 'package.json'), 'utf8')).version;
const tarball = path.join(work, `kts-${version}.tgz`);
const app = path.join(work, 'app');
const home = path.join(work, 'global');
const install = ['--omit=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];

/** Returns a copy of the checkout. Packing rebuilds dist/, which a running node or another check may be using. */
function copyOfCheckout() {
  const copy = path.join(work, 'checkout');
  const skipped = new Set(['.git', 'dist', 'node_modules', 'release', 'test'].map((name) => path.join(root, name)));
  fs.cpSync(root, copy, { recursive: true, filter: (file) => !skipped.has(file) });
  fs.symlinkSync(path.join(root, 'node_modules'), path.join(copy, 'node_modules'), 'junction');
  return copy;
}

check('the tarball holds the build with its types, the pages, the examples, and nothing else', () => {
  const [packed] = [
    JSON.parse(run('npm', ['pack', '--json', '--loglevel=error', '--pack-destination', work], copyOfCheckout())),
  ].flatMap((result) => (Array.isArray(result) ? result : Object.values(result)));
  const names = packed.files.map((file) => file.path);
  const stray = names.filter(
    (name) =>
      !/^(?:bin\/kts\.js|dist\/.+\.(?:js|cjs|d\.c?ts)|dist\/web\/(?:app\.css|icon\.svg)|docs\/.+\.(?:md|png)|examples\/.+\.(?:[cm]?[jt]s|json|conf|go|mod|py|java|xml)|CHANGELOG\.md|CONTRIBUTING\.md|LICENSE|README(?:\.zh-CN)?\.md|package\.json)$/.test(
        name,
      ),
  );
  if (stray.length > 0) throw new Error(`stray files: ${stray.join(', ')}`);
  for (const name of [
    'README.zh-CN.md',
    'bin/kts.js',
    'dist/start.js',
    'dist/index.js',
    'dist/client.js',
    'dist/broker.js',
    'dist/kafkajs.js',
    'dist/plugin.js',
  ]) {
    if (!names.includes(name)) throw new Error(`${name} is missing`);
  }
  for (const name of ['index', 'client', 'broker', 'kafkajs', 'plugin']) {
    if (!names.includes(`dist/types/entry/${name}.d.ts`)) throw new Error(`the types of ${name} are missing`);
  }
});

check('it installs in an empty folder, and its command runs', () => {
  fs.mkdirSync(app);
  fs.writeFileSync(path.join(app, 'package.json'), '{"private":true,"type":"module"}');
  run('npm', ['install', ...install, tarball], app);
  expectMatch(run('npx', ['--no-install', 'kts', '--version'], app), /\d+\.\d+/);
  expectMatch(run('npx', ['--no-install', 'kts', 'topics', '--help'], app), /--bootstrap-server/);
});

check('it installs globally', () => {
  run('npm', ['install', '--global', '--prefix', home, ...install, tarball]);
  const bin = process.platform === 'win32' ? path.join(home, 'kts.cmd') : path.join(home, 'bin', 'kts');
  expectMatch(run(bin, ['--version']), /\d+\.\d+/);
});

const examples = path.join(root, 'test', 'e2e', 'packaging', 'examples');
const example = (name, as = name) => fs.copyFileSync(path.join(examples, name), path.join(app, as));
/** Links a package from the checkout into the folder, as if it had been installed there. */
function lend(name) {
  const target = path.join(app, 'node_modules', name);
  fs.mkdirSync(path.dirname(target), { recursive: true });
  fs.cpSync(path.join(root, 'node_modules', name), target, { recursive: true });
}

check('a program with a broker inside, written to and read by the command', () => {
  example('embedded.mjs');
  expectMatch(run(process.execPath, ['embedded.mjs'], app), /^read: hello$/m);
});

check('the example plugin adds its command to a global installation', () => {
  const source = path.join(app, 'node_modules', 'kts', 'examples', 'plugin');
  // A copy, as from a registry: neither kts nor oclif can be resolved from the plugin's folder.
  const plugins = path.join(env.XDG_DATA_HOME, 'kts', 'plugins');
  run('npm', ['install', '--prefix', plugins, '--install-links', ...install, source]);
  const modules = path.join(home, process.platform === 'win32' ? '' : 'lib', 'node_modules');
  const kts = path.join(modules, 'kts', 'bin', 'kts.js');
  expectMatch(run(process.execPath, [kts, '--help']), /^ +kts leaders +count the partitions/m);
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
  const options = { ...strict, target: 'es2024', noEmit: true, types: ['node'], lib: ['es2024', 'esnext.disposable'] };
  const compile = (module, extensions) => {
    const files = ['embedded', 'kafkajs', 'schemas', 'plugin'].flatMap((name) =>
      extensions.map((extension) => {
        example(`${name}.ts.txt`, `${name}.${extension}`);
        return `${name}.${extension}`;
      }),
    );
    fs.writeFileSync(
      path.join(app, 'tsconfig.json'),
      JSON.stringify({ compilerOptions: { ...options, module }, files }),
    );
    run(process.execPath, [path.join(root, 'node_modules', 'typescript', 'bin', 'tsc'), '-p', '.'], app);
  };
  compile('nodenext', ['ts', 'cts']);
  compile('node16', ['cts']);
});

check('the embedded broker in node:test', () => {
  lend('kafkajs');
  example('round-trip.mjs');
  example('node-test.mjs');
  run(process.execPath, ['--test', 'node-test.mjs'], app);
});

check('the embedded broker in vitest', () => {
  example('vitest-example.mjs', 'example.test.mjs');
  const modules = path.join(root, 'node_modules');
  fs.symlinkSync(path.join(modules, 'vitest'), path.join(app, 'node_modules', 'vitest'), 'junction');
  run(process.execPath, [path.join(modules, 'vitest', 'vitest.mjs'), 'run', 'example.test.mjs'], app);
  fs.rmSync(path.join(app, 'example.test.mjs'));
});

check('the embedded broker in jest', () => {
  run('npm', ['install', '--no-save', '--no-audit', '--no-fund', '--loglevel=error', 'jest@30'], app);
  lend('kafkajs');
  example('jest-example.mjs', 'jest-example.test.mjs');
  const settings = JSON.stringify({ transform: {}, testMatch: ['**/jest-example.test.mjs'], testTimeout: 30_000 });
  const jest = path.join('node_modules', 'jest', 'bin', 'jest.js');
  run(process.execPath, ['--experimental-vm-modules', jest, '--config', settings], app);
});

check('plain jest, where `require` is all there is', () => {
  example('jest-commonjs.cjs', 'jest-commonjs.test.cjs');
  example('fake-timers.cjs');
  const settings = JSON.stringify({ testMatch: ['**/jest-commonjs.test.cjs'], testTimeout: 30_000 });
  run(process.execPath, [path.join('node_modules', 'jest', 'bin', 'jest.js'), '--config', settings], app);
});

check('a CommonJS program has the classes that modules have', () => {
  const program =
    "import('kts').then((kts) => console.log(kts.KafkaError === require('kts/client').KafkaError && require('kts').startBroker === require('kts/broker').startBroker))";
  fs.writeFileSync(path.join(app, 'program.cjs'), program);
  expectMatch(run(process.execPath, ['program.cjs'], app), /^true$/m);
});

check('a package that requires kafkajs gets kts/kafkajs through the alias in the guide', () => {
  const aliased = path.join(work, 'aliased');
  const guide = fs.readFileSync(path.join(root, 'docs', 'guides', 'kafkajs.md'), 'utf8');
  fs.mkdirSync(aliased);
  fs.writeFileSync(path.join(aliased, 'package.json'), '{"private":true}');
  run('npm', ['install', ...install, tarball], aliased);
  run('sh', ['-ec', /```sh\n(cp -r node_modules\/kts[^`]+)```/.exec(guide)[1]], aliased);
  const program =
    "import('kafkajs').then(({ Kafka }) => console.log(Kafka === require('kts/kafkajs').Kafka && Kafka === require('kafkajs').Kafka))";
  expectMatch(run(process.execPath, ['-e', program], aliased), /^true$/m);
  // Loaders that cannot require an ES module, such as jest, get the CommonJS build.
  const commonJs = "console.log(Object.keys(new (require('kafkajs').Kafka)({ brokers: [] }).admin()).join())";
  expectMatch(run(process.execPath, ['--no-experimental-require-module', '-e', commonJs], aliased), /createTopics/);
});

check('it installs from a git repository, built', () => {
  const other = path.join(work, 'from-git');
  fs.mkdirSync(other);
  fs.writeFileSync(path.join(other, 'package.json'), '{"private":true}');
  run('npm', ['install', '--no-audit', '--no-fund', '--loglevel=error', `git+file://${root}`], other);
  expectMatch(run('npx', ['--no-install', 'kts', '--version'], other), /\d+\.\d+/);
});

fs.rmSync(work, { recursive: true, force: true });
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
