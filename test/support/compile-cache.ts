/** Saves the modules that a test file has compiled. Node.js would do that at exit, but vitest terminates its workers. */
import { flushCompileCache } from 'node:module';
import { afterAll } from 'vitest';

afterAll(() => flushCompileCache());
