import { expect, it } from 'vitest';
import { checkBatch, checkTask, checkTransformed } from '../../../../src/addons/connect/tasks/plugin-checks.ts';
import { sourceRecord } from './support/host.ts';

const RECORD = sourceRecord('t', 1);

it.each<[unknown, string]>([
  [[RECORD], 'an array instead of { records: [...] }'],
  [undefined, 'undefined instead of { records'],
  [{ records: ['a'] }, 'a string instead of a record'],
  [
    { records: [{ sourcePartition: {}, sourceOffset: {}, topic: 't', value: 'a' }] },
    'an incomplete record; if it has no such values, add partition: null, keySchema: null, key: null, valueSchema: null, timestampMs: null, headers: []',
  ],
  [{ records: [{ ...RECORD, sourceOffset: 1 }] }, 'a record without objects as its sourcePartition and sourceOffset'],
  [{ records: [], offsets: [1] }, 'offsets that are not an array'],
])('names the plugin and the mistake in batch %#', (batch, mistake) => {
  expect(() => checkBatch('my.Source', batch)).toThrow(`the plugin my.Source has a bug: poll returned ${mistake}`);
});

it('names the mistakes of start and of a transform', () => {
  expect(() => checkTask('A', undefined, ['poll'])).toThrow('start returned undefined instead of a task');
  expect(() => checkTask('A', { poll() {} }, ['poll', 'stop'])).toThrow('without the function stop');
  expect(() => checkTransformed('A', Promise.resolve(RECORD))).toThrow('returned a promise instead of a record');
  expect(() => checkTransformed('A', RECORD)).not.toThrow();
});
