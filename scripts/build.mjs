// Builds dist/. The steps are in scripts/build, whose README describes the result.
//
//  node scripts/build.mjs [--types] [--clean]
//
// `--types` adds the declarations, which only the package needs. Files of the previous build are kept, because a
// running node may still load them, and older files are removed. `--clean` removes everything first.
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { build } from 'esbuild';
import { buildCommands } from './build/commands.ts';
import { buildCommonJs } from './build/commonjs.ts';
import { DIST, filesBelow, ROOT, readJson, writeFile } from './build/files.ts';
import { buildLibrary } from './build/library.ts';
import { buildMcpProtocol } from './build/mcp-protocol.ts';
import { bundleNotices, writeNotices } from './build/notices.ts';
import { buildPackages } from './build/packages.ts';
import { copySqlite, SQLITE_NOTICE } from './build/sqlite.ts';
import { buildTypes } from './build/types.ts';

const flags = new Set(process.argv.slice(2));

/** Bundles the browser code of the dashboard or the lab, which src/addons/dashboard/server/assets.ts serves. */
async function buildBrowserCode(part) {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: [`src/addons/${part}/ui/app.tsx`, 'src/addons/dashboard/ui/icon.svg'],
    outdir: `dist/addons/${part}`,
    entryNames: '[name]',
    chunkNames: '[name]-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    target: 'es2022',
    minify: true,
    loader: { '.svg': 'copy' },
    charset: 'utf8',
    legalComments: 'none',
    logLevel: 'warning',
    metafile: true,
  });
  const outputs = Object.keys(metafile.outputs).map((name) => path.join(ROOT, name));
  // app.css also contains the styles of the pages that are loaded on demand.
  const duplicates = outputs.filter((file) => file.endsWith('.css') && path.basename(file) !== 'app.css');
  for (const file of duplicates) fs.rmSync(file);
  const served = outputs.filter((file) => !duplicates.includes(file));
  // The server needs a list, because the folder may still hold the chunks of the previous build.
  const names = JSON.stringify(served.map((file) => path.basename(file)));
  const written = [...served, writeFile(path.join(DIST, `addons/${part}/assets.json`), names)];
  return { written, inputs: Object.keys(metafile.inputs) };
}

function removeOlder(written) {
  const list = path.join(DIST, '.files.json');
  const names = written.map((file) => path.relative(DIST, file));
  // bin/kts.js prefers a command's file in dist/quick, so an outdated one must not stay.
  const isQuickEntry = (name) => /^quick.[a-z-]+\.js$/.test(name);
  const previous = fs.existsSync(list) ? readJson(list).filter((name) => !isQuickEntry(name)) : [];
  const keep = new Set([...names, ...previous]);
  for (const file of filesBelow(DIST)) {
    const name = path.relative(DIST, file);
    if (!keep.has(name) && !name.startsWith(`types${path.sep}`)) fs.rmSync(file);
  }
  fs.writeFileSync(list, JSON.stringify(names));
}

if (flags.has('--clean')) fs.rmSync(DIST, { recursive: true, force: true });
// The commands and the ES modules import their packages. Only the other bundles contain code of packages.
const [own, bundles] = await Promise.all([
  Promise.all([buildCommands(), buildLibrary(), copySqlite(DIST)]),
  Promise.all([buildCommonJs(), buildMcpProtocol(), buildPackages(), ...['dashboard', 'lab'].map(buildBrowserCode)]),
]);
const notices = writeNotices(DIST, [...bundleNotices(bundles.flatMap(({ inputs }) => inputs)), SQLITE_NOTICE]);
if (!flags.has('--clean')) removeOlder([...own.flat(), ...bundles.flatMap(({ written }) => written), notices]);
if (flags.has('--types'))
  buildTypes(path.join(DIST, 'types'), [
    'index',
    'client',
    'broker',
    'kafkajs',
    'schemas',
    'plugin',
    'connect',
    'testing',
  ]);
