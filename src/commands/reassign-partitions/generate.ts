/** `reassign-partitions --generate`: proposes a new placement for the partitions of topics. Nothing is moved. */

import { type PlanFile, planFile } from '../../admin/reassignment/plan-file.ts';
import { type Proposal, proposeReassignment } from '../../admin/reassignment/propose.ts';
import { hostCount } from '../../base/broker-hosts.ts';
import { EXIT } from '../../base/kts-error.ts';
import { placementError } from '../../base/placement.ts';
import { plural } from '../../base/plural.ts';
import { CommandError } from '../../cli/command-error.ts';
import { checkTopics, parseBrokers, readTopics } from './plan.ts';
import { brokersHint, type Session, unknownTopic } from './session.ts';

export interface ProposalFiles {
  readonly current: PlanFile;
  readonly proposed: PlanFile;
}

/** Warns about brokers that do not exist, which Kafka's tool ignores silently. */
function warnAboutUnknownBrokers({ context }: Session, proposal: Proposal): void {
  if (proposal.outcome === 'unknown topics' || context.mode === 'strict') return;
  const { unknownBrokers, live } = proposal;
  if (unknownBrokers.length === 0) return;
  const brokers = `broker${plural(unknownBrokers.length)} ${unknownBrokers.join(', ')}`;
  const verb = unknownBrokers.length === 1 ? 'is' : 'are';
  context.output.err(`kts: ${brokers} ${verb} not online, and not included in the proposal; ${brokersHint(live)}\n`);
}

async function proposalError(
  session: Session,
  proposal: Exclude<Proposal, { readonly outcome: 'proposed' }>,
): Promise<Error> {
  switch (proposal.outcome) {
    case 'unknown topics':
      return unknownTopic(session, proposal.topics[0] as string);
    case 'racks in part':
      return new CommandError('only some of these brokers have a rack', {
        stage: 'run',
        exitCode: EXIT.refused,
        strictText:
          'Not all brokers have rack information. Add --disable-rack-aware in command line to make replica assignment without rack information.',
        hint: 'use --disable-rack-aware to ignore racks',
      });
    case 'too few brokers': {
      const { topic, replicationFactor, brokers } = proposal;
      const hosts = hostCount(brokers);
      return new CommandError(
        `${topic} has replication factor ${replicationFactor}, but the number of ${hosts < brokers.length ? 'hosts' : 'brokers'} is ${hosts}`,
        {
          stage: 'run',
          exitCode: EXIT.refused,
          strictText: placementError(brokers, replicationFactor) ?? '',
          hint: 'add brokers to --broker-list',
        },
      );
    }
  }
}

export async function generate(session: Session): Promise<ProposalFiles> {
  const { context, options, print, client } = session;
  const list = options.value('broker-list');
  const brokers = list === undefined ? undefined : parseBrokers(list);
  const file = options.value('topics-to-move-json-file');
  const topics = file === undefined ? checkTopics(options.words) : await readTopics(context, file);
  const rackAware = !options.has('disable-rack-aware');
  const proposal = await proposeReassignment(client, { topics, brokers, rackAware });
  warnAboutUnknownBrokers(session, proposal);
  if (proposal.outcome !== 'proposed') throw await proposalError(session, proposal);
  const current = planFile(proposal.current);
  const proposed = planFile(proposal.proposed);
  print(`Current partition replica assignment\n${JSON.stringify(current)}\n\n`);
  print(`Proposed partition reassignment configuration\n${JSON.stringify(proposed)}\n`);
  return { current, proposed };
}
