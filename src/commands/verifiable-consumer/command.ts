/** `kts verifiable-consumer`: kafka-verifiable-consumer.sh. Its output is meant to be parsed by programs. */
import { Command, type StrictFailure } from '../../cli/command.ts';
import { CommandError } from '../../cli/command-error.ts';
import { checkConsumerProperties, connect } from '../../cli/connection/connect.ts';
import { requiredTopic } from '../../cli/connection/profiles.ts';
import { bootstrapOf } from '../../cli/connection/target.ts';
import { StopRequest } from '../../cli/perf/stop-request.ts';
import { type ReadEventsPlan, readEvents } from '../../cli/verifiable/consume-events.ts';
import { reportConsumerFailure, runConsumerLifecycle } from '../../cli/verifiable/consumer-lifecycle.ts';
import { Events, verifiableFailure, verifiableProperties } from '../../cli/verifiable/events.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { verifiableConsumerTable } from './options.ts';

const remoteAssignor = (name: string): [string, string] => ['group.remote.assignor', name];

export default class VerifiableConsumer extends Command {
  static readonly table = verifiableConsumerTable;
  static readonly handlesOutput = true;

  static strictFailure(error: CommandError): StrictFailure {
    return verifiableFailure('verifiable-consumer', error);
  }

  async run(): Promise<void> {
    const { context, options } = this;
    const bootstrap = await bootstrapOf(context, options, 'argument --bootstrap-server is required');
    const plan = this.#plan();
    const file = await verifiableProperties(context, options, 'consumer.config');
    const properties = new Map([...file, ...this.#properties(file)]);
    const { checked, settings } = await checkConsumerProperties(context, properties);
    const clientId = `consumer-${properties.get('group.id')}-1`;
    const cluster = connect(context, { bootstrap, clientId, checked });
    using stop = new StopRequest(context);
    const events = new Events(context);
    const consumer = new Consumer(cluster, settings);
    let failure: Error | undefined;
    try {
      failure = await runConsumerLifecycle({
        events,
        stop,
        read: () => readEvents(consumer, plan, { events, stop }),
        close: () => consumer.close({ timeoutMs: options.integerOrDefault('close-timeout') }),
      });
      this.exitCode = stop.exitCode;
    } finally {
      cluster.close();
    }
    const feature = 'groups of the consumer protocol';
    if (failure !== undefined) reportConsumerFailure(this, failure, { feature, role: 'consumer' });
  }

  /** Converts the options to properties, which override those of the file. */
  #properties(file: ReadonlyMap<string, string>): [string, string][] {
    const { context, options } = this;
    const protocol = options.valueOrDefault('group-protocol') as string;
    if (!/^(?:classic|consumer)$/i.test(protocol)) {
      throw new CommandError(`--group-protocol must be classic or consumer, not '${protocol}'`, {
        stage: 'start',
        strictText: `No enum constant org.apache.kafka.clients.consumer.GroupProtocol.${protocol.toUpperCase()}`,
        exception: 'java.lang.IllegalArgumentException',
      });
    }
    const instance = options.value('group-instance-id');
    const sessionMs = options.integer('session-timeout');
    return [
      ...this.#assignment(file, protocol),
      ['group.id', options.value('group-id') ?? `verifiable-consumer-${context.runtime.random.int(100_000)}`],
      ...(instance === undefined ? [] : ([['group.instance.id', instance]] as [string, string][])),
      ['enable.auto.commit', String(options.has('enable-autocommit'))],
      ['auto.offset.reset', options.valueOrDefault('reset-policy') as string],
      ...(sessionMs === undefined ? [] : ([['session.timeout.ms', String(sessionMs)]] as [string, string][])),
    ];
  }

  /**
   * Each protocol has its own properties. Kafka's tool takes the protocol only from the option, never from the file.
   */
  #assignment(file: ReadonlyMap<string, string>, protocol: string): [string, string][] {
    const { options } = this;
    const fromFile = this.strict || options.has('group-protocol') ? undefined : file.get('group.protocol');
    if (!/^consumer$/i.test(fromFile ?? protocol)) {
      return [['partition.assignment.strategy', options.valueOrDefault('assignment-strategy') as string]];
    }
    const assignor = options.value('group-remote-assignor');
    return [['group.protocol', 'consumer'], ...(assignor === undefined ? [] : [remoteAssignor(assignor)])];
  }

  #plan(): ReadEventsPlan {
    const { context, options } = this;
    const topic = requiredTopic(context, options, 'verifiable-consumer');
    const count = options.integerOrDefault('max-messages');
    return {
      topic,
      count: count < 0 ? Number.POSITIVE_INFINITY : count,
      isVerbose: options.has('verbose'),
      commits: !options.has('enable-autocommit'),
    };
  }

  render(): void {}
}
