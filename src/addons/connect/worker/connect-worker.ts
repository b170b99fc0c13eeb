/** The thread that runs a Connect worker beside a node. See connect-thread.ts. */
import { createLogger } from '../../../base/logger.ts';
import { nodeRuntime } from '../../../runtime/node/node-runtime.ts';
import { catchStrayErrors } from '../../../runtime/process/stray-errors.ts';
import { runService } from '../../../runtime/threads/service-thread.ts';
import { errorLine } from '../tasks/failures.ts';
import { withWorkerDefaults, workerConfig } from './config.ts';
import type { ConnectThreadOptions } from './connect-thread.ts';
import { strayErrorText } from './failure-text.ts';
import { startWorker } from './worker.ts';

runService<ConnectThreadOptions>(async ({ properties, env }, log) => {
  const { clock, files } = nodeRuntime;
  const write = (line: string): void => log(line.trimEnd());
  const logger = createLogger({ name: 'kts.connect', level: 'WARN', nowMs: () => clock.nowMs(), write });
  catchStrayErrors((error) => logger.error(strayErrorText(error)));
  const config = await workerConfig(withWorkerDefaults(properties), 'distributed', { env, files });
  const worker = await startWorker({ config, runtime: nodeRuntime, env, logger });
  void worker.failure.then((error) => {
    logger.error(`Kafka Connect has stopped: ${errorLine(error)}`);
    return worker.close();
  });
  return worker;
});
