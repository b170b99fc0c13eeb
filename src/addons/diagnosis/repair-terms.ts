/**
 * What a repair loses, and the state that it is meant for. A repair is applied minutes after the diagnosis, so its
 * command checks that state first. Elections, balancing and aborts by offset act on the current state by themselves.
 */
import type { Action, Cause, Repair, RepairTerms } from './finding.ts';
import { option, repairCommand } from './repair-command.ts';

const UNKNOWN_LOSS = { records: null };

/** For advice that lets the brokers delete records. Its own text must say which records nobody may need. */
export const DELETES_RECORDS: RepairTerms = { loss: UNKNOWN_LOSS, onlyIf: 'records-unneeded' };

function termsOf(action: Action, cause: Cause): RepairTerms {
  switch (action.action) {
    case 'skip-record':
      // The committed offset may be a transaction marker before the record.
      return { loss: { records: 1 }, ifCommitted: 'offset' in cause ? cause.offset : action.offset };
    case 'reset-offsets':
      return {
        ...(action.to === 'latest' && { loss: UNKNOWN_LOSS }),
        ifCommitted: cause.cause === 'offset-past-end' ? 'past-end' : 'before-start',
      };
    case 'terminate-transaction':
      if (!('offset' in cause && 'partition' in cause)) return { loss: UNKNOWN_LOSS };
      return { loss: UNKNOWN_LOSS, ifOpenAt: { topic: cause.topic, partition: cause.partition, offset: cause.offset } };
    case 'abort-transaction':
    case 'elect-unclean':
      return { loss: UNKNOWN_LOSS };
    case 'change-retention':
      if (action.config === 'local.retention.ms') return { ifConfig: 'remote.storage.enable=true' };
      if (action.value === null) return { loss: UNKNOWN_LOSS, ifConsumed: true };
      if ('limit' in cause) return { ifConfig: `${action.config}=${cause.limit}` };
      return 'retentionMs' in cause ? { ifConfig: `retention.ms=${cause.retentionMs}` } : {};
    case 'change-min-isr':
      return { ifBelowMinIsr: true };
    case 'limit-size':
      return DELETES_RECORDS;
    case 'roll-sooner':
      return {
        ...DELETES_RECORDS,
        ...('segmentLimit' in cause && { ifConfig: `${cause.config}=${cause.segmentLimit}` }),
      };
    case 'use-append-time':
      return { ifConfig: 'message.timestamp.type=CreateTime' };
    case 'disable-unclean-election':
      return { ifConfig: 'unclean.leader.election.enable=true' };
    case 'remove-throttle':
      return { ifNotReassigning: true };
    case 'add-replicas':
      return { ifIncreasing: true };
    default:
      return {};
  }
}

export function preconditionArguments(
  terms: { readonly [Key in keyof RepairTerms]?: RepairTerms[Key] | undefined },
): string[] {
  const { ifCommitted, ifOpenAt, ifConfig } = terms;
  return [
    ...(ifCommitted === undefined ? [] : option('--if-committed', ifCommitted)),
    ...(ifOpenAt ? option('--if-open-at', `${ifOpenAt.topic}:${ifOpenAt.partition}:${ifOpenAt.offset}`) : []),
    ...(ifConfig ? option('--if-config', ifConfig) : []),
    ...(terms.ifBelowMinIsr ? ['--if-below-min-isr'] : []),
    ...(terms.ifConsumed ? ['--if-consumed'] : []),
    ...(terms.ifNotReassigning ? ['--if-not-reassigning'] : []),
    ...(terms.ifIncreasing ? ['--if-increasing'] : []),
  ];
}

/** The terms and the command that `action` has take precedence over those that follow from the cause. */
export function repairOf(action: Action & Partial<Pick<Repair, 'command'>>, cause: Cause): Repair {
  const repair = { ...termsOf(action, cause), ...action };
  const command = action.command ?? repairCommand(action);
  return { ...repair, command: command && [...command, ...preconditionArguments(repair)] };
}
