import { expect, it } from 'vitest';
import { inStyle, type Style, wordCause } from '../../../src/addons/diagnosis/area-text.ts';
import { ENGLISH } from '../../../src/addons/diagnosis/english.ts';

const say: Style = { record: 'message', bytes: String, span: String };

it("uses the dashboard's term for records, except in configs, commands and names", () => {
  const names = 'max.poll.records, share.record.lock.duration.ms, kts delete-records, recorded';
  expect(inStyle(`One record, two records. ${names}`, say)).toBe(`One message, two messages. ${names}`);
  const [headline] = wordCause(ENGLISH, { cause: 'dead-letter-flood', topic: 'dlq', source: 'records', share: 1 }, say);
  expect(headline).toBe('about 100% of the messages of records end up in dlq');
});
