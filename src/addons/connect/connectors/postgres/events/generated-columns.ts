/**
 * The advice for a table whose changes lack generated columns. Since PostgreSQL 18, updates and deletes fail if such a
 * column is part of the replica identity, so no message may simply advise REPLICA IDENTITY FULL.
 */
import type { AbsentColumn, Generation } from '../catalog.ts';

const PUBLISH = 'set publish_generated_columns = stored';

/** Returns the steps that give `target` a wider replica identity without harming the application. */
export function identityAdvice(absent: readonly AbsentColumn[], target: string): string {
  const has = (wanted: Generation | null): boolean => absent.some(({ generation }) => generation === wanted);
  if (has('virtual')) {
    return `the table's virtual columns would make updates fail with REPLICA IDENTITY FULL, so do without the column, or cover it with REPLICA IDENTITY USING INDEX on ${target}`;
  }
  const full = `set REPLICA IDENTITY FULL on ${target}`;
  if (!has('stored') && !has(null)) return full;
  const steps = has('stored') ? `${PUBLISH} and remove any column list` : 'remove any column list';
  return `${steps} in every publication of the table, and only then ${full}`;
}

/** Returns `step`, preceded by the alternative of publishing the columns if PostgreSQL can do that. */
export function orPublish(columns: readonly AbsentColumn[], step: string): string {
  return columns.every(({ generation }) => generation === 'stored')
    ? `${PUBLISH} on the publication, or ${step}`
    : step;
}

/** pgoutput decodes a change with the publication of its time, so the changes in the slot keep lacking the columns. */
export function generatedKeyAdvice(columns: readonly AbsentColumn[]): string {
  return (
    `${orPublish(columns, 'choose other columns with message.key.columns')}; if the replication slot exists, ` +
    "also drop it, reset the connector's offsets and empty the table's topic"
  );
}
