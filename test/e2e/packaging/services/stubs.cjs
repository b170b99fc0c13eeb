/* global test, expect, jest */
const library = require('kts/kafkajs');

test('Kafka can be stubbed and restored', () => {
  const spy = jest.spyOn(library, 'Kafka').mockImplementation(() => ({ producer: () => 'stub' }));
  expect(new (require('kts/kafkajs').Kafka)({ brokers: [] }).producer()).toBe('stub');
  expect(library.default.Kafka).toBe(spy);
  spy.mockRestore();
  expect(new library.Kafka({ brokers: [] }).producer()).toHaveProperty('send');
});

test('the module can be mocked automatically', () => {
  expect(jest.isMockFunction(jest.createMockFromModule('kts/kafkajs').Kafka.prototype.producer)).toBe(true);
});

test('the service runs, also after the modules were reset', async () => {
  const { serve } = require('./service.cjs');
  jest.resetModules();
  expect(await serve()).toBe('served');
}, 120_000);
