/** A compile cache that workers, their threads and the tests' processes share, so that each module is compiled once. */
import fs from 'node:fs';
import path from 'node:path';

/** Vitest gives each test file a new URL in each run, and Node.js never evicts an entry. */
const MAX_ENTRIES = 20_000;

export function compileCacheDirectory(): string {
  const directory = path.resolve('node_modules/.cache/kts-tests');
  const entries = fs.existsSync(directory) ? fs.readdirSync(directory, { recursive: true, withFileTypes: true }) : [];
  if (entries.length > MAX_ENTRIES) fs.rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  return directory;
}
