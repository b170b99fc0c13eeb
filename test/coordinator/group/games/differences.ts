/** Finds where two coordinators diverge in a random game, and minimizes the steps. */
import { decodeRecord, type MetadataRecord } from '../../../../src/metadata/records.ts';
import { decodeMessage } from '../../../../src/protocol/codec.ts';
import type { Message } from '../../../../src/protocol/schema.ts';
import { GroupGame } from './group-game.ts';
import type { KafkaCoordinator } from './kafka-coordinator.ts';
import { MESSAGES } from './messages.ts';
import { OwnCoordinator } from './own-coordinator.ts';
import { type Ask, linesOf, type Outcome, type Step, textOf } from './steps.ts';

type Properties = ReadonlyMap<string, string>;

interface Difference {
  readonly at: number;
  readonly own: readonly string[];
  readonly kafkas: readonly string[];
}

/** Returns a readable report, or null if both behaved the same. */
export async function differenceOf(
  kafka: KafkaCoordinator,
  seed: number,
  known = new Set<string>(),
): Promise<string | null> {
  const game = new GroupGame(seed);
  await game.play();
  const { properties } = game;
  const kafkas = await kafka.play(properties, game.steps);
  const difference = firstDifference(game.steps, game.outcomes, kafkas);
  if (difference === null) return null;
  const kind = kindOf(difference, game.steps);
  if (known.has(kind)) return kind;
  known.add(kind);
  const steps = await fewest(kafka, properties, game.steps.slice(0, difference.at + 1));
  const least = (await played(kafka, properties, steps)) ?? difference;
  return [
    Array.from(properties, ([name, value]) => `${name}=${value}`).join(' '),
    ...steps.map(describe),
    ...least.own.filter((line) => !least.kafkas.includes(line)).map((line) => `  own:   ${line}`),
    ...least.kafkas.filter((line) => !least.own.includes(line)).map((line) => `  Kafka: ${line}`),
  ].join('\n');
}

/**
 * Kafka 4.4.0 bugs and hash-order effects, explained in src/coordinator/group/README.md. A game ends at these,
 * because everything afterwards may differ.
 */
