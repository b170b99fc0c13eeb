/** Bundles entry points that share no chunks, each into one file. */
import fs from 'node:fs';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { writeCompact } from './compact.ts';
import { DIST, ROOT } from './files.ts';

/** esbuild wraps each lazily evaluated module in a function that repeats its path and the file's strict mode. */
function shortenWrappers(code: string): string {
  return code.replace(/(?<=__esm\(\{\s+)"[^"]+"\(\) \{(\s+"use strict";)?/g, 'init() {');
}

/** Returns the files that it has written, and the files whose code they contain. */
export async function buildSingleFiles(options: BuildOptions, rewrite: (text: string, file: string) => string) {
  const rewriting: Plugin = {
    name: 'rewrite',
    setup(hooks) {
      hooks.onLoad({ filter: /\.ts$/ }, ({ path }) => ({
        contents: rewrite(fs.readFileSync(path, 'utf8'), path),
        loader: 'ts',
      }));
    },
  };
  const { outputFiles, metafile } = await build({
    absWorkingDir: ROOT,
    outdir: DIST,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    packages: 'external',
    // Inlines constants across modules.
    minifySyntax: true,
    logLevel: 'warning',
    ...options,
    define: { __KTS_BUILT__: 'true', ...options.define },
    plugins: [...(options.plugins ?? []), rewriting],
    write: false,
    metafile: true,
  });
  const written = await Promise.all(outputFiles.map(({ path, text }) => writeCompact(path, shortenWrappers(text))));
  return { written, inputs: Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs)) };
}
