/** The bound on the request log. */
import { expect, it } from 'vitest';
import { type LogEntry, MAX_LOG_ENTRIES, RequestLog } from '../../../../src/addons/testing/requests/request-log.ts';

it('fails a query that may have missed a dropped request', () => {
  const log = new RequestLog();
  const add = (api: string) =>
    log.add({ api, partitions: [], groups: [], transactionalIds: [] } as unknown as LogEntry);
  add('Produce');
  for (let count = 1; count < MAX_LOG_ENTRIES; count++) add('Fetch');
  expect(log.find({ api: 'Produce' })).toHaveLength(1);
  add('Fetch');
  expect(() => log.find({ api: 'Produce' })).toThrow('the request log is full and has dropped 5,001 requests');
  expect(log.find({ api: 'Fetch' }, 2)).toHaveLength(2);
  log.clear();
  expect(log.find({})).toEqual([]);
});
