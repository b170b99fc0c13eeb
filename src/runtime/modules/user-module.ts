/** Loads a JavaScript module that the user has named in a configuration file. */
import { pathToFileURL } from 'node:url';

/** Returns the module's default export. `path` must be absolute. */
export async function importUserModule(path: string): Promise<unknown> {
  return (await import(pathToFileURL(path).href)).default;
}
