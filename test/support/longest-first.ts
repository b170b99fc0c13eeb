/**
 * Orders the test files. The named slow files start first, so that none runs alone at the end. Files that share modules
 * run last and consecutively, because another file in between would end their worker.
 */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

export function longestFirst(names: readonly string[]): typeof BaseSequencer {
  const place = ({ moduleId }: TestSpecification): number => {
    const at = names.findIndex((name) => moduleId.endsWith(name));
    return at < 0 ? names.length : at;
  };
  return class extends BaseSequencer {
    override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
      const sorted = await super.sort(files);
      const isSharing = ({ project }: TestSpecification): number => (project.config.isolate ? 0 : 1);
      return sorted.sort((a, b) => isSharing(a) - isSharing(b) || place(a) - place(b));
    }
  };
}
