/** The exit code of a command that was stopped before it was done. A shell reports 128 plus the number of the signal. */
import type { StopReason } from './command.ts';

export const STOP_EXIT: Readonly<Record<StopReason, number>> = {
  SIGHUP: 129,
  SIGINT: 130,
  EPIPE: 141,
  SIGTERM: 143,
  SIGBREAK: 149,
};
