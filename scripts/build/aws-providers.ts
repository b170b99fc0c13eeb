/**
 * Bundles the credential providers of the AWS SDK into one CommonJS file, which every build loads on demand. Installed
 * as packages they are many times larger, and they `require` built-in modules, which fails in a service's ESM bundle.
 */
import path from 'node:path';
import type { Plugin } from 'esbuild';
import { ROOT, SOURCE } from './files.ts';
import { buildNodeBundle, builtinStub } from './node-bundle.ts';

export const AWS_PROVIDERS: string = path.join(SOURCE, 'object-store', 's3', 'aws-providers.ts');
export const AWS_BUNDLE = 'aws-providers.cjs';
/** These replace the source file. package.json maps `#aws-providers` to the bundle. */
export const AWS_IMPORT = "import bundle from '#aws-providers'; export const awsProviders = bundle;";
export const AWS_REQUIRE = `export const awsProviders = require('./${AWS_BUNDLE}');`;

const builtins: Plugin = {
  name: 'builtins',
  setup(hooks) {
    hooks.onResolve({ filter: /^node:/ }, ({ path }) => ({ path, namespace: 'builtin' }));
    hooks.onLoad({ filter: /./, namespace: 'builtin' }, builtinStub);
  },
};

/** Returns the files that it has written, and the files whose code they contain. */
export function buildAwsProviders(outdir: string) {
  const contents = `module.exports = require(${JSON.stringify(AWS_PROVIDERS)}).awsProviders;`;
  return buildNodeBundle({
    stdin: { contents, resolveDir: ROOT },
    outfile: path.join(outdir, AWS_BUNDLE),
    banner: { js: "'use strict';" },
    plugins: [builtins],
  });
}
