import type { ExpectedFailure } from './verdict.ts';

export const EXPECTED_FAILURES: readonly ExpectedFailure[] = [];
