// Builds dist/ as split ES modules, so that a command loads only the start chunk, its own file and what they share.
// Frequent commands are also built as single programs in dist/quick, because loading fifty small chunks takes a third
// of their time.
//
//  node scripts/build.mjs [--types] [--clean]
//
// `--types` adds the declarations and the CommonJS library, which only the package needs. Files of the previous build
// are kept, because a running node may still load them, and older files are removed. `--clean` removes everything
// first.
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const root = path.dirname(path.dirname(fileURLToPath(import.meta.url)));
const source = path.join(root, 'src');
const target = path.join(root, 'dist');
const listPath = path.join(target, '.files.json');
const TABLE = path.join(source, 'commands', 'table.ts');
const QUICK = [
  'topics',
  'console-producer',
  'console-consumer',
  'consumer-groups',
  'storage',
  'server-start',
  'ready',
  'metadata-shell',
  'dump-log',
  'configs',
  'groups',
  'get-offsets',
  'cluster',
  'schema-registry',
];
const flags = new Set(process.argv.slice(2));

/** Returns the name that the bundler's metafile has for a file, which uses slashes on every platform. */
const inputName = (file) => path.relative(root, file).replaceAll(path.sep, '/');

function filesBelow(directory) {
  if (!fs.existsSync(directory)) return [];
  return fs
    .readdirSync(directory, { recursive: true })
    .map((name) => path.join(directory, name))
    .filter((name) => name.endsWith('.ts'));
}

const entryFile = (name) => path.join(source, 'entry', `${name}.ts`);

/** The entry points of the split bundle: dist/start.js, and dist/commands/NAME.js for each command. */
function entryPoints() {
  const commands = filesBelow(path.join(source, 'commands')).filter((file) => path.basename(file) === 'command.ts');
  return [
    { in: entryFile('start'), out: 'start' },
    ...commands.map((file) => ({ in: file, out: `commands/${path.basename(path.dirname(file))}` })),
  ];
}

const OPTIONS = {
  absWorkingDir: root,
  outdir: 'dist',
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node22',
  packages: 'external',
  define: { __KTS_BUILT__: 'true' },
  legalComments: 'none',
  logLevel: 'warning',
  metafile: true,
};

const outputsOf = ({ metafile }) =>
  Object.keys(metafile.outputs).map((name) => path.relative(target, path.resolve(root, name)));

/** Renders the help pages at build time, because the renderer takes longer to load than most commands take to run. */
async function drawnPages() {
  process.env.FORCE_COLOR = '1';
  const { drawPages } = await import('../src/console/oclif/draw-page.ts');
  const { ALL_TABLES } = await import('../src/commands/all-options.ts');
  return drawPages(ALL_TABLES);
}

function fillPages(hooks, pages) {
  hooks.onLoad({ filter: /[\\/]oclif[\\/]pages\.ts$/ }, ({ path: file }) => {
    const contents = fs.readFileSync(file, 'utf8').replace('= {};', () => `= ${JSON.stringify(pages)};`);
    return { contents, loader: 'ts' };
  });
}

/**
 * Splitting creates a chunk for each set of entries that share a module. That yields dozens of tiny chunks, each
 * costing a millisecond to load. Chunks below this size are merged if they import nothing else.
 */
const SMALL_CHUNK_BYTES = 6 * 1024;
const CHEAP_MODULES = new Set(['node:path', 'node:buffer', 'node:util', 'node:url', 'node:string_decoder']);

function commonModules({ inputs, outputs }) {
  const small = Object.values(outputs).filter(({ entryPoint, bytes }) => !entryPoint && bytes < SMALL_CHUNK_BYTES);
  const common = new Set(small.flatMap((output) => Object.keys(output.inputs)));
  // The help pages are filled in later, and are then larger than any other module.
  common.delete('src/console/oclif/pages.ts');
  return closed(common, inputs, ({ path: file, external }) => external && CHEAP_MODULES.has(file)).sort();
}

/** Returns the largest subset of the modules that imports only itself and what `isAllowed` accepts. */
function closed(modules, inputs, isAllowed) {
  const isOutside = (one) => one.kind !== 'dynamic-import' && !modules.has(one.path) && !isAllowed(one);
  for (let before = -1; before !== modules.size; ) {
    before = modules.size;
    for (const file of [...modules]) if (inputs[file].imports.some(isOutside)) modules.delete(file);
  }
  return [...modules];
}

