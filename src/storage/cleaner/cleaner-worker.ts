/** A cleaner worker thread, which cleans the logs that the main thread sends it, one at a time. */

import { keepCallsInThisThread } from '../../runtime/node/disk-calls.ts';
import { nodeFiles } from '../../runtime/node/node-files.ts';
import { nodeClock } from '../../runtime/node/node-time.ts';
import { nodeTimers } from '../../runtime/node/node-timers.ts';
import { collectBuffersAbove } from '../../runtime/process/process-memory.ts';
import { connectToMainThread } from '../../runtime/threads/messaging-thread.ts';
import { cleanLog } from './clean-log.ts';
import { type CleanerJob, CleaningAborted } from './cleaner-job.ts';
import type { FromCleaner, ToCleaner } from './cleaner-thread.ts';
import { CleanerThrottle } from './cleaner-throttle.ts';

keepCallsInThisThread();

const throttle = new CleanerThrottle(nodeClock, nodeTimers);
let replaced: (isDone: boolean) => void = () => {};

const send = connectToMainThread<ToCleaner, FromCleaner>((message) => {
  if (message.kind === 'clean') void clean(message.job);
  else if (message.kind === 'rate') throttle.setRate(message.bytesPerSecond);
  else if (message.kind === 'abort') throttle.abort();
  else replaced(message.isDone);
});

async function clean(job: CleanerJob): Promise<void> {
  throttle.begin();
  try {
    const stats = await cleanLog(job, {
      files: nodeFiles,
      monotonicMs: () => nodeClock.monotonicMs(),
      pause: (bytes) => throttle.pause(bytes),
      async replace(segment) {
        const reply = new Promise<boolean>((resolve) => {
          replaced = resolve;
        });
        send({ kind: 'segment', segment });
        if (!(await reply)) throw new CleaningAborted();
      },
    });
    send({ kind: 'done', stats });
  } catch (error) {
    const { name, message, code } = error as Error & { code?: string };
    send({ kind: 'failed', error: { name, message, ...(typeof code === 'string' ? { code } : {}) } });
  }
  // The next cleaning allocates its own key map, which must not add to this one.
  collectBuffersAbove(job.dedupeBytes / 2);
}
