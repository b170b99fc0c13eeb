/** Rejects a --partition that the topic does not have. */
import { EXIT } from '../../base/kts-error.ts';
import { CommandError } from '../command-error.ts';

export function checkPartition(topic: string, partition: number, count: number): void {
  if (partition >= 0 && partition < count) return;
  throw new CommandError(`${topic} has no partition ${partition}`, {
    stage: 'run',
    exitCode: EXIT.notFound,
    hint: count === 1 ? 'its only partition is 0' : `its partitions are 0 to ${count - 1}`,
  });
}
