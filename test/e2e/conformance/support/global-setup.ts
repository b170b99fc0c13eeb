/** Installs the programs that the selected conformance tests need, and lists the missing ones after the run. */
import process from 'node:process';
import type { TestProject } from 'vitest/node';
import { installPrograms } from '../../../../scripts/conformance-programs.ts';

export async function setup({ vitest }: TestProject): Promise<() => void> {
  const files = vitest.projects
    .flatMap(({ config }) => config.include)
    .filter((file) => file.includes('/conformance/'));
  const leftOut = installPrograms(files, process.env);
  // That module reads the variables when it is loaded.
  const removeArchive = await (await import('./class-archive.ts')).archiveClasses();
  return () => {
    removeArchive?.();
    for (const line of leftOut) console.log(`left out: ${line}`);
  };
}
