import { expect, it } from 'vitest';
import type { Style } from '../../../../src/addons/diagnosis/wording/style.ts';
import { inStyle, wordCause } from '../../../../src/addons/diagnosis/wording/words.ts';

const say: Style = { variant: 'dashboard', record: 'message', bytes: String, span: String };

it("uses the dashboard's term for records, except in configs, commands and names", () => {
  const names = 'max.poll.records, share.record.lock.duration.ms, kts delete-records, recorded';
  expect(inStyle(`One record, two records. ${names}`, say)).toBe(`One message, two messages. ${names}`);
  const [headline] = wordCause({ cause: 'dead-letter-flood', topic: 'dlq', source: 'records', share: 1 }, say);
  expect(headline).toBe('about 100% of the messages of records end up in dlq');
});
