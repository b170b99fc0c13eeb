/**
 * A broker's coordinators and the handlers of their APIs. This file is loaded after the broker has started, so its
 * imports add nothing to start-up time.
 */
import { Coordinators, type CoordinatorsOptions } from '../../broker/coordinators.ts';
import { groupHandlers } from '../../broker/handlers/group/group-handlers.ts';
import { shareRows } from '../../broker/handlers/share/share-rows.ts';
import { shareStateRows } from '../../broker/handlers/share/share-state-rows.ts';
import { transactionHandlers } from '../../broker/handlers/transaction/transaction-handlers.ts';
import type { BrokerServices } from '../../broker/services.ts';
import { DeadLetters } from '../../broker/share/dead-letters.ts';
import { SharePartitions } from '../../broker/share/share-partitions.ts';
import { withTakeover } from '../../broker/state-pool/sources.ts';
import { StreamsTopicCreation } from '../../broker/topics/streams-topic-creation.ts';
import { OffsetAdmission } from '../../broker/transactions/offset-admission.ts';
import { writeTxnMarkers } from '../../broker/transactions/txn-markers.ts';
import { CONSUMER_OFFSETS, TRANSACTION_STATE } from '../../coordinator/internal-topics.ts';
import type { ApiRow } from '../../network/server/handler.ts';

export { BrokerRequests } from '../../broker/broker-requests.ts';
export { ProducerIdAllocator, unusedPart } from '../../broker/transactions/producer-id-allocator.ts';

export interface CoordinatingBrokerOptions extends Omit<CoordinatorsOptions, 'writeMarkers'> {
  readonly services: BrokerServices;
}

export class CoordinatingBroker {
  readonly coordinators: Coordinators;
  readonly shares: SharePartitions;
  readonly rows: readonly ApiRow[];

  constructor(options: CoordinatingBrokerOptions) {
    const { services, image, producerIds } = options;
    const { authorization, statePool, memory } = services;
    const coordinators = new Coordinators({
      ...options,
      stateBytes: memory.stateBytes,
      maxListed: memory.listedEntries,
      writeMarkers: async (marker, partitions) => (await writeTxnMarkers(services, [{ ...marker, partitions }])).flat(),
    });
    this.coordinators = coordinators;
    statePool?.sources
      .set('groups', () => withTakeover(services, CONSUMER_OFFSETS.name, coordinators.group.size))
      .set('transactionalIds', () => withTakeover(services, TRANSACTION_STATE.name, coordinators.transaction.size));
    const deadLetters = new DeadLetters(options);
    this.shares = new SharePartitions({ ...options, persister: coordinators.sharePersister, deadLetters });
    const streamsTopics = new StreamsTopicCreation({
      channel: services.controller,
      clock: options.clock,
      retryMs: () => 2 * options.config()['group.streams.heartbeat.interval.ms'],
      logger: options.logger.named('kafka.server.AutoTopicCreation'),
    });
    const offsetAdmission = new OffsetAdmission(services);
    this.rows = [
      ...groupHandlers({
        ...options,
        coordinator: coordinators.group,
        statePool,
        authorization,
        createStreamsTopics: (topics, client) => streamsTopics.create(topics, authorization.isEnforced ? client : null),
        rebalanceProtocols: () => options.config()['group.coordinator.rebalance.protocols'],
        joinTransaction: (...commit) => offsetAdmission.join(...commit),
      }),
      ...transactionHandlers({
        coordinator: coordinators.transaction,
        statePool,
        producerIds,
        image,
        authorization,
        groupPartitionOf: (groupId) => coordinators.groupPartitionOf(groupId),
      }),
      ...shareRows(services),
      ...shareStateRows({ coordinator: coordinators.share, authorization }),
    ];
  }
}
