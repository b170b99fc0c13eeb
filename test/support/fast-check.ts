/**
 * Runs property tests with the same cases every time, so that results are reproducible. KTS_TEST_SEED selects other
 * cases, and a failing property prints its seed.
 */
import process from 'node:process';
import fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env['KTS_TEST_SEED']) || 1 });

export { fc };
