/**
 * Ends a process whose threads are blocked in calls on a disk that hangs. Node joins all of its threads when it exits, so
 * only a signal can end such a process.
 */

/** The signals that give a shell the same exit code. */
const SIGNALS: Readonly<Record<number, NodeJS.Signals>> = { 130: 'SIGINT', 143: 'SIGTERM' };

/** Checks `isBlocked` when the process exits, until the returned function is called. */
export function killIfBlockedAtExit(isBlocked: () => boolean): () => void {
  const check = (): void => {
    if (!isBlocked()) return;
    const signal = SIGNALS[Number(process.exitCode)] ?? 'SIGKILL';
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  };
  process.on('exit', check);
  return () => void process.off('exit', check);
}