/** Makes every module import the common modules, so that they end up in one shared chunk. */
function commonChunk(modules) {
  const name = 'kts-common';
  return {
    name,
    setup(setup) {
      setup.onResolve({ filter: /^kts-common$/ }, () => ({ path: name, namespace: name, sideEffects: true }));
      setup.onLoad({ filter: /.*/, namespace: name }, () => ({
        contents: modules.map((file) => `import ${JSON.stringify(`./${file}`)};`).join('\n'),
        resolveDir: root,
      }));
    },
  };
}

async function bundle(entryPoints, pages) {
  const names = { entryNames: '[dir]/[name]', chunkNames: 'chunks/[name]-[hash]' };
  const options = { ...OPTIONS, ...names, outbase: 'src', entryPoints };
  const first = await build({ ...options, write: false });
  const withPages = { name: 'pages', setup: (hooks) => fillPages(hooks, pages) };
  const plugins = [commonChunk(commonModules(first.metafile)), withPages];
  return outputsOf(await build({ ...options, inject: ['kts-common'], plugins }));
}

/** Returns the file and its transitive static imports. With `later`, dynamic imports are included. */
function loadedWith(file, inputs, { later = false, seen = new Set() } = {}) {
  if (seen.has(file)) return seen;
  seen.add(file);
  for (const { path: to, kind, external } of inputs[file].imports) {
    if (!external && (later || kind === 'import-statement')) loadedWith(to, inputs, { later, seen });
  }
  return seen;
}

/**
 * Builds the library entry points. They share their classes with each other, but no chunk with the commands, which
 * would fragment them. Lazily loaded modules import everything loaded before them (see `singleBundlePlugin`).
 */
async function library() {
  const names = { entryNames: '[name]', chunkNames: 'chunks/library-[hash]' };
  const entryPoints = ['index', 'client', 'broker'].map(entryFile);
  const options = { ...OPTIONS, ...SHORT, ...names, entryPoints };
  const { metafile } = await build({ ...options, write: false });
  const of = (name, later) => loadedWith(`src/entry/${name}.ts`, metafile.inputs, { later });
  const [client, broker] = [of('client', false), of('broker', false)];
  const sets = { client, broker, both: new Set([...client].filter((file) => broker.has(file))) };
  const [ofClient, ofBroker] = [of('client', true), of('broker', true)];
  const before = (file) => (!ofClient.has(file) ? 'broker' : ofBroker.has(file) ? 'both' : 'client');
  const plugin = (mostly) => ({
    name: 'library',
    setup(hooks) {
      const virtual = { namespace: 'library', sideEffects: true };
      hooks.onResolve({ filter: /^library:/ }, ({ path: name }) => ({
        ...virtual,
        path: name.slice('library:'.length),
      }));
      hooks.onLoad({ filter: /.*/, namespace: 'library' }, ({ path: name }) => ({
        contents: [...sets[name], ...(name === 'broker' ? mostly : [])].map(importOf).join('\n'),
        resolveDir: root,
      }));
      hooks.onLoad({ filter: /\.ts$/ }, ({ path: file }) => {
        const name = inputName(file);
        const own = withLoaded(file, fs.readFileSync(file, 'utf8'), sets.both);
        if (!onDemandOf(metafile.inputs).has(name) || sets.both.has(name)) return { contents: own, loader: 'ts' };
        const earlier = LOADED_AFTER[name] === undefined ? '' : importOf(LOADED_AFTER[name]);
        return { contents: `import 'library:${before(name)}';${earlier}\n${own}`, loader: 'ts' };
      });
    },
  });
  const { metafile: torn } = await build({ ...options, write: false, plugins: [plugin([])] });
  return outputsOf(
    await build({ ...options, plugins: [plugin(scattered(torn, MOSTLY_LOADED['server-start'], broker))] }),
  );
}

/** Builds these entry points on their own, because shared chunks would fragment `kts/client` and slow its loading. */
async function separateLibraries() {
  const entryPoints = ['kafkajs', 'schemas'].map(entryFile);
  return outputsOf(await build({ ...OPTIONS, ...SHORT, splitting: false, entryPoints }));
}

