/** Everything that kafkajs exports. It is separate from the entry point, which also exports it as one default object. */
import { KTS_VERSION } from '../base/versions.ts';

export { CompressionCodecs } from '../addons/kafkajs/codecs.ts';
export { AssignerProtocol } from '../addons/kafkajs/consumer/assigner-protocol.ts';
export { PartitionAssigners } from '../addons/kafkajs/consumer/assigners.ts';
export { consumerHealth } from '../addons/kafkajs/consumer/consumer.ts';
export * from '../addons/kafkajs/enums.ts';
export * from '../addons/kafkajs/errors.ts';
export { Kafka } from '../addons/kafkajs/kafka.ts';
export { Partitioners } from '../addons/kafkajs/producer/partitioners.ts';
export type * from '../addons/kafkajs/types/admin.ts';
export type * from '../addons/kafkajs/types/cluster.ts';
export type * from '../addons/kafkajs/types/config.ts';
export type * from '../addons/kafkajs/types/consumer.ts';
export type * from '../addons/kafkajs/types/events.ts';
export type * from '../addons/kafkajs/types/producer.ts';
export type * from '../addons/kafkajs/types/utilities.ts';

/** The version of kts. kafkajs itself lacks this export, so it shows which library a program has loaded. */
export const ktsVersion: string = KTS_VERSION;
