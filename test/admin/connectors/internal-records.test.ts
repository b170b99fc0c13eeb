import { expect, it } from 'vitest';
import {
  internalTopicKind,
  mayConfigureConnect,
  secretPartOf,
} from '../../../src/admin/connectors/internal-records.ts';

it.each([
  ['connector-db', '{"properties":{"a":"b"}}', 'config', true],
  ['connector-db', '{"schema":{},"payload":{"properties":{}}}', 'config', true],
  ['task-my-db-10', '{"properties":{}}', 'config', true],
  ['session-key', '{"key":"a2V5","algorithm":"HmacSHA256","creation-timestamp":1}', 'config', true],
  ['target-state-db', '{"state":"PAUSED"}', 'config', false],
  ['restart-connector-db', '{"include-tasks":false,"only-failed":false}', 'config', false],
  ['["db",{"server":"shop"}]', '{"lsn":1}', 'offset', false],
  ['status-task-db-0', '{"state":"RUNNING","worker_id":"h:8083"}', 'status', false],
  ['connector-7', '{"properties":"round"}', undefined, false],
  ['connector-7', 'properties', undefined, false],
  ['connector-db', null, undefined, false],
  ['task-7', '{"properties":{}}', undefined, false],
  ['session-key', '{"user":"ann"}', undefined, false],
  ['["a","b"]', '{}', undefined, false],
  [null, '{"properties":{}}', undefined, false],
])('classifies the key %s with the value %s', (key, value, kind, isConfig) => {
  expect([internalTopicKind({ key, value }), mayConfigureConnect({ key, value })]).toEqual([kind, isConfig]);
});

it.each([
  ['connector-db', '{"properties":{"connector.class":"Db"}}', 'value'],
  ['task-db-0', '{"schema":{},"payload":{"properties":{"task.class":"DbTask"}}}', 'value'],
  ['session-key', '{"key":"a2V5","algorithm":"HmacSHA256","creation-timestamp":1}', 'value'],
  ['status-task-db-0', '{"state":"FAILED","trace":"x","worker_id":"h:8083","generation":1}', 'trace'],
  ['status-connector-db', '{"state":"RUNNING","trace":null,"worker_id":"h:8083","generation":1}', undefined],
  ['connector-7', '{"type":"Feature","properties":{"plug":"CCS"}}', undefined],
  ['task-build-7', '{"properties":{"owner":"ann"}}', undefined],
  ['session-key', '{"algorithm":"RSA"}', undefined],
  ['status-task-7', '{"state":"FAILED","trace":"x","worker_id":"ann"}', undefined],
])('finds the secrets of the key %s with the value %s', (key, value, part) => {
  expect(secretPartOf({ key: Buffer.from(key), value: Buffer.from(value) })).toBe(part);
});
