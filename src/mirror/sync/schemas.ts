/** Imports the schemas of the source's registry into the target's, with the same ids and versions. */
import { counted } from '../../base/plural.ts';
import { note, type Problem } from '../problems.ts';
import type { MirrorOptions } from '../settings.ts';

/** Returns a step that imports only if the source has changed, or if `isFinal` is set. */
export function schemaSync({ registries, report }: MirrorOptions): (isFinal: boolean) => Promise<Problem[]> {
  let last = '';
  const warnings = new Set<string>();
  return async (isFinal) => {
    if (registries === undefined) return [];
    const { exportSchemas } = await import('../../admin/schemas/export.ts');
    const { importSchemas } = await import('../../admin/schemas/import.ts');
    const file = await exportSchemas(registries.source);
    const text = JSON.stringify(file);
    if (isFinal || text !== last) {
      const { imported } = await importSchemas(registries.target, file, {
        isDryRun: false,
        warn: (line) => warnings.add(line),
      });
      if (imported > 0) report(`imported ${counted(imported, 'schema version')}`);
      last = text;
    }
    return [...warnings].map(note);
  };
}
