// Prepares a clone: installs the packages and builds, each only if its inputs changed. This is plain JavaScript for
// Node 18, so that an old Node reaches the message that it is too old.
//
//   setup.mjs: set up only (npm test)
//   setup.mjs start: set up, then run a node in the foreground (npm start)
//   setup.mjs built: exit with 0 if dist/ is up to date
//   setup.mjs package: build the package with types (npm pack, or an install from git)
//
// Concurrent runs are serialized by a lock. If nothing changed nothing is written, so a read-only clone works.
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { withLock } from './setup-lock.mjs';

const NEEDED = { major: 26, minor: 9 };
const root = path.dirname(path.dirname(fileURLToPath(import.meta.url)));
const modules = path.join(root, 'node_modules');
const packagesStamp = path.join(modules, '.kts-packages');
const buildStamp = path.join(root, 'dist', '.built-from');
const packageStamp = path.join(modules, '.kts-package-built-from');
const windows = process.platform === 'win32';

function say(line) {
  process.stderr.write(`${line}\n`);
}

function give(line) {
  say(`kts: ${line}`);
  process.exit(1);
}

function read(file) {
  try {
    return fs.readFileSync(file, 'utf8');
  } catch {
    return null;
  }
}

/** Returns a hash of the inputs that determine the installed packages. */
function packagesKey() {
  const hash = createHash('sha256').update(`${process.platform} ${process.arch}\n`);
  for (const name of ['package-lock.json', '.npmrc']) hash.update(read(path.join(root, name)) ?? '');
  return hash.digest('hex');
}

/** Returns a hash of the names, sizes and modification times of the build's inputs. */
function sourcesKey() {
  const hash = createHash('sha256').update(read(path.join(root, 'scripts', 'build.mjs')) ?? '');
  hash.update(read(path.join(root, 'package.json')) ?? '');
  const walk = (directory) => {
    const entries = fs.existsSync(directory) ? fs.readdirSync(directory, { withFileTypes: true }) : [];
    for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const file = path.join(directory, entry.name);
      if (entry.isDirectory()) walk(file);
      else {
        const stat = fs.statSync(file);
        hash.update(`${path.relative(root, file)} ${stat.size} ${stat.mtimeMs}\n`);
      }
    }
  };
  walk(path.join(root, 'src'));
  walk(path.join(root, 'scripts', 'build'));
  return hash.digest('hex');
}

function runNpm(args) {
  const script = process.env.npm_execpath;
  // KTS_SETUP skips the prepare script, since a build follows here. The settings of an enclosing global install must
  // not apply to our own packages.
  const { npm_config_global: _, npm_config_omit: __, ...env } = process.env;
  const options = { cwd: root, stdio: ['ignore', 2, 2], env: { ...env, KTS_SETUP: '1' } };
  if (script && /npm-cli\.c?js$/.test(script)) return spawnSync(process.execPath, [script, ...args], options).status;
  return spawnSync('npm', args, { ...options, shell: windows }).status;
}

function installPackages() {
  say('Installing packages (first run, or package-lock.json has changed) ...');
  const install = ['ci', '--include=dev', '--no-audit', '--no-fund', '--loglevel=error'];
  if (runNpm(install) !== 0) {
    give('npm ci failed, its output is above; with a working network and registry run the same command again');
  }
  fs.writeFileSync(packagesStamp, packagesKey());
}

function runBuild(flags) {
  const build = [path.join(root, 'scripts', 'build.mjs'), ...flags];
  if (spawnSync(process.execPath, build, { cwd: root, stdio: ['ignore', 2, 2] }).status !== 0) {
    give('the build failed, its output is above');
  }
}

function buildSources() {
  say('Building ...');
  const key = sourcesKey();
  runBuild([]);
  fs.writeFileSync(buildStamp, key);
}

/** Builds the package. npm has already installed the development packages, except in a global install. */
function buildPackage() {
  // The setup builds on its own, and npm pack runs both prepare and prepack, so skip the redundant build.
  if (process.env.KTS_SETUP || (process.env.npm_lifecycle_event === 'prepare' && process.env.npm_command === 'pack'))
    return;
  if (!fs.existsSync(path.join(modules, 'esbuild'))) {
    if (process.env._PACOTE_NO_PREPARE_) installPackages();
    else return say('kts: not built, because the development packages are not installed');
  }
  // An install from git runs prepare twice in the same temporary clone.
  const key = sourcesKey();
  const isBuilt = read(packageStamp) === key && fs.existsSync(path.join(root, 'dist', 'types'));
  if (isBuilt && process.env.npm_lifecycle_event === 'prepare') return;
  runBuild(['--clean', '--types']);
  fs.writeFileSync(packageStamp, key);
}

const packagesReady = () => read(packagesStamp) === packagesKey();
const buildReady = () => read(buildStamp) === sourcesKey();

async function setUp() {
  if (packagesReady() && buildReady()) return;
  await withLock(path.join(root, '.setup-lock'), say, () => {
    if (!packagesReady()) installPackages();
    if (!buildReady()) buildSources();
  });
}

/** Runs the node in the foreground. The terminal and npm both deliver Ctrl-C; bin/kts.js takes the two as one. */
function runNode() {
  const bin = path.join(root, 'bin', 'kts.js');
  // The command that the node suggests for use in a second terminal.
  const env = { ...process.env, KTS_COMMAND: path.join('bin', 'kts') };
  const child = spawn(process.execPath, [bin, 'server-start', '--ui', ...process.argv.slice(3)], {
    stdio: 'inherit',
    env,
  });
  let asked = false;
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, () => {
      // On Windows the console delivers Ctrl-C to the child too, and `kill` would end it without a clean stop.
      if (!asked && !windows) child.kill(signal);
      asked = true;
    });
  }
  child.on('error', (error) => give(error.message));
  // A requested stop is a success, although npm would report exit code 130 as an error.
  child.on('exit', (code, signal) => {
    const stopped = asked && (code === 130 || code === 143 || signal !== null);
    process.exitCode = stopped ? 0 : (code ?? 1);
  });
}

const [major, minor] = process.versions.node.split('.').map(Number);
if (major < NEEDED.major || (major === NEEDED.major && minor < NEEDED.minor)) {
  give(
    `needs Node.js ${NEEDED.major}.${NEEDED.minor} or newer; this is ${process.version}; install it from nodejs.org`,
  );
}
if (process.argv[2] === 'package') buildPackage();
else if (process.argv[2] === 'built') process.exitCode = buildReady() ? 0 : 1;
else {
  await setUp();
  if (process.argv[2] === 'start') runNode();
}
