/** `kts verifiable-producer`: kafka-verifiable-producer.sh. Its output is meant to be parsed by programs. */

import { javaDoubleText } from '../../base/java/double.ts';
import { EXIT } from '../../base/kts-error.ts';
import { Command, type StrictFailure } from '../../cli/command.ts';
import { type CommandError, usageError } from '../../cli/command-error.ts';
import { connect } from '../../cli/connection/connect.ts';
import { requiredTopic } from '../../cli/connection/profiles.ts';
import { bootstrapOf } from '../../cli/connection/target.ts';
import { LoadPreview } from '../../cli/perf/load-preview.ts';
import { StopRequest } from '../../cli/perf/stop-request.ts';
import { producerPlan } from '../../cli/producer/producer-settings.ts';
import { Events, verifiableFailure, verifiableProperties } from '../../cli/verifiable/events.ts';
import { Producer } from '../../client/producer/producer.ts';
import { verifiableProducerTable } from './options.ts';
import { NumberSender, type NumbersPlan } from './send-numbers.ts';

const ACKS = ['0', '1', '-1'];
/** How long to wait for outstanding acknowledgements after a signal. */
const CLOSE_TIMEOUT_MS = 5_000;

export default class VerifiableProducer extends Command {
  static readonly table = verifiableProducerTable;
  static readonly handlesOutput = true;

  static strictFailure(error: CommandError): StrictFailure {
    return verifiableFailure('verifiable-producer', error);
  }

  async run(): Promise<void> {
    const { context, options } = this;
    const { clock } = context.runtime;
    const acks = options.valueOrDefault('acks') as string;
    if (!ACKS.includes(acks)) {
      throw usageError(`argument --acks: invalid choice: '${acks}' (choose from {${ACKS.join(',')}})`);
    }
    const bootstrap = await bootstrapOf(context, options, 'one of the arguments --bootstrap-server is required');
    const plan = this.#plan();
    const given = await verifiableProperties(context, options, 'producer.config');
    // Retries are off unless the file enables them, so that failed deliveries are visible.
    const { checked, settings } = await producerPlan(context, new Map([['acks', acks], ['retries', '0'], ...given]));
    const cluster = connect(context, { bootstrap, clientId: 'producer-1', checked });
    if (options.has('dry-run')) return this.print((await LoadPreview.of(cluster, plan.topic, plan.count)).text);
    using stop = new StopRequest(context);
    const events = new Events(context);
    const startMs = clock.monotonicMs();
    const producer = new Producer(cluster, settings);
    const numbers = new NumberSender(producer, plan, events);
    try {
      events.print('startup_complete');
      await numbers.run(stop);
      // A response can take as long as the delivery timeout, which is too long to wait after an interrupt.
      await producer.close(stop.isRequested && !this.strict ? { timeoutMs: CLOSE_TIMEOUT_MS } : {});
      events.print('shutdown_complete');
      const { sent, acked } = numbers;
      const throughput = (1000 * acked) / Math.max(1, clock.monotonicMs() - startMs);
      const fields = { sent, acked, target_throughput: plan.rate ?? -1 };
      events.print('tool_data', fields, { avg_throughput: javaDoubleText(throughput) });
      this.exitCode = stop.exitCode || (this.strict || acked === sent ? EXIT.ok : EXIT.partial);
    } finally {
      cluster.close();
    }
  }

  #plan(): NumbersPlan {
    const { context, options } = this;
    const topic = requiredTopic(context, options, 'verifiable-producer');
    const count = options.integerOrDefault('max-messages');
    const rate = options.integerOrDefault('throughput');
    const createTimeMs = options.integerOrDefault('message-create-time');
    return {
      topic,
      count: count < 0 ? Number.POSITIVE_INFINITY : count,
      rate: rate < 0 ? undefined : rate,
      valuePrefix: options.integer('value-prefix'),
      repeatingKeys: options.integer('repeating-keys'),
      createTimeMs: createTimeMs === -1 ? undefined : createTimeMs,
    };
  }

  render(): void {}
}
