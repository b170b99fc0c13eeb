import { expect, it } from 'vitest';
import { UploadTimeout } from '../../../src/object-store/s3/upload-timeout.ts';

const PART = 8 << 20;

it('grows once for concurrent stalls, and only for large bodies', () => {
  const timeout = new UploadTimeout(10);
  timeout.onStall(100, 10);
  expect(timeout.stallMs(PART)).toBe(10);
  timeout.onStall(PART, 10);
  timeout.onStall(PART, 10);
  expect([timeout.stallMs(PART), timeout.stallMs(100)]).toEqual([60, 10]);
});

it('returns to the initial limit only after a large body was sent quickly', () => {
  const timeout = new UploadTimeout(10);
  timeout.onStall(PART, 10);
  timeout.onResponse(100, 1);
  timeout.onResponse(PART, 50);
  expect(timeout.stallMs(PART)).toBe(60);
  timeout.onResponse(PART, 5);
  expect(timeout.stallMs(PART)).toBe(10);
});
