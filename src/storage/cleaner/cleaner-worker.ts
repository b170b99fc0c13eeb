/** A cleaner worker thread, which cleans the logs that the main thread sends it, one at a time. */
import { nodeFiles } from '../../runtime/node/node-files.ts';
import { nodeClock } from '../../runtime/node/node-time.ts';
import { nodeTimers } from '../../runtime/node/node-timers.ts';
import { answerMainThread } from '../../runtime/threads.ts';
import { cleanLog } from './clean-log.ts';
import { type CleanerJob, CleaningAborted } from './cleaner-job.ts';
import { CleanerPace } from './cleaner-pace.ts';
import type { FromCleaner, ToCleaner } from './cleaner-thread.ts';

const pace = new CleanerPace(nodeClock, nodeTimers);
let replaced: (isDone: boolean) => void = () => {};

const tell = answerMainThread<ToCleaner, FromCleaner>((message) => {
  if (message.kind === 'clean') void clean(message.job);
  else if (message.kind === 'rate') pace.setRate(message.bytesPerSecond);
  else if (message.kind === 'abort') pace.abort();
  else replaced(message.isDone);
});

async function clean(job: CleanerJob): Promise<void> {
  pace.begin();
  try {
    const stats = await cleanLog(job, {
      files: nodeFiles,
      monotonicMs: () => nodeClock.monotonicMs(),
      pause: (bytes) => pace.pause(bytes),
      async replace(segment) {
        const answer = new Promise<boolean>((resolve) => {
          replaced = resolve;
        });
        tell({ kind: 'segment', segment });
        if (!(await answer)) throw new CleaningAborted();
      },
    });
    tell({ kind: 'done', stats });
  } catch (error) {
    const { name, message, code } = error as Error & { code?: string };
    tell({ kind: 'failed', error: { name, message, ...(typeof code === 'string' ? { code } : {}) } });
  }
}
