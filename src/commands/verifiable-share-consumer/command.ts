/**
 * `kts verifiable-share-consumer`: kafka-verifiable-share-consumer.sh. Its output is meant to be parsed by programs.
 */
import { Command, type StrictFailure } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { connect } from '../../cli/connection/connect.ts';
import { requiredTopic } from '../../cli/connection/profiles.ts';
import { bootstrapOf, clientProperties } from '../../cli/connection/target.ts';
import { StopRequest } from '../../cli/perf/stop-request.ts';
import { shareConsumerPlan } from '../../cli/share-consumer/share-consumer-plan.ts';
import { setStartPosition } from '../../cli/share-consumer/start-position.ts';
import { reportConsumerFailure, runConsumerLifecycle } from '../../cli/verifiable/consumer-lifecycle.ts';
import { Events, verifiableFailure } from '../../cli/verifiable/events.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { AcknowledgeType } from '../../client/share-consumer/acknowledgements.ts';
import { ShareConsumer } from '../../client/share-consumer/share-consumer.ts';
import { verifiableShareConsumerTable } from './options.ts';
import { ShareEvents, type ShareEventsPlan } from './share-events.ts';

const TYPES: readonly string[] = ['accept', 'release', 'reject', 'renew'] satisfies AcknowledgeType[];

export default class VerifiableShareConsumer extends Command {
  static readonly table = verifiableShareConsumerTable;
  static readonly handlesOutput = true;

  static strictFailure(error: CommandError): StrictFailure {
    return verifiableFailure('verifiable-share-consumer', error);
  }

  async run(): Promise<void> {
    const { context, options } = this;
    const bootstrap = await bootstrapOf(context, options, 'argument --bootstrap-server is required');
    const plan = this.#plan();
    const properties = await clientProperties(context, options.value('command-config'));
    const word = `verifiable-share-consumer-${context.runtime.random.int(100_000)}`;
    const groupId = options.value('group-id') ?? word;
    properties.set('group.id', groupId);
    if (plan.pattern.length > 0) properties.set('share.acknowledgement.mode', 'explicit');
    const { checked, settings } = await shareConsumerPlan(context, properties);
    const cluster = connect(context, { bootstrap, clientId: `consumer-${groupId}-1`, checked });
    using stop = new StopRequest(context);
    const events = new Events(context);
    const shareEvents = new ShareEvents(plan, events);
    const consumer = new ShareConsumer(cluster, { ...settings, groupId, onAcknowledged: shareEvents.acknowledged });
    let failure: Error | undefined;
    try {
      failure = await runConsumerLifecycle({
        events,
        stop,
        read: async () => {
          await this.#begin(cluster, groupId, events);
          await shareEvents.read(consumer, stop);
        },
        close: () => consumer.close({ drain: false }),
      });
      this.exitCode = stop.exitCode;
    } finally {
      cluster.close();
    }
    if (failure !== undefined) {
      reportConsumerFailure(this, failure, { feature: 'share groups', role: 'share consumer' });
    }
  }

  /** A share group's reset strategy is a group config, not a consumer property. */
  async #begin(cluster: ClusterClient, groupId: string, events: Events): Promise<void> {
    const value = (this.options.valueOrDefault('offset-reset-strategy') as string).toLowerCase();
    if (value === '') return;
    if (value !== 'earliest' && value !== 'latest') {
      throw new CommandError(`--offset-reset-strategy must be earliest or latest, not '${value}'`, {
        stage: 'usage',
        strictText: `Unknown auto offset reset strategy: ${value}`,
      });
    }
    await setStartPosition(cluster, groupId, value);
    events.print('offset_reset_strategy_set', { offsetResetStrategy: value });
  }

  #plan(): ShareEventsPlan {
    const { context, options } = this;
    const topic = requiredTopic(context, options, 'verifiable-share-consumer');
    const mode = (options.valueOrDefault('acknowledgement-mode') as string).toLowerCase();
    if (mode !== 'auto' && mode !== 'sync' && mode !== 'async') {
      throw noSuchConstant('--acknowledgement-mode must be auto, sync or async', {
        className: 'org.apache.kafka.tools.VerifiableShareConsumer.AcknowledgementMode',
        word: mode,
      });
    }
    const count = options.integerOrDefault('max-messages');
    const pattern = this.#pattern(mode);
    return {
      topic,
      mode,
      pattern,
      count: count < 0 ? Number.POSITIVE_INFINITY : count,
      isVerbose: options.has('verbose'),
    };
  }

  #pattern(mode: ShareEventsPlan['mode']): readonly AcknowledgeType[] {
    const text = this.options.valueOrDefault('ack-pattern') as string;
    if (text === '') return [];
    const words = text.split(',').map((word) => word.trim().toLowerCase());
    const invalid = words.find((word) => !TYPES.includes(word));
    if (invalid !== undefined) {
      throw noSuchConstant('each type in --ack-pattern must be accept, release, reject or renew', {
        className: 'org.apache.kafka.clients.consumer.AcknowledgeType',
        word: invalid,
      });
    }
    if (mode === 'auto') {
      throw usageError("--ack-pattern requires --acknowledgement-mode to be 'sync' or 'async', not 'auto'");
    }
    if (words.every((word) => word === 'renew')) {
      throw usageError(
        'a pattern with only renew would never finish any record',
        'add accept',
        "--ack-pattern must contain at least one non-RENEW type; a pattern of only 'renew' would re-deliver every record indefinitely without ever resolving it",
      );
    }
    return words as AcknowledgeType[];
  }

  render(): void {}
}

function noSuchConstant(message: string, { className, word }: { className: string; word: string }): CommandError {
  return new CommandError(`${message}, not '${word}'`, {
    stage: 'start',
    strictText: `No enum constant ${className}.${word.toUpperCase()}`,
    exception: 'java.lang.IllegalArgumentException',
  });
}
