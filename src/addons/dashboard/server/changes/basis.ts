/**
 * The token that binds a change to its preview: a digest of the state that must stay the same, followed by the numbers
 * that the preview has pinned. The server stores nothing, so a token survives a restart. It grants no permission.
 */
import { createHash } from 'node:crypto';
import { z } from 'zod';

export const basisField: z.ZodOptional<z.ZodString> = z
  .string()
  .optional()
  .describe("The preview's `basis`. The change then fails with STATE_CHANGED if the preview no longer holds");

/** A 48-bit digest of JSON data. */
export function fingerprint(data: unknown): number {
  return createHash('sha256').update(JSON.stringify(data)).digest().readUIntBE(0, 6);
}

export function encodeBasis(state: unknown, pinned: readonly number[]): string {
  return [fingerprint([state, pinned]), ...pinned].map((number) => number.toString(36)).join('.');
}

/** A malformed token needs no error of its own, because it never equals the token that is encoded from the result. */
export function pinnedIn(basis: string): number[] {
  return basis
    .split('.')
    .slice(1)
    .map((digits) => Number.parseInt(digits, 36))
    .filter(Number.isSafeInteger);
}
