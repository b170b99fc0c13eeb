/**
 * Resolves the regex subscriptions of a group's members to topic names. All of a group's regexes are resolved together,
 * outside of its operations, and the result is written as records. Topics that the requesting member may not describe
 * are omitted.
 */
import type { PureSteps } from '../../../base/steps.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { type GroupContext, type GroupResult, groupResult, NOTHING, type Requester } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { ConsumerGroup } from './consumer-group.ts';
import { type Members, regexesOf, type Subscriptions } from './subscriptions.ts';

/** The minimum interval between two resolutions for one group. */
const MIN_INTERVAL_MS = 10_000;

interface Resolved {
  readonly topics: ReadonlyMap<string, readonly string[]>;
  /** The metadata offset that the resolution used, for detecting newer topics. */
  readonly version: number;
  readonly timestampMs: number;
}

export class RegexResolver {
  readonly #context: GroupContext;
  readonly #subscriptions: Subscriptions;
  /** The groups whose regexes are being resolved. */
  readonly #running = new Set<string>();
  /** The metadata offset at which the most recent topic was created. */
  #newTopicsVersion: number | null = null;

  constructor(context: GroupContext, subscriptions: Subscriptions) {
    this.#context = context;
    this.#subscriptions = subscriptions;
  }

  onNewTopics(version: number): void {
    this.#newTopicsVersion = version;
  }

  /** Reports whether any member's regex is still unresolved. */
  arePending(group: ConsumerGroup, members: Members): boolean {
    return [...regexesOf(members)].some((regex) => !group.latest.regexes.has(regex));
  }

  /** Starts resolving the group's regexes if any is new or outdated. */
  refresh(group: ConsumerGroup, members: Members, requester: Requester): void {
    const { clock, config, image, patterns, logger } = this.#context;
    const { groupId, latest } = group;
    const regexes = [...regexesOf(members)];
    if (regexes.length === 0 || this.#running.has(groupId)) return;
    const [last] = latest.regexes.values();
    const nowMs = clock.nowMs();
    // A timestamp in the future came from another broker's clock and cannot be trusted.
    const ageMs = last === undefined || last.timestamp > nowMs ? Number.POSITIVE_INFINITY : nowMs - last.timestamp;
    if (ageMs <= MIN_INTERVAL_MS) return;
    // Resolutions loaded from the log may predate the newest topics.
    this.#newTopicsVersion ??= image().offset;
    const isOutdated =
      last === undefined ||
      this.arePending(group, members) ||
      last.version < this.#newTopicsVersion ||
      ageMs > config.consumer.regexRefreshIntervalMs;
    if (!isOutdated) return;
    this.#running.add(groupId);
    const { offset: version, topics } = image();
    const names = [...topics.names()];
    patterns
      .match(regexes, names)
      .then((matches) => {
        const found = new Map(regexes.map((regex, i) => [regex, matches[i] ?? []]));
        const known = requester.describable?.([...new Set(matches.flat())]);
        const allowed = (each: readonly string[]) => each.filter((name) => known?.has(name) ?? true).sort();
        return new Map([...found].map(([regex, each]) => [regex, allowed(each)]));
      })
      .then((resolved) => {
        this.#running.delete(groupId);
        const result = { topics: resolved, version, timestampMs: nowMs };
        this.#context.submit('consumer-group-regex', () => this.#apply(groupId, result));
      })
      .catch((error: unknown) => {
        this.#running.delete(groupId);
        const code = error instanceof KafkaError ? error.code : ErrorCode.UNKNOWN_SERVER_ERROR;
        logger.error(`[GroupId ${groupId}] Couldn't update regular expressions: error ${code}`, error);
      });
  }

  *#apply(groupId: string, { topics, version, timestampMs }: Resolved): PureSteps<GroupResult> {
    const group = this.#context.groups.get(groupId);
    if (!(group instanceof ConsumerGroup)) return NOTHING;
    const records: GroupRecord[] = [];
    const used = regexesOf(group.latest.members);
    const regexes = new Map(group.latest.regexes);
    let hasChanged = false;
    for (const [regularExpression, names] of topics) {
      if (!used.has(regularExpression)) continue;
      const previous = regexes.get(regularExpression)?.topics ?? [];
      hasChanged ||= previous.join() !== names.join();
      const value = { topics: [...names], version, timestamp: timestampMs };
      regexes.set(regularExpression, value);
      records.push({ kind: 'consumer-regex', groupId, regularExpression, value });
    }
    yield* this.#subscriptions.nextEpoch(group, group.latest.members, { mustBump: hasChanged, records, regexes });
    return groupResult(undefined, records);
  }
}
