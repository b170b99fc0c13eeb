/** The epochs of fetch sessions (KIP-227) and share sessions (KIP-932), which number the requests of a session. */

/** Opens a session. */
export const INITIAL_EPOCH = 0;
/** Closes a session. */
export const FINAL_EPOCH = -1;
const MAX_EPOCH = 0x7fff_ffff;

export function nextSessionEpoch(epoch: number): number {
  return epoch === MAX_EPOCH ? 1 : epoch + 1;
}
