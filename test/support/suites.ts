/** Decides which test files a run includes. A file's name or folder decides its suite, and a named file always runs. */
import fs from 'node:fs';
import path from 'node:path';

export type Suite = 'main' | 'long' | 'browser' | 'conformance' | 'heavy' | 'containers';

/** Lists the test files below the working directory. */
export function testFiles(): string[] {
  const files = fs.globSync('test/**/*.test.ts', { exclude: ['**/node_modules', '**/fixtures'] });
  return files.map((file) => file.replaceAll(path.sep, '/'));
}

export function suiteOf(file: string): Suite {
  if (file.startsWith('test/e2e/browser/')) return 'browser';
  if (file.startsWith('test/e2e/containers/')) return 'containers';
  // These conformance tests need large libraries, so no command runs them unless they are named.
  if (file.endsWith('.heavy.test.ts')) return 'heavy';
  if (file.startsWith('test/e2e/conformance/')) return 'conformance';
  return file.endsWith('.long.test.ts') ? 'long' : 'main';
}

/** The long, browser and conformance files that `.ci/run` runs. `.ci/run --full` also runs every other one. */
export function shortLevelFiles(): string[] {
  const lines = fs.readFileSync('.ci/short-level.txt', 'utf8').split('\n');
  return lines.map((line) => line.trim()).filter((line) => line !== '' && !line.startsWith('#'));
}

/**
 * Returns the files of a suite, or those that vitest's `filters` match. A filter that matches nothing in that suite
 * selects from the others, and one that matches no file at all is an error.
 */
export function selectFiles(files: readonly string[], suite: Suite, filters: readonly string[]): string[] {
  const isInSuite = (file: string) => suiteOf(file) === suite;
  if (filters.length === 0) return files.filter(isInSuite);
  const selected = filters.flatMap((filter) => {
    const relative = path.relative('.', filter.replace(/:\d+$/, '')).replaceAll(path.sep, '/');
    const text = `${relative}${filter.endsWith('/') ? '/' : ''}`.toLowerCase();
    const matches = files.filter((file) => file.toLowerCase().includes(text));
    if (matches.length === 0) throw new Error(`no test file matches '${filter}'; slow files end in .long.test.ts`);
    return matches.some(isInSuite) && !text.endsWith('.test.ts') ? matches.filter(isInSuite) : matches;
  });
  return [...new Set(selected)];
}
