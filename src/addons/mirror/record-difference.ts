/** Compares a record with its copy. */
import type { ConsumerRecord } from '../../client/consumer/record.ts';

const isSame = (a: Uint8Array | null, b: Uint8Array | null): boolean => (a && b ? Buffer.compare(a, b) === 0 : a === b);

type Content = Pick<ConsumerRecord, 'key' | 'value' | 'timestamp' | 'headers'>;

/** Names the first part that differs. */
export function differenceOf(a: Content, b: Content): string | undefined {
  if (!isSame(a.key, b.key)) return 'key';
  if (!isSame(a.value, b.value)) return 'value';
  if (a.timestamp !== b.timestamp) return 'timestamp';
  const hasHeaders = a.headers.every(
    ({ key, value }, at) => key === b.headers[at]?.key && isSame(value, b.headers[at].value),
  );
  return hasHeaders && a.headers.length === b.headers.length ? undefined : 'set of headers';
}
