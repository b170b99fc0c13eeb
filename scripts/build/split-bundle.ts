/** Builds ES modules that share chunks. It uses Rolldown, because esbuild cannot be told which chunks to create. */
import path from 'node:path';
import { type ModuleInfo, type Plugin, rolldown } from 'rolldown';
import { AWS_IMPORT, AWS_PROVIDERS } from './aws-providers.ts';
import { writeCompact } from './compact.ts';
import { DIST, ROOT } from './files.ts';
import { MCP_IMPORT, MCP_PROTOCOL } from './mcp-protocol.ts';
import { PACKAGE_IMPORTS } from './packages.ts';
import { type Module, planChunks } from './plan-chunks.ts';

export interface SplitBundle {
  /** The source file for each output file, which is named relative to dist and without an extension. It may gain exports. */
  readonly entries: Readonly<Record<string, string>>;
  readonly chunkPrefix: string;
  /** See `ModuleGraph`. */
  readonly frequent: readonly (readonly string[])[];
  readonly rewrite: (text: string, file: string) => string;
  readonly define?: Readonly<Record<string, string>>;
  readonly plugins?: readonly Plugin[];
  /** Whether services may bundle the result again. */
  readonly isPublic?: boolean;
}

/** Node has loaded these before any program starts. */
const PRELOADED = /^(?:buffer|events|fs|module|path|string_decoder|url|util)$/;
const TOP_LEVEL_BUILTIN = /^const [^=]+= \S+ @__PURE__ \S+ \S+getBuiltinModule\(.node:([\w/]+)/gm;
const COMMENT = /^\s*(?:\/\*\*|\*|\/\/).*/gm;

const BUNDLED_SEPARATELY = new Map([
  [AWS_PROVIDERS, AWS_IMPORT],
  [MCP_PROTOCOL, MCP_IMPORT],
]);

const isFile = (id: string): boolean => path.isAbsolute(id);

function describeModule(info: ModuleInfo, bundle: SplitBundle): Module {
  const code = info.code ?? '';
  const loadsBuiltin = code.matchAll(TOP_LEVEL_BUILTIN).some(([, name]) => !PRELOADED.test(name!));
  const loadsPackage = !info.importedIds.every(isFile);
  // Bundlers follow dynamic imports, so one of the broker's would pull the broker into a client's bundle.
  const enlargesBundles = bundle.isPublic === true && info.dynamicallyImportedIds.length > 0;
  return {
    bytes: code.replace(COMMENT, '').length,
    imports: info.importedIds.filter(isFile),
    dynamicImports: info.dynamicallyImportedIds.filter(isFile),
    isPinned: info.isEntry || loadsBuiltin || loadsPackage || enlargesBundles,
  };
}

const HELPER_IMPORT = /^import \{ \w+ as __exportAll \} from "[^"]+";$/m;
const HELPER = `var __exportAll = (getters) => Object.defineProperties({},
  Object.fromEntries(Object.entries(getters).map(([name, get]) => [name, { get, enumerable: true }])));`;

/** Rolldown puts its helper for namespace objects in a chunk of its own, which would cost every start one more file. */
const withInlineHelper = (code: string): string => code.replace(HELPER_IMPORT, HELPER);

/** Returns the files that it has written. */
export async function buildSplitBundle(bundle: SplitBundle): Promise<string[]> {
  const chunkNames = new Map<string, string>();
  const plugin: Plugin = {
    name: 'kts',
    load: (file) => BUNDLED_SEPARATELY.get(file) ?? null,
    transform: (text, file) => (file.endsWith('.ts') ? bundle.rewrite(text, file) : null),
    buildEnd(error) {
      if (error) return;
      const ids = [...this.getModuleIds()].filter(isFile);
      const modules = new Map(ids.map((id) => [id, describeModule(this.getModuleInfo(id)!, bundle)]));
      const chunks = planChunks({ modules, entries: Object.values(bundle.entries), frequent: bundle.frequent });
      for (const [index, chunk] of chunks.entries()) {
        const largest = chunk.reduce((a, b) => (modules.get(b)!.bytes > modules.get(a)!.bytes ? b : a));
        for (const id of chunk) chunkNames.set(id, `${path.parse(largest).name}.${index}`);
      }
    },
  };
  await using build = await rolldown({
    cwd: ROOT,
    input: bundle.entries,
    platform: 'neutral',
    // A module may be imported lazily by one command and statically by another.
    onLog: (level, log, report) => (log.code === 'INEFFECTIVE_DYNAMIC_IMPORT' ? undefined : report(level, log)),
    external: (id) => !id.startsWith('.') && !isFile(id),
    preserveEntrySignatures: 'allow-extension',
    transform: { define: { __KTS_BUILT__: 'true', ...bundle.define } },
    plugins: [...(bundle.plugins ?? []), plugin],
  });
  const { output } = await build.generate({
    chunkFileNames: ({ name }) => `${bundle.chunkPrefix}${name.split('.')[0]}-[hash].js`,
    hashCharacters: 'base36',
    paths: PACKAGE_IMPORTS,
    topLevelVar: true,
    codeSplitting: {
      includeDependenciesRecursively: false,
      groups: [{ debugName: 'planned', name: (id) => chunkNames.get(id) }],
    },
  });
  const chunks = output.filter((file) => file.type === 'chunk');
  return Promise.all(
    chunks.map(({ fileName, code }) => writeCompact(path.join(DIST, fileName), withInlineHelper(code))),
  );
}
