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
 * See docs/guides/develop/kafkajs.md.
 */
import '../runtime/process/check-node-version.ts';
import * as api from './kafkajs-api.ts';

export * from './kafkajs-api.ts';

/** A plain object like kafkajs's exports, because tests cannot stub the properties of a module namespace. */
const kafkajs: typeof api = { ...api };
// With these, code that TypeScript or Babel has compiled to CommonJS uses the object itself instead of a copy.
Object.defineProperties(kafkajs, { __esModule: { value: true }, default: { value: kafkajs } });

// biome-ignore lint/style/noDefaultExport: kafkajs is a CommonJS package, so ES modules may import it as a default
export default kafkajs;
/** @internal Node's `require` returns the export of this name. */
export { kafkajs as 'module.exports' };
