/** Runs a Connect worker until it is stopped, for `kts connect` and for Kafka's two scripts. */
import { isOpenToOtherHosts } from '../../addons/connect/rest/config.ts';
import { type WorkerMode, workerConfig } from '../../addons/connect/worker/config.ts';
import type { NewConnector } from '../../addons/connect/worker/connector-request.ts';
import { strayErrorText } from '../../addons/connect/worker/failure-text.ts';
import { startWorker, type WorkerOptions } from '../../addons/connect/worker/worker.ts';
import { createLogger } from '../../base/logger.ts';
import type { CommandContext } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { reportingStart } from '../../cli/nodes/reporting-start.ts';
import { asCommandError } from '../../cli/one-line-failure.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { catchStrayErrors } from '../../runtime/process/stray-errors.ts';

/** Java's worker logs this line when it is ready, and scripts wait for it. */
const READY_LINE = 'Kafka Connect started';
const NAME = 'the worker';

export interface WorkerCommand {
  /** The command or class that a background process is started with. */
  readonly word: string;
  /** The file in the log directory that receives the output of a background process. */
  readonly outputName: string;
  readonly mode: WorkerMode;
  /** As with Java's worker, connectors may use every file while only this machine can reach the API. */
  readonly trustsLocalUsers: boolean;
  read(): Promise<{ readonly properties: ReadonlyMap<string, string>; readonly connectors?: readonly NewConnector[] }>;
}

async function background(context: CommandContext, options: ParsedOptions, command: WorkerCommand): Promise<void> {
  const { forwardedArguments, startService } = await import('../../cli/nodes/background-start.ts');
  const args = [command.word, ...forwardedArguments(options)];
  await startService(context, { name: NAME, args, argv0: 'kts', outputName: command.outputName });
}

async function serve(
  context: CommandContext,
  setup: Pick<WorkerOptions, 'config' | 'connectors'>,
  onStarted: () => void,
): Promise<void> {
  const { runtime, env, output } = context;
  const isStrict = context.mode === 'strict';
  const print = (line: string): void => {
    output.out(line);
    output.flush();
  };
  const write = isStrict ? print : (line: string): void => output.err(line);
  const logger = createLogger({ name: 'kts.connect', nowMs: () => runtime.clock.nowMs(), write });
  const stop = new AbortController();
  const stopped = new Promise<undefined>((resolve) => stop.signal.addEventListener('abort', () => resolve(undefined)));
  const release = context.onStop(() => stop.abort());
  const restore = catchStrayErrors((error) => logger.error(strayErrorText(error)));
  try {
    const worker = await startWorker({ ...setup, runtime, env, logger, signal: stop.signal });
    print(`connect: ${worker.url}\n`);
    if (isStrict || env['KTS_CONTAINER']) logger.info(READY_LINE);
    onStarted();
    const failure = await Promise.race([stopped, worker.failure]);
    await worker.close();
    if (failure !== undefined) throw failure;
  } catch (error) {
    if (!stop.signal.aborted) throw error;
  } finally {
    restore();
    release();
  }
}

export function runWorker(context: CommandContext, options: ParsedOptions, command: WorkerCommand): Promise<void> {
  const run = async (onStarted: () => void): Promise<void> => {
    const { properties, connectors = [] } = await command.read();
    const { mode, trustsLocalUsers } = command;
    const config = await workerConfig(properties, mode, {
      env: context.env,
      files: context.runtime.files,
      trustsLocalUsers,
    });
    if (options.has('host') && isOpenToOtherHosts(config.rest)) {
      throw usageError(
        `--host ${options.value('host')} needs passwords`,
        'add --users FILE; to let anyone run connectors, replace --host with --override listeners=http://HOST:PORT',
      );
    }
    if (options.has('daemon')) return background(context, options, command);
    await serve(context, { config, connectors }, onStarted);
  };
  return reportingStart(context.env, NAME, run).catch((error: unknown) => {
    throw context.mode === 'strict' ? asCommandError(error) : error;
  });
}
