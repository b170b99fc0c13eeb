/** `npm run test:platforms`: runs kts on other platforms and in its other forms, as far as this machine can. */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { cached, fetchNode, PORTABLE_NODE, ROOT } from '../../../scripts/release/npm-packages.ts';
import { KTS_VERSION } from '../../../src/base/versions.ts';
import { prepareEngine, runWithEngine } from '../containers/engine.ts';
import { installLibraries } from '../containers/libraries.ts';
import { checkChartOnCluster } from './chart/live.ts';
import { checkChartTemplates } from './chart/templates.ts';
import { checkPowerShell } from './powershell.ts';
import {
  aptInstall,
  condaInstall,
  installed,
  inTemporaryDirectory,
  LeftOut,
  need,
  output,
  run,
  TOUR,
  works,
} from './programs.ts';
import { checkUnpacking } from './unpacking.ts';
import { runUnderWine, windowsPath } from './wine.ts';
import { checkCloneUnderWine } from './wine-clone.ts';

const { platform, arch, execPath } = process;
const HOST = `${platform.replace('win32', 'win')}-${arch}`;
const FLAGS = ['--quick', '--required'];
const args = process.argv.slice(2);
const quick = args.includes('--quick') ? ['--quick'] : [];

const node = (system: string, cpu: string = arch) => installed('Node.js', () => fetchNode(PORTABLE_NODE, system, cpu));

/** Returns the executable of Bun or Deno. Their npm packages select the right one in an install script. */
function runtime(name: string, version: string): string {
  need(platform !== 'win32', 'Linux or macOS');
  const install = (cwd: string) => {
    fs.writeFileSync(path.join(cwd, 'package.json'), JSON.stringify({ allowScripts: { [name]: true } }));
    output('npm', ['install', '--no-audit', '--no-fund', '--ignore-scripts=false', `${name}@${version}`], { cwd });
  };
  return installed(name, () => path.join(cached(`${name}@${version}`, install), 'node_modules', '.bin', name));
}

const built = new Set<string>();

/** Builds the executable once per run, and returns its path. */
function executable(target: string, ...flags: string[]): string {
  if (!built.has(target) || flags.length > 0) run(execPath, ['scripts/build-executable.ts', ...flags, target]);
  built.add(target);
  return path.join(ROOT, 'release', target, target.startsWith('win') ? 'kts.exe' : 'kts');
}

/** Installs the wheel into an empty virtual environment, and runs the example with nothing else on the PATH. */
function checkWheel(): void {
  const python = platform === 'win32' ? 'python' : 'python3';
  need(works(python, '-c', 'import ensurepip, pip, venv'), 'Python with pip and venv');
  executable(HOST, '--wheel');
  inTemporaryDirectory((directory) => {
    const bin = path.join(directory, platform === 'win32' ? 'Scripts' : 'bin');
    const pip = (...words: string[]) => output(path.join(bin, 'python'), ['-m', 'pip', 'install', ...words]);
    run(python, ['-m', 'venv', directory]);
    installed('pytest and confluent-kafka', () => pip('pytest', 'confluent-kafka'));
    pip('--no-index', '--find-links', 'release', `kts==${KTS_VERSION}`);
    const env = { PATH: bin, XDG_CACHE_HOME: path.join(directory, 'cache'), SYSTEMROOT: process.env['SYSTEMROOT'] };
    run(path.join(bin, 'python'), ['-B', '-m', 'pytest', '-q', '-p', 'no:cacheprovider', 'examples/pytest'], { env });
  });
}

/** Runs a copy of an example, with the executable first on the PATH. */
function checkExample(name: string, program: string, words: readonly string[]): void {
  need(platform !== 'win32' && works('which', program), program);
  const env = { ...process.env, PATH: `${path.dirname(executable(HOST))}${path.delimiter}${process.env['PATH']}` };
  inTemporaryDirectory((cwd) => {
    fs.cpSync(path.join('examples', name), cwd, { recursive: true });
    run(program, words, { cwd, env });
  });
}

