/** Everything that kafkajs exports. It is separate from the entry point, which also exports it as one default object. */
import { KTS_VERSION } from '../base/versions.ts';

export { CompressionCodecs } from '../kafkajs/codecs.ts';
export { AssignerProtocol } from '../kafkajs/consumer/assigner-protocol.ts';
export { PartitionAssigners } from '../kafkajs/consumer/assigners.ts';
export { consumerHealth } from '../kafkajs/consumer/consumer.ts';
export * from '../kafkajs/enums.ts';
export * from '../kafkajs/errors.ts';
export { Kafka } from '../kafkajs/kafka.ts';
export { Partitioners } from '../kafkajs/producer/partitioners.ts';
export type * from '../kafkajs/types/admin.ts';
export type * from '../kafkajs/types/cluster.ts';
export type * from '../kafkajs/types/config.ts';
export type * from '../kafkajs/types/consumer.ts';
export type * from '../kafkajs/types/events.ts';
export type * from '../kafkajs/types/producer.ts';
export type * from '../kafkajs/types/utilities.ts';

/** The version of kts. kafkajs itself lacks this export, so it shows which library a program has loaded. */
export const ktsVersion: string = KTS_VERSION;
