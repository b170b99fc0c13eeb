/** Loads re2js synchronously on first use. The library's builds replace this file with one that bundlers can follow. */
import { createRequire } from 'node:module';
import type * as Re2 from 're2js';

export function loadRe2(): typeof Re2 {
  return createRequire(import.meta.url)('re2js');
}
