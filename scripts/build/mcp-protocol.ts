/** Bundles the parts of the official MCP library that `kts mcp` uses. Installed as packages they are many times larger. */
import fs from 'node:fs';
import path from 'node:path';
import type { Plugin } from 'esbuild';
import { DIST, SOURCE } from './files.ts';
import { buildNodeBundle } from './node-bundle.ts';

export const MCP_PROTOCOL: string = path.join(SOURCE, 'addons', 'mcp', 'protocol.ts');
/** Replaces the source file. package.json maps `#mcp-protocol` to the bundle. */
export const MCP_IMPORT = "export { serveProtocol } from '#mcp-protocol';";

/** The library's own shims contain ajv. It validates only the responses to elicitations, which kts never sends. */
const SHIMS = 'export const { process } = globalThis; export class DefaultJsonSchemaValidator {}';

const replacements: Plugin = {
  name: 'replacements',
  setup(hooks) {
    hooks.onResolve({ filter: /^zod(\/v4)?$/ }, () => ({ path: 'zod', external: true }));
    hooks.onResolve({ filter: /\/_shims$/ }, ({ path }) => ({ path, namespace: 'shims' }));
    hooks.onLoad({ filter: /./, namespace: 'shims' }, () => ({ contents: SHIMS }));
    // The library embeds the package content-type for HTTP, without its licence. Without this call, none of it is bundled.
    hooks.onLoad({ filter: /@modelcontextprotocol.*\.mjs$/ }, ({ path }) => ({
      contents: fs.readFileSync(path, 'utf8').replace('require_content_type()', '{}'),
    }));
  },
};

/** Returns the files that it has written, and the files whose code they contain. */
export function buildMcpProtocol() {
  return buildNodeBundle({
    entryPoints: [MCP_PROTOCOL],
    outfile: path.join(DIST, 'addons', 'mcp', 'protocol.js'),
    format: 'esm',
    legalComments: 'none',
    plugins: [replacements],
  });
}
