/** Builds the command line: dist/start.js and dist/oclif.js with all commands, the bundles in dist/quick, and the workers. */
import path from 'node:path';
import process from 'node:process';
import type { Plugin } from 'rolldown';
import { entryFile, filesBelow, NODE_PARTS, SOURCE } from './files.ts';
import { withBuiltins, withErrorNumbers } from './rewrite.ts';
import { buildSingleFiles } from './single-files.ts';
import { buildSplitBundle } from './split-bundle.ts';

type Pages = Readonly<Record<string, string>>;

/**
 * Short commands that scripts and probes run often. Each group has its own copy of the code, without the parts that
 * only other commands use. That saves about a tenth of their time, and adds about 1 MB per group to the package.
 */
const QUICK: Readonly<Record<string, readonly string[]>> = {
  topics: ['topics'],
  admin: ['consumer-groups', 'configs', 'groups', 'get-offsets', 'ready', 'storage'],
  console: ['console-producer', 'console-consumer'],
};
/** These workers run the same code as `kts ui`, `kts schema-registry` and `kts connect`, so they share its chunks. */
const SERVICE_WORKERS = [
  'addons/dashboard/server/dashboard-worker',
  'addons/registry/registry-worker',
  'addons/connect/worker/connect-worker',
];
/** A node's start counts as much as the other frequent scenarios together, which would otherwise split its chunks. */
const NODE_START_WEIGHT = 6;

const TABLE = path.join(SOURCE, 'commands', 'table.ts');
const PAGES = path.join(SOURCE, 'cli', 'oclif', 'pages.ts');
const FILTER = path.join(SOURCE, 'admin', 'records', 'filter', 'filter.ts');
const LIVE_TOP = path.join(SOURCE, 'commands', 'top', 'live.ts');
const NOT_BUNDLED = "Promise.reject(new Error('$1 is not in this bundle'))";

const commandFile = (name: string): string => path.join(SOURCE, 'commands', name, 'command.ts');
const workerFile = (name: string): string => path.join(SOURCE, `${name}.ts`);

/** Renders the help pages at build time, because the renderer takes longer to load than most commands take to run. */
async function renderPages(): Promise<Pages> {
  process.env['FORCE_COLOR'] = '1';
  const { drawPages } = await import('../../src/cli/oclif/draw-page.ts');
  const { ALL_TABLES } = await import('../../src/commands/all-options.ts');
  return drawPages(ALL_TABLES);
}

function rewrite(text: string, file: string, pages: Pages): string {
  if (file === PAGES) return text.replace('= {};', () => `= ${JSON.stringify(pages)};`);
  return withErrorNumbers(withBuiltins(text));
}

function buildAllCommands(pages: Pages): Promise<string[]> {
  return buildSplitBundle({
    entries: {
      start: entryFile('start'),
      oclif: entryFile('oclif'),
      ...Object.fromEntries(SERVICE_WORKERS.map((name) => [name, workerFile(name)])),
    },
    chunkPrefix: 'chunks/',
    frequent: [
      [entryFile('start')],
      ...Array.from({ length: NODE_START_WEIGHT }, () => [commandFile('server-start'), ...NODE_PARTS]),
      [commandFile('schema-registry')],
      [commandFile('sql')],
      [commandFile('grep'), FILTER],
      [commandFile('tail')],
      [commandFile('lag')],
      [commandFile('top'), LIVE_TOP],
    ],
    rewrite: (text, file) => rewrite(text, file, pages),
  });
}

/** The source of dist/quick/NAME.js: `start`, with one command already loaded. */
function quickEntry(name: string): string {
  return `export { start } from ${JSON.stringify(entryFile('start'))};
    import { COMMANDS } from ${JSON.stringify(TABLE)};
    import Command from ${JSON.stringify(commandFile(name))};
    COMMANDS['${name}'] = async () => ({ default: Command });`;
}

function buildQuickGroup(group: string, names: readonly string[], allPages: Pages): Promise<string[]> {
  const pages = Object.fromEntries(Object.entries(allPages).filter(([page]) => names.includes(page.split(' ')[0]!)));
  const idOf = (name: string) => path.join(SOURCE, 'quick', `${name}.js`);
  const sources = new Map(names.map((name) => [idOf(name), quickEntry(name)]));
  const entries: Plugin = {
    name: 'quick',
    resolveId: (id) => (sources.has(id) ? id : null),
    load: (id) => sources.get(id),
  };
  const withoutCommands = (table: string) => table.replace(/import\('\.\/([\w-]+)\/command\.ts'\)/g, NOT_BUNDLED);
  // Only other commands, plugins, or a command line without a known command need these.
  const withoutOverview = (start: string) =>
    start.replace(
      /import\('[^']*\/(aliases|all-options|installed|run-with-plugins|show-help|suggest-command|java-programs|small-heap)\.ts'\)/g,
      NOT_BUNDLED,
    );
  const trim = (text: string, file: string) => (file === entryFile('start') ? withoutOverview(text) : text);
  return buildSplitBundle({
    entries: Object.fromEntries(names.map((name) => [`quick/${name}`, idOf(name)])),
    chunkPrefix: `quick/${group}/`,
    frequent: names.map((name) => [idOf(name)]),
    rewrite: (text, file) => (file === TABLE ? withoutCommands(text) : rewrite(trim(text, file), file, pages)),
    plugins: [entries],
  });
}

/** Bundles each small worker into one file, because resolving chunks delays the start of a thread. */
async function buildWorkers(): Promise<string[]> {
  const services = SERVICE_WORKERS.map(workerFile);
  const entryPoints = filesBelow(SOURCE).filter((file) => file.endsWith('-worker.ts') && !services.includes(file));
  return (await buildSingleFiles({ entryPoints, outbase: SOURCE }, withBuiltins)).written;
}

/** Returns the files that it has written. */
export async function buildCommands(): Promise<string[]> {
  const pages = await renderPages();
  const quick = Object.entries(QUICK).map(([group, names]) => buildQuickGroup(group, names, pages));
  return (await Promise.all([buildAllCommands(pages), ...quick, buildWorkers()])).flat();
}