const ODDITIES: readonly { readonly after: RegExp; readonly only: RegExp }[] = [
  // A group cannot change its protocol before its first generation.
  { after: /^/, only: /^answer to \d+: \{errorCode:-1 / },
  // The pending request of a leaving member never gets a response.
  { after: /LeaveGroup/, only: /^answer to \d+: \{errorCode:25 protocolType:null protocolName:null assignment:\}/ },
  // On a tie between assignors, each heartbeat bumps the epoch.
  { after: /serverAssignor:"/, only: /^record \{kind:"consumer-epoch" / },
  // When regular expressions are re-resolved, and which members their topics apply to until then.
  { after: /subscribedTopicRegex:"/, only: /^record \{kind:"consumer-(target|regex|epoch)" / },
  // A member without topics gets a redundant record.
  { after: /subscribedTopicRegex:"/, only: /assignedPartitions:\[\] partitionsPendingRevocation:\[\]/ },
  // A new coordinator starts all of a group's sessions together, so they also expire together.
  { after: /^move/, only: /^record \{kind:"(consumer-epoch|group-metadata)" / },
];
/** An empty consumer group is deleted when an unknown classic member joins. */
const FORGOTTEN = /^answer to \d+: \{errorCode:25 generationId:-1 /;

/** A consumer group has only classic members, and Kafka tells none of them that a new assignment is due. */
function isUntold({ own, kafkas }: Difference, before: readonly string[]): boolean {
  const responses = (lines: readonly string[], errorCode: number) =>
    lines.some((line) => line.startsWith('answer') && line.endsWith(` {errorCode:${errorCode}}`));
  const latest = before.findLast((line) => /^record \{kind:"(consumer-epoch|group-metadata)" .*value:\{/.test(line));
  return latest?.includes('"consumer-epoch"') === true && responses(own, 27) && responses(kafkas, 0);
}

/** Kafka resends a share group member's assignment when a topic without partitions is deleted. */
function isToldAgain({ own, kafkas }: Difference): boolean {
  const shape = (lines: readonly string[]) => lines.map((line) => line.replace(/ assignment:.*/, '')).join('\n');
  return own.some((line) => line.endsWith(' assignment:null}')) && shape(own) === shape(kafkas);
}

/** Kafka rejects the known generation of a classic member after its group was downgraded. */
function isOutOfDate({ own, kafkas }: Difference, before: readonly string[]): boolean {
  const isRefused = kafkas.some((line) => /errorCode:22\b/.test(line));
  const wasConsumerGroup = before.some((line) => line.startsWith('record {kind:"consumer-epoch"'));
  return isRefused && wasConsumerGroup && own.some((line) => /^answer .*errorCode:(0|27)\b/.test(line));
}

function isOddity(difference: Difference, steps: readonly Step[], before: readonly string[]): boolean {
  const { at, own, kafkas } = difference;
  if (before.some((line) => FORGOTTEN.test(line)) || isUntold(difference, before) || isOutOfDate(difference, before))
    return true;
  // The leader of a downgraded group may differ.
  const shape = (lines: readonly string[]) => lines.map((line) => line.replaceAll(/leader:"[^"]*"/g, '')).join('\n');
  if (shape(own) === shape(kafkas) && own.some((line) => line.includes('"group-metadata"'))) return true;
  const happened = steps.slice(0, at + 1).map(describe);
  if (happened.at(-1)?.includes('ShareGroupHeartbeat') && isToldAgain(difference)) return true;
  const different = [...new Set(own).symmetricDifference(new Set(kafkas))];
  return ODDITIES.some(({ after, only }) => {
    return different.some((line) => only.test(line)) && happened.some((line) => after.test(line));
  });
}

function firstDifference(
  steps: readonly Step[],
  own: readonly Outcome[],
  kafkas: readonly Outcome[],
): Difference | null {
  const asks = new Map(steps.filter((step): step is Ask => step.kind === 'ask').map((ask) => [ask.id, ask]));
  const before: string[] = [];
  for (const [at, outcome] of own.entries()) {
    const [ours, theirs] = [linesOf(outcome, asks), linesOf(kafkas[at] as Outcome, asks)];
    // Members that expire together may be removed in either order, which affects the intermediate epochs.
    const isPassing = steps[at]?.kind === 'pass';
    const shape = (lines: string[]) => lines.join('\n').replaceAll(isPassing ? /metadataHash:-?\d+/g : /$^/g, '');
    if (shape(ours) === shape(theirs)) {
      before.push(...ours);
      continue;
    }
    const difference = { at, own: ours, kafkas: theirs };
    return isOddity(difference, steps, before) ? null : difference;
  }
  return null;
}

async function played(
  kafka: KafkaCoordinator,
  properties: Properties,
  steps: readonly Step[],
): Promise<Difference | null> {
  const own = new OwnCoordinator(properties);
  await own.loaded();
  const outcomes: Outcome[] = [];
  for (const step of steps) outcomes.push(await own.play(step));
  return firstDifference(steps, outcomes, await kafka.play(properties, steps));
}

/** Removes unnecessary steps in ever smaller chunks. */
async function fewest(kafka: KafkaCoordinator, properties: Properties, all: readonly Step[]): Promise<readonly Step[]> {
  let steps = all;
  for (let size = Math.ceil(steps.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let from = 0; from < steps.length; ) {
      // Keep the metadata steps, because later steps refer to their topics and partitions.
      const fewer = steps.filter(({ kind }, at) => at < from || at >= from + size || kind === 'metadata');
      const difference = fewer.length === steps.length ? null : await played(kafka, properties, fewer);
      if (difference === null) from += size;
      else steps = fewer.slice(0, difference.at + 1);
    }
  }
  return steps;
}

function describe(step: Step): string {
  if (step.kind === 'pass') return `pass ${step.ms}`;
  if (step.kind === 'metadata')
    return `metadata ${step.records.map((record) => metadataText(decodeRecord(record))).join('')}`;
  if (step.kind === 'move') return 'move';
  const [request] = MESSAGES.get(step.apiKey) as readonly [Message, Message];
  const { name } = request;
  return `ask ${step.id} ${step.clientId} ${name} v${step.apiVersion} ${textOf(decodeMessage(request, step.apiVersion, step.body))}`;
}

function metadataText({ type, value }: MetadataRecord): string {
  if (type === 'registerBroker') return '';
  if (type === 'partition') return '.';
  return ` ${type} ${textOf(value)}`;
}

/** Classifies a difference, because many games diverge for the same reason. */
function kindOf({ at, own, kafkas }: Difference, steps: readonly Step[]): string {
  const step = steps[at] as Step;
  const shape = (line: string | undefined) =>
    line
      ?.replaceAll(/"[^"]*"|[0-9a-f]{8,}|answer to \d+/g, '')
      .replaceAll(/\b\d{3,}\b/g, 'N')
      .slice(0, 60);
  const only = [own.find((line) => !kafkas.includes(line)), kafkas.find((line) => !own.includes(line))];
  return [step.kind === 'ask' ? step.apiKey : step.kind, ...only.map(shape)].join(' | ');
}
