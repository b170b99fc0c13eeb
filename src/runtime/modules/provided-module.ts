/** Lets a user's modules be TypeScript, and import objects of the running program by a package name. */
import { readFileSync } from 'node:fs';
import { registerHooks, stripTypeScriptTypes } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { withoutWarnings } from './experimental-module.ts';

const provided = new Set<string>();

/**
 * Makes `specifier` resolve to an ES module with these exports. An installed copy of the package would have its own
 * classes, which `instanceof` does not recognize.
 */
export function provideModule(specifier: string, exports: object): void {
  if (provided.has(specifier)) return;
  provided.add(specifier);
  Object.assign(globalThis, { [Symbol.for(specifier)]: exports });
  const source = `export const { ${Object.keys(exports).join(', ')} } = globalThis[Symbol.for(${JSON.stringify(specifier)})];`;
  const url = `data:text/javascript,${encodeURIComponent(source)}`;
  registerHooks({
    resolve: (name, context, next) => (name === specifier ? { url, shortCircuit: true } : next(name, context)),
  });
}

/** Loads the TypeScript files below a real path as ES modules, also where Node does not: before 22.18, and in node_modules. */
export function allowTypeScript(directory: string): void {
  const prefix = pathToFileURL(`${directory}/`).href;
  if (provided.has(prefix)) return;
  provided.add(prefix);
  registerHooks({
    load(url, context, next) {
      if (!url.startsWith(prefix) || !/\.m?ts$/.test(url)) return next(url, context);
      const source = withoutWarnings(() => stripTypeScriptTypes(readFileSync(fileURLToPath(url), 'utf8')));
      return { format: 'module', source, shortCircuit: true };
    },
  });
}
