/**
 * Builds the files of a release in release/assets, and checks those that this machine can run. It publishes nothing.
 *
 *   npm run build:release -- [TARGET…] [packages] [chart] [image] [site]
 *
 * The default is every part. .github/workflows/build.yml runs the parts on several machines. CONTRIBUTING.md lists the
 * settings.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { ROOT, writeFile } from './build/files.ts';
import { counts, tarballOf, version, work } from './package-checks/harness.ts';
import { checkChart, checkExecutable, checkImage, checkLicences, checkPackages } from './release/checks.ts';
import { buildImage, imageTool } from './release/image-tool.ts';
import { renamePackage } from './release/rename-package.ts';
import { type ReleaseNames, releaseNames, releaseNotes } from './release/settings.ts';
import { HOST, RELEASE, TARGETS, type Target, unknownTarget, wheelFile } from './release/targets.ts';

const ASSETS = path.join(RELEASE, 'assets');
const asset = (name: string): string => path.join(ASSETS, name);

function execute(program: string, args: readonly string[], variables: NodeJS.ProcessEnv = {}): void {
  const { status } = spawnSync(program, args, { cwd: ROOT, env: { ...process.env, ...variables }, stdio: 'inherit' });
  if (status !== 0) throw new Error(`'${path.basename(program)} ${args.join(' ')}' failed; its output is above`);
}

function buildTarget(name: string, target: Target, names: ReleaseNames): void {
  execute(process.execPath, ['scripts/build-executable.ts', '--wheel', name], { KTS_PYPI_NAME: names.pypi });
  const wheel = wheelFile(names.pypi, target);
  fs.renameSync(path.join(RELEASE, wheel), asset(wheel));
  const folder = `kts-${version}-${name}`;
  const archive = `${folder}.tar.gz`;
  fs.cpSync(path.join(RELEASE, name), asset(folder), { recursive: true });
  // The paths are relative, because GNU tar reads a drive letter as a host name.
  execute('tar', ['-czf', `release/assets/${archive}`, '-C', 'release/assets', folder]);
  fs.rmSync(asset(folder), { recursive: true });
  checkLicences(name, path.join(RELEASE, name));
  if (name === HOST && target.platform !== 'win32') checkExecutable(asset(archive), asset(wheel));
  else console.log(`left out: running the executable and the wheel for ${name}`);
}

const OTHER_PARTS: Readonly<Record<string, (names: ReleaseNames) => void>> = {
  packages(names) {
    execute('npm', ['pack', '--loglevel=error', '--pack-destination', work]);
    execute(process.execPath, ['scripts/build-client.ts', work]);
    const released = (name: string) => asset(path.basename(tarballOf(name)));
    renamePackage(tarballOf('kts'), names.npm, released('kts'));
    renamePackage(tarballOf('kts-client'), `${names.npm}-client`, released('kts-client'));
    fs.copyFileSync(tarballOf('kts-kafkajs'), released('kts-kafkajs'));
    checkPackages(released('kts'), released('kts-client'), released('kts-kafkajs'));
  },
  chart({ image }) {
    const copy = path.join(work, 'chart');
    fs.cpSync(path.join(ROOT, 'deploy/helm/kts'), copy, { recursive: true });
    const values = path.join(copy, 'values.yaml');
    writeFile(
      values,
      fs.readFileSync(values, 'utf8').replace(/(?<=^image:\n)(?: +#.*\n)* +repository: .*/m, `  repository: ${image}`),
    );
    execute('helm', ['package', copy, '--destination', copy]);
    // Helm gives the chart the same file name as the npm package.
    const chart = asset(`kts-chart-${version}.tgz`);
    fs.copyFileSync(path.join(copy, `kts-${version}.tgz`), chart);
    checkChart(chart, `${image}:${version}`);
  },
  image({ image }) {
    const tool = imageTool()!;
    if (buildImage(tool, `${image}:${version}`) !== 0) throw new Error(`${tool} could not build the image`);
    checkImage(tool, `${image}:${version}`);
  },
  site() {
    execute('npm', ['--prefix', 'site', 'ci']);
    execute('npm', ['--prefix', 'site', 'run', 'build']);
  },
};

/** Fails before the first of the slow builds. */
function requireTools(parts: readonly string[]): void {
  const lacks = (program: string, ...args: string[]) => spawnSync(program, args, { stdio: 'ignore' }).status !== 0;
  const fail = (part: string, tool: string) => {
    throw new Error(`the part '${part}' needs ${tool}; install it, or name the other parts as arguments`);
  };
  const target = parts.find((part) => part in TARGETS);
  const python = process.platform === 'win32' ? 'python' : 'python3';
  if (target !== undefined && lacks(python, '-m', 'pip', '--version')) fail(target, 'Python with pip');
  if (parts.includes('chart') && lacks('helm', 'version')) fail('chart', 'Helm');
  if (parts.includes('image') && imageTool() === undefined) fail('image', 'a running Docker, or buildah');
}

function writeChecksums(): void {
  const hashOf = (name: string) =>
    createHash('sha256')
      .update(fs.readFileSync(asset(name)))
      .digest('hex');
  const lines = fs
    .readdirSync(ASSETS)
    .sort()
    .map((name) => `${hashOf(name)}  ${name}\n`);
  writeFile(asset('SHA256SUMS'), lines.join(''));
}

function buildRelease(parts: readonly string[]): void {
  const names = releaseNames(process.env);
  const notes = releaseNotes(fs.readFileSync(path.join(ROOT, 'CHANGELOG.md'), 'utf8'), version, process.env);
  requireTools(parts);
  fs.rmSync(ASSETS, { recursive: true, force: true });
  fs.mkdirSync(ASSETS, { recursive: true });
  writeFile(path.join(RELEASE, 'notes.md'), notes);
  writeFile(path.join(RELEASE, 'image.txt'), `${names.image}:${version}\n`);
  for (const part of parts) {
    console.log(`\n== ${part}`);
    const target = TARGETS[part];
    if (target === undefined) OTHER_PARTS[part]?.(names);
    else buildTarget(part, target, names);
  }
  writeChecksums();
}

process.on('exit', () => fs.rmSync(work, { recursive: true, force: true }));
// The executables come first, because they need the list of dist's files, which `npm pack` removes.
const all = [...Object.keys(TARGETS), ...Object.keys(OTHER_PARTS)];
const given = process.argv.slice(2);
const unknown = given.find((part) => !all.includes(part));
if (unknown !== undefined) {
  console.error(unknownTarget(unknown, Object.keys(OTHER_PARTS)));
  process.exit(2);
}
try {
  buildRelease(all.filter((part) => given.length === 0 || given.includes(part)));
} catch (error) {
  console.error((error as Error).message);
  process.exit(1);
}
console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exitCode = counts.failed === 0 ? 0 : 1;
