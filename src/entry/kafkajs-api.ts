/** Everything that kafkajs exports. It is separate from the entry point, which also exports it as one default object. */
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
