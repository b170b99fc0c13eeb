// Checks the packages as users get them, from their tarballs. Ends with `N passed, N failed`.
//
//   npm run package:check -- [installs] [git] [frameworks] [libraries] [bundlers] [managers]
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { ROOT } from './build/files.ts';
import { checkBundlers } from './package-checks/bundlers.ts';
import { withCluster } from './package-checks/cluster.ts';
import { checkFrameworks } from './package-checks/frameworks.ts';
import { check, counts, run, work } from './package-checks/harness.ts';
import { checkGitInstall, checkInstalls } from './package-checks/installs.mjs';
import { checkLibraries } from './package-checks/libraries.ts';
import { checkPackageManagers } from './package-checks/package-managers.ts';
import { createProject } from './package-checks/project.ts';

process.on('exit', () => fs.rmSync(work, { recursive: true, force: true }));

const INSTALL_GROUPS = { installs: checkInstalls, git: checkGitInstall, frameworks: checkFrameworks };
/** These groups need the client packages, a running node and a project with the bundlers. */
const SERVICE_GROUPS = { libraries: checkLibraries, bundlers: checkBundlers, managers: checkPackageManagers };
const GROUPS = { ...INSTALL_GROUPS, ...SERVICE_GROUPS };
const selected = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(GROUPS);
const unknown = selected.find((name) => !Object.hasOwn(GROUPS, name));
if (unknown !== undefined) {
  console.error(`unknown group '${unknown}'; use any of ${Object.keys(GROUPS).join(', ')}`);
  process.exit(2);
}

const copy = path.join(work, 'checkout');

/** Returns a copy of the checkout. Packing rebuilds dist/, which a running node or another check may be using. */
function copyOfCheckout() {
  const skipped = new Set(
    ['.git', 'dist', 'node_modules', 'release', 'site', 'test'].map((name) => path.join(ROOT, name)),
  );
  fs.cpSync(ROOT, copy, { recursive: true, filter: (file) => !skipped.has(file) });
  fs.symlinkSync(path.join(ROOT, 'node_modules'), path.join(copy, 'node_modules'), 'junction');
  return copy;
}

check('the tarball holds the build with its types, the pages, the examples, and nothing else', () => {
  const [packed] = [
    JSON.parse(run('npm', ['pack', '--json', '--loglevel=error', '--pack-destination', work], copyOfCheckout())),
  ].flatMap((result) => (Array.isArray(result) ? result : Object.values(result)));
  const names = packed.files.map((file) => file.path);
  const stray = names.filter(
    (name) =>
      !/^(?:bin\/kts\.js|dist\/.+\.(?:js|cjs|d\.c?ts|wasm\.br)|dist\/addons\/(?:dashboard|lab)\/(?:app\.css|assets\.json|icon\.svg)|dist\/THIRD-PARTY-NOTICES|docs\/.+\.(?:md|png)|examples\/.+\.(?:[cm]?[jt]s|json|md|conf|go|mod|py|java|xml)|CHANGELOG\.md|LICENSE|SECURITY\.md|README(?:\.zh-CN)?\.md|package\.json)$/.test(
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
    'dist/connect.js',
    'dist/cjs/aws-providers.cjs',
    'dist/addons/mcp/protocol.js',
    'dist/packages/peculiar-asn1-schema.js',
    'dist/THIRD-PARTY-NOTICES',
  ]) {
    if (!names.includes(name)) throw new Error(`${name} is missing`);
  }
  for (const name of ['index', 'client', 'broker', 'kafkajs', 'plugin', 'connect']) {
    if (!names.includes(`dist/types/entry/${name}.d.ts`)) throw new Error(`the types of ${name} are missing`);
  }
});

for (const name of selected) INSTALL_GROUPS[name]?.();

if (selected.some((name) => name in SERVICE_GROUPS)) {
  check('the client packages build', () => run(process.execPath, ['scripts/build-client.ts', work], ROOT));
  await withCluster(path.join(copy, 'bin', 'kts.js'), () => {
    check('the three packages install side by side', createProject);
    for (const name of selected) SERVICE_GROUPS[name]?.();
  });
}

console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exitCode = counts.failed === 0 ? 0 : 1;
