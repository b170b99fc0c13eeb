import { expect, it } from 'vitest';
import { holdsConnectSecrets, internalTopicKind } from '../../../src/admin/connectors/internal-records.ts';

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
])('classifies the key %s with the value %s', (key, value, kind, isSecret) => {
  expect([internalTopicKind({ key, value }), holdsConnectSecrets({ key, value })]).toEqual([kind, isSecret]);
});
