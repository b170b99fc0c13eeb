/** Decides which test files a run includes. A file's name or folder decides its suite, and a named file always runs. */
import path from 'node:path';

export type Suite = 'main' | 'long' | 'browser' | 'conformance';

export function suiteOf(file: string): Suite {
  if (file.startsWith('test/e2e/browser/')) return 'browser';
  if (file.startsWith('test/e2e/conformance/')) return 'conformance';
  return file.endsWith('.long.test.ts') ? 'long' : 'main';
}

/**
 * Returns the files of `suites`, or those that vitest's `filters` match. A filter that matches nothing in these suites
 * selects from the others, and one that matches no file at all is an error.
 */
export function selectFiles(files: readonly string[], suites: readonly Suite[], filters: readonly string[]): string[] {
  const isInSuites = (file: string) => suites.includes(suiteOf(file));
  if (filters.length === 0) return files.filter(isInSuites);
  const selected = filters.flatMap((filter) => {
    const relative = path.relative('.', filter.replace(/:\d+$/, '')).replaceAll(path.sep, '/');
    const text = `${relative}${filter.endsWith('/') ? '/' : ''}`.toLowerCase();
    const matches = files.filter((file) => file.toLowerCase().includes(text));
    if (matches.length === 0) throw new Error(`no test file matches '${filter}'; slow files end in .long.test.ts`);
    return matches.some(isInSuites) && !text.endsWith('.test.ts') ? matches.filter(isInSuites) : matches;
  });
  return [...new Set(selected)];
}
