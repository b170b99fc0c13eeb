/**
 * Finds the files and packages that are installed with kts. A service may have bundled this code, and bundlers remove
 * `import.meta.url` or replace it with a path of the build machine, so the library reads it only here.
 */
import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

/** Returns the path of the file that holds this code, as far as the module system knows it. */
export function ownFile(): string | undefined {
  // esbuild does not warn about `import.meta` within `try`.
  try {
    return fileURLToPath(import.meta.url);
  } catch {
    return typeof __filename === 'string' ? path.resolve(__filename) : undefined;
  }
}

/** Returns a `require` that bundlers do not follow. It finds the packages next to kts, or next to the bundle. */
export function installedPackages(): NodeJS.Require {
  const own = ownFile();
  const existing = [own, process.argv[1]].find((file) => file !== undefined && fs.existsSync(file));
  return createRequire(fs.realpathSync(existing ?? process.execPath));
}
