/** Invalid UTF-8 as decoded by Java 17's `new String(bytes, UTF_8)`. */
import { expect, it } from 'vitest';
import { javaUtf8Text } from '../../../src/base/java/utf8.ts';

it.each([
  ['c3a9f09f9880', 'é😀'],
  ['eda080', '\ufffd'],
  ['eda08041', '\ufffdA'],
  ['eda0', '\ufffd'],
  ['eda041ff', '\ufffdA\ufffd'],
  ['edbfbfedbfbf', '\ufffd\ufffd'],
  ['ed9fbf', '\ud7ff'],
  ['e282eda080', '\ufffd\ufffd'],
  ['c0af', '\ufffd\ufffd'],
])('%s', (hex, expected) => {
  expect(javaUtf8Text(Buffer.from(hex, 'hex'))).toBe(expected);
});
