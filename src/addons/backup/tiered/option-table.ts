/** Validates the options of `restoreTieredTopics`. A misspelled `dryRun` must not start a restore. */
import { requireOption } from '../../../admin/option-checks.ts';
import { checkFields } from '../../../client/options/check-options.ts';
import { listOf, long, type OptionTable, text, whole } from '../../../client/options/option.ts';
import { RESTORE_OPTIONS } from '../option-tables.ts';
import type { TieredRestoreOptions } from './types.ts';

const { topics, excludeTopics, rename, prefix, configs, resume, dryRun, signal, onWarning, onProgress } =
  RESTORE_OPTIONS;
const OPTIONS: OptionTable<TieredRestoreOptions> = {
  ...{ topics, excludeTopics, rename, prefix, configs, resume, dryRun, signal, onWarning, onProgress },
  store: text(),
  topicIds: listOf('a list of topic ids, as strings', (id) => typeof id === 'string'),
  uploadedBeforeMs: long(0),
  partitions: whole(1),
  replicationFactor: whole(1),
};

export function checkOptions(call: string, options: TieredRestoreOptions): void {
  requireOption(call, checkFields(call, OPTIONS, options), 'store');
}
