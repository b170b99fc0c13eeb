/** Gives the errors of `kts balance` the hints that only the command can give. */
import { OngoingReassignmentError } from '../../admin/reassignment/balance-plan.ts';
import { EXIT } from '../../base/kts-error.ts';
import { CommandError } from '../../cli/command-error.ts';
import { aclHint } from '../../cli/errors/acl-hint.ts';

const ONGOING =
  'kts reassign-partitions --list shows it; if its run was killed, kts balance --cancel cancels it and removes the throttle';
/** Brokers do not name the missing operation when they deny access to configs. */
const PERMISSIONS =
  'a plan needs Describe on the cluster and the topics; --execute and --cancel also need Alter on the cluster, and for throttles DescribeConfigs and AlterConfigs on both';

export function withRemedy(error: unknown): unknown {
  const hint = error instanceof OngoingReassignmentError ? ONGOING : aclHint(error) && PERMISSIONS;
  if (hint === undefined) return error;
  return new CommandError((error as Error).message, { stage: 'run', exitCode: EXIT.refused, hint, cause: error });
}
