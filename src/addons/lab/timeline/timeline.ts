/**
 * Derives events from the nodes' state. The subjects of a request are checked before and after its handler and at its
 * response, which catches short-lived states in their order. A periodic check finds what timers have changed.
 */

import { METADATA_TOPIC_ID } from '../../../base/uuid.ts';
import type { TimerHandle } from '../../../runtime/runtime.ts';
import type { Inspector } from '../../testing/inspection/inspector.ts';
import type { Exchange, ExchangeListener } from '../../testing/requests/exchanges.ts';
import { EventList } from './event-list.ts';
import type { EventRequest, Sentence, TimelineEvent } from './event-types.ts';
import type { Finding } from './finding.ts';
import { GroupWatcher } from './group-watcher.ts';
import { LogWatcher } from './log-watcher.ts';
import { NodeWatcher } from './node-watcher.ts';
import { watchResponse } from './responses.ts';
import { SeenRequest } from './seen-request.ts';

const CHECK_INTERVAL_MS = 250;
const MAX_RECENT_REQUESTS = 64;
const MAX_REQUESTS_PER_EVENT = 4;
/** The requests that can cause an event. A consumer's Fetch cannot. */
const WATCHED_APIS = new Set([
  ...['Produce', 'Fetch', 'OffsetForLeaderEpoch', 'DeleteRecords', 'EndTxn', 'WriteTxnMarkers'],
  ...['JoinGroup', 'SyncGroup', 'LeaveGroup', 'OffsetCommit', 'TxnOffsetCommit'],
  ...['ConsumerGroupHeartbeat', 'ShareGroupHeartbeat', 'StreamsGroupHeartbeat'],
  ...['CreateTopics', 'CreatePartitions', 'DeleteTopics', 'ElectLeaders', 'AlterPartition'],
  ...['BrokerRegistration', 'BrokerHeartbeat', 'Vote', 'BeginQuorumEpoch'],
]);

export class Timeline {
  readonly #cluster: Inspector['cluster'];
  readonly #list: EventList;
  readonly #nodes: NodeWatcher;
  readonly #logs: LogWatcher;
  readonly #groups: GroupWatcher;
  /** Newest first. */
  #recent: SeenRequest[] = [];
  #timer: TimerHandle | undefined;

  constructor({ cluster }: Inspector) {
    const { nodes } = cluster;
    this.#cluster = cluster;
    this.#list = new EventList(nodes.runtime.clock);
    this.#nodes = new NodeWatcher(nodes);
    this.#logs = new LogWatcher(nodes);
    this.#groups = new GroupWatcher(nodes);
    cluster.observers.add(this.#observe);
    this.#checkPeriodically();
    this.#list.clear();
  }

  /** Returns the newest events first. They include everything that the views show at this moment. */
  events(limit = 100): TimelineEvent[] {
    this.#checkAll();
    return this.#list.newest(limit);
  }

  /** Call this before each action of the learner. The returned function removes the sentence of an impossible action. */
  note(text?: Sentence): () => void {
    this.#checkAll();
    // Requests that have ended cannot be behind the action's effects.
    this.#recent = this.#recent.filter(({ hasEnded }) => !hasEnded);
    this.#list.endBursts();
    const event = text && this.#list.add({ kind: 'action', ...text }, []);
    return () => event && this.#list.remove(event);
  }

  clear(): void {
    this.#checkAll();
    this.#list.clear();
  }

  close(): void {
    this.#cluster.observers.delete(this.#observe);
    this.#timer?.cancel();
  }

  readonly #observe = (exchange: Exchange): ExchangeListener | undefined => {
    const { api, isFromUser } = exchange;
    if (!WATCHED_APIS.has(api) || (api === 'Fetch' && isFromUser)) return undefined;
    const request = new SeenRequest(exchange);
    this.#checkSubjects(request);
    this.#remember(request);
    const explainResponse = watchResponse(request);
    return {
      waiting: () => this.#checkSubjects(request),
      ended: (result) => {
        request.end(exchange, result);
        this.#remember(request);
        this.#checkSubjects(request);
        this.#add(explainResponse());
        request.hasEnded = true;
      },
    };
  };

  #remember(request: SeenRequest): void {
    const { api, partitions, results } = request;
    // The fetches of idle followers and of the quorum would displace everything else.
    const isRoutine = api === 'Fetch' && [...partitions, ...results].every(({ topic }) => topic === METADATA_TOPIC_ID);
    if (isRoutine || this.#recent.includes(request)) return;
    if (this.#recent.unshift(request) > MAX_RECENT_REQUESTS) this.#recent.pop();
  }

  #checkSubjects({ partitions, results, body: { groupId } }: SeenRequest): void {
    this.#add(this.#nodes.check());
    for (const partition of results.length > 0 ? results : partitions) this.#add(this.#logs.check(partition));
    if (typeof groupId === 'string') this.#add(this.#groups.check(groupId));
  }

  #checkAll(): void {
    this.#add(this.#nodes.check());
    this.#add(this.#logs.checkAll());
    this.#add(this.#groups.checkAll());
  }

  #checkPeriodically(): void {
    this.#checkAll();
    const { timers } = this.#cluster.nodes.runtime;
    this.#timer = timers.after(CHECK_INTERVAL_MS, () => this.#checkPeriodically(), { unref: true });
  }

  #add(findings: Iterable<Finding>): void {
    for (const finding of findings) this.#list.add(finding, this.#requestsBehind(finding));
  }

  /** Returns the latest matching request of each API between each sender and receiver, oldest first. */
  #requestsBehind({ isCause, followsResponse }: Finding): EventRequest[] {
    const found: SeenRequest[] = [];
    for (const request of this.#recent) {
      if (!followsResponse && (request.hasEnded || request.node.state === 'stopped')) continue;
      const isSuperseded = found.some(
        ({ api, from, node }) => api === request.api && from === request.from && node === request.node,
      );
      if (!isSuperseded && isCause?.(request) && found.unshift(request) === MAX_REQUESTS_PER_EVENT) break;
    }
    return found.map(({ shown }) => shown);
  }
}
