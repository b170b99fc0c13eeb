/**
 * The API of kafkajs 2.2.4 on top of the kts client.
 *
 * ```ts
 * import { Kafka } from 'kts/kafkajs';
 * const producer = new Kafka({ brokers: ['localhost:9092'] }).producer();
 * await producer.connect();
 * await producer.send({ topic: 'orders', messages: [{ key: 'k', value: 'v' }] });
 * ```
 *
 * See docs/guides/kafkajs.md.
 */
import '../runtime/process/check-node-version.ts';
import * as kafkajs from './kafkajs-api.ts';

export * from './kafkajs-api.ts';
// biome-ignore lint/style/noDefaultExport: kafkajs is a CommonJS package, so ES modules may import it as a default
export default kafkajs;
