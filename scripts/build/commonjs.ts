/**
 * Builds the library as CommonJS: for loaders that cannot `require` ES modules, such as Jest, and for the client package.
 *
 * The result has no `import()`, which Jest rejects. It has no chunks either: after `jest.resetModules()`, a chunk that
 * is loaded late would get second copies of the classes.
 */
import path from 'node:path';
import type { BuildOptions } from 'esbuild';
import { AWS_BUNDLE, AWS_PROVIDERS, AWS_REQUIRE, buildAwsProviders } from './aws-providers.ts';
import { DIST, ROOT, readJson, writeFile } from './files.ts';
import { exportsOf, LIBRARY_DEFINES, RE2_LOADER, rewriteForLibrary } from './library.ts';
import { buildSingleFiles } from './single-files.ts';

export const COMMONJS: BuildOptions = {
  format: 'cjs',
  packages: 'bundle',
  external: [`./${AWS_BUNDLE}`],
  mainFields: ['module', 'main'],
  supported: { 'dynamic-import': false },
  define: { ...LIBRARY_DEFINES, 'import.meta.url': 'undefined' },
  banner: { js: "'use strict';" },
};

export function rewriteForCommonJs(text: string, file: string): string {
  if (file === AWS_PROVIDERS) return AWS_REQUIRE;
  return file === RE2_LOADER ? "export const loadRe2 = () => require('re2js');" : rewriteForLibrary(text, file);
}

/** Returns the text of an entry point. Its exports can be stubbed, and Node can find their names for `import`. */
async function entryText(bundle: string, entry: string): Promise<string> {
  const exported = await exportsOf(entry);
  const names = exported.filter((name) => name !== 'default' && name !== 'module.exports');
  return [
    "'use strict';",
    `const api = require('./${bundle}.cjs').${entry}();`,
    "Object.defineProperty(exports, '__esModule', { value: true });",
    ...(exported.includes('default') ? ["Object.defineProperty(exports, 'default', { value: exports });"] : []),
    ...names.map((name) => `exports.${name} = api.${name};`),
    '',
  ].join('\n');
}

/** Writes the code of all `entries` to one file, and a small file for each that evaluates only that entry point. */
export async function buildSharedFile(
  bundle: string,
  entries: readonly string[],
  options: BuildOptions & { outdir: string },
) {
  const contents = entries.map((name) => `exports.${name} = () => require('./src/entry/${name}.ts');`).join('\n');
  const output = { entryNames: bundle, outExtension: { '.js': '.cjs' } };
  const stdin = { contents, resolveDir: ROOT };
  const { written, inputs } = await buildSingleFiles({ ...COMMONJS, ...output, stdin, ...options }, rewriteForCommonJs);
  for (const name of entries)
    written.push(writeFile(path.join(options.outdir, `${name}.cjs`), await entryText(bundle, name)));
  return { written, inputs };
}

/** Builds dist/cjs, and returns the files that it has written and the files whose code they contain. */
export async function buildCommonJs() {
  const outdir = path.join(DIST, 'cjs');
  // These are included, because they have no CommonJS build.
  const isIncluded = (name: string) => ['jose', '@rgrove/parse-xml'].includes(name);
  const packages = Object.keys(readJson('package.json').dependencies).filter((name) => !isIncluded(name));
  const external = [...packages, `./${AWS_BUNDLE}`];
  const entries = ['index', 'kafkajs', 'schemas', 'plugin', 'connect', 'testing'];
  const { written, inputs } = await buildSharedFile('library', entries, { outdir, external });
  const aliases = ['client', 'broker'].map((name) =>
    writeFile(path.join(outdir, `${name}.cjs`), "module.exports = require('./index.cjs');\n"),
  );
  const aws = await buildAwsProviders(outdir);
  return { written: [...written, ...aws.written, ...aliases], inputs: [...inputs, ...aws.inputs] };
}
