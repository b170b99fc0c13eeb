/** The exit code of a command that was asked to stop. A shell reports 128 plus the number of the signal. */
import type { StopReason } from './command.ts';

export const SIGNAL_EXIT = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;

/**
 * SIGINT and SIGTERM give their usual codes. Commands differ in the code for the other reasons, and scripts may depend
 * on it, so each command states its own.
 */
export function stopExitCode(
  reason: StopReason | undefined,
  otherwise: number,
  { onHangUp = otherwise }: { readonly onHangUp?: number } = {},
): number {
  if (reason === 'SIGINT' || reason === 'SIGTERM') return SIGNAL_EXIT[reason];
  return reason === 'SIGHUP' ? onHangUp : otherwise;
}
