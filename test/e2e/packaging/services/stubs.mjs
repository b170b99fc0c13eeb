// `import` and `require` give the same classes, and node:test can stub them.
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { mock } from 'node:test';
import { KafkaError } from 'kts/client';
import library, { Kafka, KafkaJSError } from 'kts/kafkajs';

const require = createRequire(import.meta.url);
assert.equal(require('kts/client').KafkaError, KafkaError);
assert.equal(require('kts/kafkajs'), library);
assert.equal(library.KafkaJSError, KafkaJSError);
mock.method(library, 'Kafka', class Stub {});
assert.notEqual(require('kts/kafkajs').Kafka, Kafka);
mock.restoreAll();
assert.equal(library.Kafka, Kafka);
