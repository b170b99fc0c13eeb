/**
 * Builds the client-only packages, which have no dependencies, and prints the paths of their tarballs.
 *
 *   npm run build:client -- [DIRECTORY]
 *
 * kts-client has the entry points of the main package that need no broker. kts-kafkajs has the same code behind the
 * files of examples/kafkajs-alias, because dependents and tracers check kafkajs's name, version and layout.
 */
import { execSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { buildAwsProviders } from './build/aws-providers.ts';
import { buildSharedFile, COMMONJS, rewriteForCommonJs } from './build/commonjs.ts';
import { filesBelow, ROOT, readJson, SOURCE, writeFile } from './build/files.ts';
import { bundleNotices, writeNotices } from './build/notices.ts';
import { buildSingleFiles } from './build/single-files.ts';
import { copySqlite, SQLITE_NOTICE } from './build/sqlite.ts';
import { buildTypes } from './build/types.ts';

const ENTRIES = ['client', 'kafkajs', 'schemas'];
/** The workers of `queryTopics`, of file writes and of Kerberos. */
const WORKERS = ['addons/sql/query-worker.ts', 'runtime/node/write-worker.ts', 'runtime/node/gssapi/gssapi-worker.ts'];
const ALIAS = path.join(ROOT, 'examples', 'kafkajs-alias');

const main = readJson('package.json');
const codeOf = (entry: string): string => `./dist/${entry}.cjs`;
const typesOf = (entry: string, extension: string): string => `./dist/types/entry/${entry}.${extension}`;

async function buildCode(directory: string): Promise<void> {
  const outdir = path.join(directory, 'dist');
  const workers = { ...COMMONJS, outdir, outbase: SOURCE, entryPoints: WORKERS.map((name) => path.join(SOURCE, name)) };
  const results = await Promise.all([
    buildSharedFile('client-library', ENTRIES, { outdir }),
    buildAwsProviders(outdir),
    buildSingleFiles(workers, rewriteForCommonJs),
  ]);
  await copySqlite(outdir);
  writeNotices(directory, [...bundleNotices(results.flatMap(({ inputs }) => inputs)), SQLITE_NOTICE]);
  buildTypes(path.join(outdir, 'types'), ENTRIES);
  fs.copyFileSync(path.join(ROOT, 'LICENSE'), path.join(directory, 'LICENSE'));
}

/** The native codecs become optional peers, which are used if the service installs them. */
function commonFields() {
  const native = Object.entries(main.optionalDependencies).map(([name, version]) => [name, `^${version}`]);
  const peerDependencies = { ...main.peerDependencies, ...Object.fromEntries(native) };
  const peerDependenciesMeta = Object.fromEntries(
    Object.keys(peerDependencies).map((name) => [name, { optional: true }]),
  );
  return { license: main.license, type: 'commonjs', engines: main.engines, peerDependencies, peerDependenciesMeta };
}

function clientFields() {
  const target = (entry: string) => ({ types: typesOf(entry, 'd.cts'), default: codeOf(entry) });
  return {
    name: 'kts-client',
    version: main.version,
    description: 'The Kafka client of kts, with the kafkajs API and schema serializers',
    main: codeOf('client'),
    types: typesOf('client', 'd.cts'),
    typesVersions: { '*': Object.fromEntries(ENTRIES.map((entry) => [entry, [typesOf(entry, 'd.cts')]])) },
    exports: {
      '.': target('client'),
      ...Object.fromEntries(ENTRIES.map((entry) => [`./${entry}`, target(entry)])),
      './package.json': './package.json',
    },
  };
}

/** Copies the alias with its imports of kts redirected. It has no exports map, so the other entry points become files. */
function addAlias(directory: string): void {
  for (const file of filesBelow(ALIAS).filter((name) => /\.[cm]?[jt]s$/.test(name))) {
    const name = path.relative(ALIAS, file);
    const target = name.endsWith('ts') ? typesOf('kafkajs', 'cjs') : codeOf('kafkajs');
    const relative = path
      .relative(path.dirname(name), target)
      .replaceAll(path.sep, '/')
      .replace(/^(?!\.)/, './');
    writeFile(path.join(directory, name), fs.readFileSync(file, 'utf8').replaceAll("'kts/kafkajs'", `'${relative}'`));
  }
  for (const entry of ['client', 'schemas']) {
    writeFile(path.join(directory, `${entry}.js`), `module.exports = require('${codeOf(entry)}');\n`);
    writeFile(path.join(directory, `${entry}.d.ts`), `export * from '${typesOf(entry, 'cjs')}';\n`);
  }
}

function pack(directory: string, fields: { name: string; description: string }, tarball: string): void {
  writeFile(path.join(directory, 'package.json'), `${JSON.stringify({ ...fields, ...commonFields() }, null, 2)}\n`);
  const readme = `# ${fields.name}\n\n${fields.description}. See docs/guides/develop/packaging.md in the kts repository.\n`;
  writeFile(path.join(directory, 'README.md'), readme);
  // A shell is needed on Windows, where npm is a batch file.
  const packed = path.join(directory, execSync('npm pack --silent', { cwd: directory, encoding: 'utf8' }).trim());
  fs.cpSync(packed, tarball);
  fs.rmSync(packed);
  console.log(tarball);
}

const destination = path.resolve(process.env['INIT_CWD'] ?? '.', process.argv[2] ?? path.join(ROOT, 'release'));
const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-client-'));
try {
  await buildCode(directory);
  pack(directory, clientFields(), path.join(destination, `kts-client-${main.version}.tgz`));
  addAlias(directory);
  const description = `The Kafka client of kts ${main.version}, as a replacement for kafkajs`;
  pack(
    directory,
    { ...readJson(ALIAS, 'package.json'), description },
    path.join(destination, `kts-kafkajs-${main.version}.tgz`),
  );
} finally {
  fs.rmSync(directory, { recursive: true });
}
