/** The explanation, shared by the controller and the commands, of why a partition with an available replica has no leader. */
import { counted, plural } from './plural.ts';

export interface LeaderWait {
  readonly topic: string;
  readonly partition: number;
  /** The unavailable replicas that may have records which the available ones lack. */
  readonly brokers: readonly number[];
  /** Each of `brokers` is known to have had every committed record, so one of them is enough. */
  readonly needsOne: boolean;
}

const MAX_NAMED_PARTITIONS = 5;

/** Returns one line for each set of awaited brokers. */
export function leaderWaitTexts(waits: readonly LeaderWait[]): string[] {
  const byBrokers = Map.groupBy(waits, ({ brokers, needsOne }) =>
    needsOne ? `broker ${brokers.join(' or ')}` : `broker${plural(brokers.length)} ${brokers.join(' and ')}`,
  );
  return [...byBrokers].map(([brokers, group]) => {
    const named = group.slice(0, MAX_NAMED_PARTITIONS).map(({ topic, partition }) => `${topic}-${partition}`);
    const more = group.length > named.length ? ` and ${counted(group.length - named.length, 'other partition')}` : '';
    const { topic, partition } = group[0] as LeaderWait;
    const scope =
      group.length === 1 ? `--topic ${topic} --partition ${partition}` : 'with --topic TOPIC or --all-topic-partitions';
    return (
      `${named.join(', ')}${more} ${group.length === 1 ? 'is' : 'are'} waiting for ${brokers}, which may have records that the available replicas lack. ` +
      `Start ${brokers}, or accept the loss of those records: kts leader-election --election-type unclean ${scope}`
    );
  });
}
