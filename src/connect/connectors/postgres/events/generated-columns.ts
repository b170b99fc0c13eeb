/**
 * The advice for a table whose changes lack generated columns. Since PostgreSQL 18, updates and deletes fail if such a
 * column is part of the replica identity, so no message may simply advise REPLICA IDENTITY FULL.
 */
import type { AbsentColumn } from '../catalog.ts';

const PUBLISH = 'set publish_generated_columns = stored on the publication';

/** Returns the steps that give the table the full replica identity without harming the application. */
export function fullIdentityAdvice(absent: readonly AbsentColumn[]): string {
  const virtual = absent.find(({ generation }) => generation === 'virtual');
  const full = 'set REPLICA IDENTITY FULL';
  if (virtual !== undefined) {
    return `drop the virtual column ${virtual.name}, which would make updates fail, ${PUBLISH}, and only then ${full}`;
  }
  return absent.some(({ generation }) => generation === 'stored') ? `${PUBLISH}, and only then ${full}` : full;
}

/** Returns `step`, preceded by the alternative of publishing the columns if PostgreSQL can do that. */
export function orPublish(columns: readonly AbsentColumn[], step: string): string {
  return columns.every(({ generation }) => generation === 'stored') ? `${PUBLISH}, or ${step}` : step;
}

/** pgoutput decodes a change with the publication of its time, so the changes in the slot keep lacking the columns. */
export function generatedKeyAdvice(columns: readonly AbsentColumn[]): string {
  return (
    `${orPublish(columns, 'choose other columns with message.key.columns')}; if the connector has written records, ` +
    "also reset its offsets, drop its replication slot and empty the table's topic"
  );
}
