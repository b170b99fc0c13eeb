/** A hook for `node --import` that resolves `kts`, `kts/client` and `kts/broker` to the sources in this tree. */
import { registerHooks } from 'node:module';

registerHooks({
  resolve(specifier, context, next) {
    const match = /^kts(?:\/(client|broker))?$/.exec(specifier);
    if (match === null) return next(specifier, context);
    return next(new URL(`../../../src/entry/${match[1] ?? 'index'}.ts`, import.meta.url).href, context);
  },
});
