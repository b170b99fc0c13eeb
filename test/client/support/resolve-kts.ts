/**
 * A hook for `node --import` that resolves `kts` and its entry points to this checkout: to the build, or to the
 * sources if KTS_SOURCE is set.
 */
import { registerHooks } from 'node:module';
import process from 'node:process';

registerHooks({
  resolve(specifier, context, next) {
    const match = /^kts(?:\/(client|broker|testing))?$/.exec(specifier);
    if (match === null) return next(specifier, context);
    const name = match[1] ?? 'index';
    const file = process.env['KTS_SOURCE'] ? `src/entry/${name}.ts` : `dist/${name}.js`;
    return next(new URL(`../../../${file}`, import.meta.url).href, context);
  },
});
