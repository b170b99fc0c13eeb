/**
 * Flink's KafkaSink with DeliveryGuarantee.EXACTLY_ONCE copies a topic while it and its broker are killed.
 *   KTS_TEST_KILLS (10)
 */
import { checkCopier } from './support/copier.ts';

checkCopier('flink');