/** Makes `kts/plugin` import `kts/client` instead of containing it, so that both have the same classes. */
function sharedClient(file) {
  const external = () => ({ path: file, external: true });
  return { name: 'shared-client', setup: (hooks) => hooks.onResolve({ filter: /^\.\/client\.ts$/ }, external) };
}

async function pluginLibrary() {
  const plugins = [sharedClient('./client.js')];
  return outputsOf(
    await build({ ...OPTIONS, ...SHORT, splitting: false, entryPoints: [entryFile('plugin')], plugins }),
  );
}

const importOf = (file) => `import ${JSON.stringify(path.join(root, file))};`;

function onDemandOf(inputs) {
  const imports = Object.values(inputs).flatMap((input) => input.imports);
  return new Set(
    imports.filter(({ kind, external }) => !external && kind === 'dynamic-import').map(({ path: to }) => to),
  );
}

/** Bundles each worker into one file, because resolving chunks delays the start of a thread. */
async function workers() {
  const entryPoints = filesBelow(source).filter((file) => file.endsWith('-worker.ts'));
  return outputsOf(await build({ ...OPTIONS, splitting: false, outbase: 'src', entryPoints }));
}

/** Bundles the dashboard's browser code, which src/web/server/assets.ts serves. */
async function browserCode() {
  const entryPoints = ['app.tsx', 'icon.svg'].map((name) => path.join(source, 'web', 'ui', name));
  const browser = { platform: 'browser', target: 'es2022', packages: 'bundle', splitting: false, minify: true };
  const files = { outdir: 'dist/web', loader: { '.svg': 'copy' }, charset: 'utf8' };
  return outputsOf(await build({ ...OPTIONS, ...browser, ...files, entryPoints }));
}

/**
 * Rewrites the command table for a single-command program, with that command preloaded. Other commands use
 * dist/start.js.
 */
function tableOf(command) {
  const text = fs.readFileSync(TABLE, 'utf8');
  const loads = text.replace(/import\('\.\/([\w-]+)\/command\.ts'\)/g, (_, name) =>
    name === command
      ? 'Promise.resolve({ default: Quick })'
      : `Promise.reject(new Error('${name} is not in this bundle'))`,
  );
  return `import Quick from './${command}/command.ts';\n${loads}`;
}

