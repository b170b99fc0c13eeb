/**
 * Bundles the packages whose own dependencies are version ranges, so that users run the versions that were tested.
 * An installer may resolve a range to a newer release, or install two copies of a package that keeps global state.
 */
import { isBuiltin } from 'node:module';
import path from 'node:path';
import type { Plugin } from 'esbuild';
import { DIST, readJson } from './files.ts';
import { buildNodeBundle, builtinStub } from './node-bundle.ts';

const BUNDLED_PACKAGES = [
  '@hono/node-server',
  '@hono/zod-openapi',
  '@peculiar/asn1-cms',
  '@peculiar/asn1-pfx',
  '@peculiar/asn1-rsa',
  '@peculiar/asn1-schema',
  '@peculiar/asn1-x509',
  'mysql2',
  'openid-client',
  'pg',
];

const fileNameOf = (name: string): string => name.replace('@', '').replace('/', '-');

/** The specifier that replaces each package's name. package.json maps `#packages/*` to the bundles. */
export const PACKAGE_IMPORTS: Readonly<Record<string, string>> = Object.fromEntries(
  BUNDLED_PACKAGES.map((name) => [name, `#packages/${fileNameOf(name)}`]),
);

/** The database drivers `require` built-in modules, and an ES module has no `require`. */
const requiredBuiltins: Plugin = {
  name: 'required-builtins',
  setup(hooks) {
    hooks.onResolve({ filter: /^[a-z]/ }, ({ path, kind }) =>
      kind === 'require-call' && isBuiltin(path)
        ? { path: `node:${path.replace('node:', '')}`, namespace: 'builtin' }
        : null,
    );
    hooks.onLoad({ filter: /./, namespace: 'builtin' }, builtinStub);
  },
};

/** Returns the files that it has written, and the files whose code they contain. */
export function buildPackages() {
  return buildNodeBundle({
    entryPoints: Object.fromEntries(BUNDLED_PACKAGES.map((name) => [fileNameOf(name), name])),
    outdir: path.join(DIST, 'packages'),
    chunkNames: 'shared-[hash]',
    // The @peculiar packages must share one copy of asn1-schema, in which their classes register.
    splitting: true,
    format: 'esm',
    // pg loads pg-native only on request.
    external: [...Object.keys(readJson('package.json').dependencies), 'pg-native'],
    keepNames: true,
    lineLimit: 160,
    charset: 'utf8',
    legalComments: 'none',
    plugins: [requiredBuiltins],
  });
}