const CHECKS: Readonly<Record<string, () => unknown>> = {
  bun: () => run(runtime('bun', '1.5.0'), [TOUR, ...quick]),
  deno: () => run(runtime('deno', '2.9.10'), ['run', '-A', TOUR, ...quick]),
  executable() {
    run(execPath, [TOUR, ...quick, '--no-library', executable(HOST)]);
    if (platform === 'linux') run(execPath, [TOUR, '--zero-copy', executable(HOST)]);
    checkUnpacking(executable(HOST));
  },
  arm64() {
    need(HOST === 'linux-x64', 'Linux on x64');
    aptInstall('qemu-user', 'libc6-arm64-cross', 'libstdc++6-arm64-cross', 'libatomic1-arm64-cross');
    const emulated = ['qemu-aarch64', '-L', '/usr/aarch64-linux-gnu'];
    run(execPath, [TOUR, '--zero-copy', ...emulated, node('linux', 'arm64'), path.join(ROOT, 'bin/kts.js')]);
  },
  wheel: checkWheel,
  go: () => checkExample('go', 'go', ['test', '-count=1', '.']),
  junit: () => checkExample('junit', 'mvn', ['--quiet', '--batch-mode', 'test']),
  wine: () => runUnderWine(node('win32'), [windowsPath(TOUR), ...quick]),
  'wine-executable'() {
    const tour = [windowsPath(TOUR), ...quick, '--no-library', windowsPath(executable('win-x64'))];
    runUnderWine(node('win32'), tour);
  },
  'wine-clone': () => checkCloneUnderWine(node('win32')),
  powershell: checkPowerShell,
  image() {
    prepareEngine();
    if (!works('docker', 'compose', 'version')) condaInstall(['docker-compose'], ['docker-compose']);
    process.env['KTS_TEST_LIBRARIES'] = JSON.stringify(installLibraries());
    runWithEngine([execPath, 'node_modules/vitest/vitest.mjs', 'run', '--mode=containers', '--reporter=verbose']);
  },
  chart: checkChartTemplates,
  kubernetes: checkChartOnCluster,
  workflow() {
    condaInstall(['actionlint'], ['actionlint']);
    run('actionlint', fs.globSync('.github/workflows/*.yml'));
  },
  ntfs() {
    const env = { ...process.env, KTS_TEST_NTFS: '1' };
    const files = ['test/storage', ...fs.globSync('test/storage/directories/*.long.test.ts')];
    run(execPath, ['node_modules/vitest/vitest.mjs', 'run', ...files], { env });
    run(execPath, ['scripts/simulate.ts', 'cluster', '--seed', '1000', '--runs', quick.length > 0 ? '5' : '20'], {
      env,
    });
  },
};

const given = args.filter((arg) => !FLAGS.includes(arg));
if (given.some((name) => !Object.hasOwn(CHECKS, name))) {
  console.error(`usage: npm run test:platforms -- [--quick] [--required] [NAME…]
  NAME        ${Object.keys(CHECKS).join(', ')}
  --quick     run only the first steps of the tour
  --required  fail a check that this machine cannot run, instead of leaving it out`);
  process.exit(2);
}
process.chdir(ROOT);
const counts = { passed: 0, failed: 0 };
const notes: string[] = [];
for (const name of given.length > 0 ? given : Object.keys(CHECKS)) {
  console.log(`\n== ${name}`);
  try {
    need(name !== 'ntfs' || given.includes(name) || process.env['KTS_TEST_NTFS'] === '1', 'KTS_TEST_NTFS=1');
    await CHECKS[name]?.();
    counts.passed++;
  } catch (error) {
    const isLeftOut = error instanceof LeftOut && !args.includes('--required');
    notes.push(isLeftOut ? `left out: ${name}, because ${error.message}` : `failed: ${name}: ${error}`);
    if (!isLeftOut) counts.failed++;
  }
}
console.log(['', ...notes, `${counts.passed} passed, ${counts.failed} failed`].join('\n'));
process.exitCode = counts.failed > 0 ? 1 : 0;
