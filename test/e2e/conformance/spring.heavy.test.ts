/**
 * A transactional listener of Spring copies a topic while it and its broker are killed.
 *   KTS_TEST_KILLS (10)
 */
import { checkCopier } from './support/copier.ts';

checkCopier('spring');
