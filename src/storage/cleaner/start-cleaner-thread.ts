/** Starts a worker thread for the cleaner if the runtime supports threads. */
import type { Runtime } from '../../runtime/runtime.ts';
import { type CleanerThread, OwnThread } from './cleaner-thread.ts';

type Outside = Pick<Runtime, 'files' | 'clock' | 'timers' | 'startThread'>;

export async function startCleanerThread(runtime: Outside): Promise<CleanerThread> {
  if (runtime.startThread === undefined) {
    const { SharedThread } = await import('./shared-thread.ts');
    return new SharedThread(runtime);
  }
  return new OwnThread(await runtime.startThread('storage/cleaner/cleaner-worker'));
}