const BUILTIN_IMPORT = /^import ([^;']*) from '(node:[^']+)';$/gm;

/**
 * Replaces imports of built-in modules with getBuiltinModule. An import evaluates all their exports, which loads
 * further modules: 5 ms for `node:fs` and `node:util`.
 */
function withBuiltins(text) {
  return text.replace(BUILTIN_IMPORT, (line, clause, name) => {
    if (clause.startsWith('type ')) return line;
    const [, whole, , named = ''] = /^(\w+)?(, )?(?:\{([^}]*)\})?$/.exec(clause);
    const values = named.split(',').map((part) => part.trim());
    const picked = values.filter((part) => part !== '' && !part.startsWith('type '));
    const module = `/* @__PURE__ */ globalThis.process.getBuiltinModule('${name}')`;
    const lines = whole === undefined ? [] : [`const ${whole} = ${module};`];
    if (picked.length > 0)
      lines.push(`const { ${picked.map((part) => part.replace(' as ', ': ')).join(', ')} } = ${module};`);
    return lines.join(' ');
  });
}

const IMPORT_ON_DEMAND = /(?<!typeof )\bimport\('(\.[^']+\.ts)'\)(?!\.[A-Z])/g;

/** Turns dynamic imports of already loaded modules into static ones, so that they do not get a chunk of their own. */
function withLoaded(file, text, before) {
  const found = [];
  const own = text.replace(IMPORT_ON_DEMAND, (whole, specifier) => {
    if (!before.has(inputName(path.resolve(path.dirname(file), specifier)))) return whole;
    found.push(`import * as loaded${found.length} from '${specifier}';`);
    return `Promise.resolve(loaded${found.length - 1})`;
  });
  return `${found.join(' ')}${own}`;
}

/** Maps a module that a node loads late to a module that is always loaded before it. */
const LOADED_AFTER = {
  'src/controller/handlers/controller-handlers.ts': 'src/server/controller/controller-node.ts',
  'src/broker/handlers/admin-apis.ts': 'src/server/broker/broker-node.ts',
  'src/server/broker/coordinating-broker.ts': 'src/broker/handlers/admin-apis.ts',
};

/**
 * The bundler creates one chunk per set of files that the same entries reach. Making each lazily loaded module import
 * everything loaded before it keeps that code in one chunk.
 */
function singleBundlePlugin(command, { before, onDemand, pages }) {
  return {
    name: 'single-bundle',
    setup(hooks) {
      fillPages(hooks, Object.fromEntries(Object.entries(pages).filter(([name]) => name.split(' ')[0] === command)));
      const virtual = { namespace: 'quick', sideEffects: true };
      hooks.onResolve({ filter: /^quick:/ }, ({ path: name }) => ({ ...virtual, path: name }));
      hooks.onLoad({ filter: /.*/, namespace: 'quick' }, ({ path: name }) => {
        const all = [...before].map(importOf).join('\n');
        const start = `export { start } from ${JSON.stringify(entryFile('start'))};\n`;
        return { contents: name === 'quick:entry' ? start : all, resolveDir: root };
      });
      hooks.onLoad({ filter: /\.ts$/ }, ({ path: file }) => {
        if (file === TABLE) return { contents: withBuiltins(tableOf(command)), loader: 'ts' };
        const own = withLoaded(file, withBuiltins(fs.readFileSync(file, 'utf8')), before);
        const name = inputName(file);
        if (!onDemand.has(name)) return { contents: own, loader: 'ts' };
        const earlier = LOADED_AFTER[name] === undefined ? '' : importOf(LOADED_AFTER[name]);
        return { contents: `import 'quick:before';${earlier}\n${own}`, loader: 'ts' };
      });
    },
  };
}

/** Minifies, because Node parses a whole file before it runs it. Names and short lines are kept for stack traces. */
const SHORT = { minifyWhitespace: true, minifySyntax: true, lineLimit: 160 };

async function quickProgram(command, pages) {
  const names = { entryNames: 'quick/[name]', chunkNames: `quick/${command}-[hash]` };
  const options = { ...OPTIONS, ...SHORT, ...names, entryPoints: [{ in: 'quick:entry', out: command }] };
  const nothing = { before: new Set(), onDemand: new Set(), pages };
  const { metafile } = await build({ ...options, write: false, plugins: [singleBundlePlugin(command, nothing)] });
  const before = loadedWith('src/entry/start.ts', metafile.inputs);
  const onDemand = new Set([...onDemandOf(metafile.inputs)].filter((file) => !before.has(file)));
  const bundleOptions = () => ({ ...options, plugins: [singleBundlePlugin(command, { before, onDemand, pages })] });
  if (MOSTLY_LOADED[command] !== undefined) {
    const { metafile: torn } = await build({ ...bundleOptions(), write: false });
    for (const file of scattered(torn, MOSTLY_LOADED[command], before)) before.add(file);
  }
  return outputsOf(await build(bundleOptions()));
}

/** Modules that are imported lazily but needed by almost every run of the command. */
const MOSTLY_LOADED = {
  'server-start': ['src/server/broker/broker-node.ts', 'src/server/controller/controller-node.ts'],
};

/** Returns the modules in the small chunks that these files load, if they import only each other. */
function scattered({ inputs, outputs }, files, before) {
  const chunks = new Set(Object.keys(outputs).filter((name) => files.includes(outputs[name].entryPoint)));
  for (const name of chunks) {
    for (const { path: to, kind } of outputs[name].imports)
      if (kind === 'import-statement' && outputs[to]) chunks.add(to);
  }
  const small = [...chunks].filter((name) => outputs[name].bytes < SMALL_CHUNK_BYTES && !outputs[name].entryPoint);
  const modules = new Set(small.flatMap((name) => Object.keys(outputs[name].inputs)));
  return closed(modules, inputs, ({ path: to, external }) => external || before.has(to));
}

async function quickPrograms(pages) {
  return (await Promise.all(QUICK.map((name) => quickProgram(name, pages)))).flat();
}

/**
 * Builds the library for loaders that cannot `require` ES modules, such as jest. It is one file, so that error classes
 * are identical across entry points. Node itself uses the ES modules (`module-sync` in package.json).
 */
async function commonJs() {
  const importMetaUrl = 'kts_import_meta_url';
  const target = path.join('dist', 'cjs');
  const { splitting: _, outdir: __, ...options } = OPTIONS;
  const common = {
    ...options,
    format: 'cjs',
    outdir: target,
    outExtension: { '.js': '.cjs' },
    define: { ...OPTIONS.define, 'import.meta.url': importMetaUrl },
    banner: { js: `const ${importMetaUrl} = require('node:url').pathToFileURL(__filename).href;` },
  };
  await build({ ...common, entryPoints: ['index', 'kafkajs', 'schemas'].map(entryFile) });
  await build({ ...common, entryPoints: [entryFile('plugin')], plugins: [sharedClient('./client.cjs')] });
  for (const name of ['client', 'broker']) {
    fs.writeFileSync(path.join(root, target, `${name}.cjs`), "module.exports = require('./index.cjs');\n");
  }
}

function removeOlder(written) {
  const last = fs.existsSync(listPath) ? JSON.parse(fs.readFileSync(listPath, 'utf8')) : [];
  const keep = new Set([...written, ...last, '.files.json']);
  for (const entry of fs.readdirSync(target, { recursive: true, withFileTypes: true })) {
    const file = path.join(entry.parentPath ?? entry.path, entry.name);
    const name = path.relative(target, file);
    if (entry.isFile() && !keep.has(name) && !name.startsWith(`types${path.sep}`)) fs.rmSync(file);
  }
  fs.writeFileSync(listPath, JSON.stringify(written));
}

function fail(error) {
  if (error.errors === undefined) console.error(error);
  process.exit(1);
}

function emitTypes() {
  const compiler = path.join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  fs.rmSync(path.join(target, 'types'), { recursive: true, force: true });
  const result = spawnSync(process.execPath, [compiler, '-p', 'tsconfig.types.json'], { cwd: root, stdio: 'inherit' });
  if (result.status !== 0) process.exit(result.status ?? 1);
  const kept = reachableTypes();
  for (const file of filesBelow(path.join(target, 'types'))) if (!kept.has(file)) fs.rmSync(file);
  for (const [file, text] of kept) {
    fs.writeFileSync(file, text);
    // With `module: node16`, a CommonJS program accepts only declarations with a CommonJS extension.
    fs.writeFileSync(file.replace(/\.ts$/, '.cts'), text.replace(RELATIVE_IMPORT, '$1$2.cjs$1'));
  }
}

const RELATIVE_IMPORT = /(['"])(\.{1,2}\/[^'"]+)\.[jt]s\1/g;

/** Returns the declarations that are reachable from the entry points. The compiler emits one for every source file. */
function reachableTypes() {
  const found = new Map();
  const ahead = ['index', 'client', 'broker', 'kafkajs', 'schemas', 'plugin'].map((name) =>
    path.join(target, 'types', 'entry', `${name}.d.ts`),
  );
  for (const file of ahead) {
    if (found.has(file)) continue;
    const text = fs.readFileSync(file, 'utf8');
    for (const [, , name] of text.matchAll(RELATIVE_IMPORT)) ahead.push(path.join(path.dirname(file), `${name}.d.ts`));
    // The compiler leaves `./x.ts` in declarations; nodenext wants the name of the file that runs.
    found.set(file, text.replace(RELATIVE_IMPORT, '$1$2.js$1'));
  }
  return found;
}

if (flags.has('--clean')) fs.rmSync(target, { recursive: true, force: true });
fs.mkdirSync(target, { recursive: true });
const entries = entryPoints();
// The bundler prints its own errors.
async function buildAll() {
  const pages = await drawnPages();
  return (
    await Promise.all([
      bundle(entries, pages),
      library(),
      separateLibraries(),
      pluginLibrary(),
      quickPrograms(pages),
      workers(),
      browserCode(),
    ])
  ).flat();
}
const written = await buildAll().catch(fail);
if (flags.has('--clean')) fs.rmSync(listPath, { force: true });
else removeOlder(written);
if (flags.has('--types')) {
  await commonJs().catch(fail);
  emitTypes();
}
