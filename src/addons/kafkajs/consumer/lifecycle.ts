/** Starts and stops a consumer's runs, and restarts it after a crash. Stopping cancels a pending restart. */
import { asError } from '../../../base/as-error.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { CorruptBatchError } from '../../../client/consumer/corrupt-batch-error.ts';
import { RecordFailedError } from '../../../client/worker/errors.ts';
import { type Health, healthOf } from '../../../client/worker/health.ts';
import { nodeTimers } from '../../../runtime/node/node-timers.ts';
import type { TimerHandle } from '../../../runtime/runtime.ts';
import { causesOf, ensure } from '../convert-error.ts';
import type { OffsetListener } from '../producer/transaction.ts';
import type { RetryOptions } from '../types/config.ts';
import type { ConsumerRunConfig } from '../types/consumer.ts';
import type { ConsumerContext } from './run-mode.ts';
import { Runner } from './runner.ts';

export interface LifecycleOptions extends ConsumerContext {
  readonly restartOnFailure: RetryOptions['restartOnFailure'];
  readonly offsetListeners: Set<OffsetListener>;
}

function isRestartable(error: Error): boolean {
  // A restart would fetch the same batch again. kafkajs also stops at a batch that it cannot decode.
  if (error.cause instanceof CorruptBatchError) return false;
  // A worker has already made all the attempts that the program wants.
  if (error.cause instanceof RecordFailedError) return false;
  // In kafkajs a protocol error has no cause.
  const chain = causesOf(error);
  const origin = chain.find(({ name }) => name === 'KafkaJSProtocolError') ?? chain.at(-1);
  return error.name === 'KafkaJSNumberOfRetriesExceeded' || (origin as { retriable?: boolean }).retriable === true;
}

export class Lifecycle {
  readonly #options: LifecycleOptions;
  #runner: Runner | undefined;
  #stopping: Promise<void> | undefined;
  #restart: TimerHandle | undefined;
  /** Counts the program's calls of `stop`, so that work which began earlier can notice one. */
  #stops = 0;
  #isConnected = false;
  /** The crash after which the consumer was not restarted. */
  #failure: Error | undefined;

  constructor(options: LifecycleOptions) {
    this.#options = options;
  }

  get runner(): Runner | undefined {
    return this.#runner;
  }

  /** The runner, for methods that need one. */
  get running(): Runner {
    ensure(this.#runner, 'Consumer group was not initialized, consumer#run must be called first');
    return this.#runner;
  }

  health(): Health {
    return this.#runner?.mode.health() ?? healthOf([this.#failure?.message], ['the consumer is not running']);
  }

  async connect(): Promise<ClusterClient> {
    const cluster = await this.#options.connection.open();
    if (!this.#isConnected) this.#options.emitter.emit('CONNECT');
    this.#isConnected = true;
    return cluster;
  }

  async run(config: ConsumerRunConfig): Promise<void> {
    const { logger, settings, offsetListeners } = this.#options;
    const stops = this.#stops;
    if (this.#stopping !== undefined) await this.#stopping;
    if (stops !== this.#stops) return;
    if (this.#runner !== undefined) {
      logger.warn('consumer#run was called, but the consumer is already running', { groupId: settings.groupId });
      return;
    }
    this.#restart?.cancel();
    logger.info('Starting', { groupId: settings.groupId });
    const runner = new Runner(
      { ...this.#options, onCrash: (crashed, error) => void this.#crashed(crashed, error) },
      config,
    );
    this.#runner = runner;
    this.#failure = undefined;
    offsetListeners.add(this.#onTransactionOffsets);
    runner.start(this.connect());
    await runner.joined;
  }

  stop(): Promise<void> {
    this.#stops++;
    this.#restart?.cancel();
    return this.#stopRunner();
  }

  async disconnect(): Promise<void> {
    await this.stop();
    this.#close();
  }

  readonly #onTransactionOffsets: OffsetListener = (groupId, offsets) => {
    if (groupId === this.#options.settings.groupId) this.#runner?.partitions.markCommitted(offsets);
  };

  async #stopRunner(): Promise<void> {
    const { emitter, logger, settings, offsetListeners } = this.#options;
    this.#stopping ??= this.#runner?.stop().then(() => {
      this.#runner = undefined;
      this.#stopping = undefined;
      offsetListeners.delete(this.#onTransactionOffsets);
      logger.info('Stopped', { groupId: settings.groupId });
      emitter.emit('STOP');
    });
    await this.#stopping;
  }

  #close(): void {
    this.#options.connection.close();
    this.#isConnected = false;
    this.#options.emitter.emit('DISCONNECT');
  }

  async #crashed({ config }: Runner, error: Error & { retryCount?: number; retryTime?: number }): Promise<void> {
    const { connection, emitter, logger, settings } = this.#options;
    const { groupId } = settings;
    const { retryCount, retryTime = connection.retry.delayMs(0), stack } = error;
    const stops = this.#stops;
    logger.error(`Crash: ${error.name}: ${error.message}`, { groupId, retryCount, stack });
    await this.#stopRunner();
    // The program may have called `run` again while the crashed run was stopping.
    if (this.#runner === undefined) this.#close();
    const restart = isRestartable(error) && (await this.#mayRestart(error)) && stops === this.#stops;
    if (restart) {
      logger.error(`Restarting the consumer in ${retryTime}ms`, { retryCount, retryTime, groupId });
      this.#restart = nodeTimers.after(retryTime, () => void this.run(config));
    } else this.#failure = error;
    emitter.emit('CRASH', () => ({ error, groupId, restart }));
  }

  async #mayRestart(error: Error): Promise<boolean> {
    const { restartOnFailure, logger } = this.#options;
    try {
      return restartOnFailure ? Boolean(await restartOnFailure(error)) : true;
    } catch (thrown) {
      logger.error('restartOnFailure threw, so the consumer restarts', { error: asError(thrown).message });
      return true;
    }
  }
}
