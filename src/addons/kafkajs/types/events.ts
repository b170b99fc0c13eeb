/** The instrumentation events and their payloads. */
import type { ADMIN_EVENTS, CONSUMER_EVENTS, PRODUCER_EVENTS } from '../events.ts';
import type { TopicOffsets } from './cluster.ts';

/** The argument of an event listener. */
export interface InstrumentationEvent<Payload> {
  /** A counter. It is a number at run time, although kafkajs declares a string. */
  id: string;
  type: string;
  timestamp: number;
  payload: Payload;
}

/** Removes the listener that `on` added. */
export type RemoveInstrumentationEventListener<_Name> = () => void;

type Writable<T> = { -readonly [Key in keyof T]: T[Key] };
/** The event names of an admin client. */
export type AdminEvents = Writable<typeof ADMIN_EVENTS>;
/** The event names of a producer. */
export type ProducerEvents = Writable<typeof PRODUCER_EVENTS>;
/** The event names of a consumer. */
export type ConsumerEvents = Writable<typeof CONSUMER_EVENTS>;

interface Request {
  broker: string;
  clientId: string;
  apiKey: number;
  apiName: string;
  apiVersion: number;
  correlationId: number;
  createdAt: number;
  sentAt: number;
  pendingDuration: number;
}

interface Member {
  groupId: string;
  memberId: string;
}

/** The payload of the batch events. */
export interface IBatchProcessEvent {
  topic: string;
  partition: number;
  batchSize: number;
  firstOffset: string;
  lastOffset: string;
  highWatermark: string;
  offsetLag: string;
  offsetLagLow: string;
}

/** The assigned partitions by topic. */
export interface IMemberAssignment {
  [topic: string]: number[];
}

/** `connect` has completed. */
export type ConnectEvent = InstrumentationEvent<null>;
/** `disconnect` has completed. */
export type DisconnectEvent = InstrumentationEvent<null>;
/** A request got its response. */
export type RequestEvent = InstrumentationEvent<Request & { duration: number; size: number }>;
/** A request got no response in time. */
export type RequestTimeoutEvent = InstrumentationEvent<Request>;
/** The number of requests that wait because of `maxInFlightRequests` has changed. */
export type RequestQueueSizeEvent = InstrumentationEvent<{ broker: string; clientId: string; queueSize: number }>;
/** The coordinator accepted a heartbeat. */
export type ConsumerHeartbeatEvent = InstrumentationEvent<Member & { groupGenerationId: number }>;
/** Offsets were committed. */
export type ConsumerCommitOffsetsEvent = InstrumentationEvent<
  Member & { groupGenerationId: number; topics: TopicOffsets[] }
>;
/** The consumer received an assignment. */
export type ConsumerGroupJoinEvent = InstrumentationEvent<
  Member & {
    leaderId: string;
    isLeader: boolean;
    groupProtocol: string;
    memberAssignment: IMemberAssignment;
    duration: number;
  }
>;
/** A fetch was sent. */
export type ConsumerFetchStartEvent = InstrumentationEvent<{ nodeId: number }>;
/** A fetch got its response. */
export type ConsumerFetchEvent = InstrumentationEvent<{ nodeId: number; numberOfBatches: number; duration: number }>;
/** The handler is about to get a batch. */
export type ConsumerStartBatchProcessEvent = InstrumentationEvent<IBatchProcessEvent>;
/** The handler has finished a batch. */
export type ConsumerEndBatchProcessEvent = InstrumentationEvent<IBatchProcessEvent & { duration: number }>;
/** An error has stopped the consumer. */
export type ConsumerCrashEvent = InstrumentationEvent<{ groupId: string; error: Error; restart: boolean }>;
/** The group has begun to rebalance. */
export type ConsumerRebalancingEvent = InstrumentationEvent<Member>;
/** The group's leader assigned topics to which this consumer has not subscribed. */
export type ConsumerReceivedUnsubcribedTopicsEvent = InstrumentationEvent<
  Member & { generationId: number; assignedTopics: string[]; topicsSubscribed: string[]; topicsNotSubscribed: string[] }
>;

interface EventsByKey {
  CONNECT: ConnectEvent;
  DISCONNECT: DisconnectEvent;
  REQUEST: RequestEvent;
  REQUEST_TIMEOUT: RequestTimeoutEvent;
  REQUEST_QUEUE_SIZE: RequestQueueSizeEvent;
  HEARTBEAT: ConsumerHeartbeatEvent;
  COMMIT_OFFSETS: ConsumerCommitOffsetsEvent;
  GROUP_JOIN: ConsumerGroupJoinEvent;
  FETCH_START: ConsumerFetchStartEvent;
  FETCH: ConsumerFetchEvent;
  START_BATCH_PROCESS: ConsumerStartBatchProcessEvent;
  END_BATCH_PROCESS: ConsumerEndBatchProcessEvent;
  STOP: InstrumentationEvent<null>;
  CRASH: ConsumerCrashEvent;
  REBALANCING: ConsumerRebalancingEvent;
  RECEIVED_UNSUBSCRIBED_TOPICS: ConsumerReceivedUnsubcribedTopicsEvent;
}

/** The key of an event in `events`, such as `CONNECT`. */
export type EventKey = keyof EventsByKey;

type EventNamed<Names, Name> = {
  [Key in keyof Names & EventKey]: Names[Key] extends Name ? EventsByKey[Key] : never;
}[keyof Names & EventKey];

/** The members that producers, consumers and admin clients have for instrumentation. */
export interface Instrumented<Names> {
  readonly events: Names;
  /** Adds a listener, and returns a function that removes it. The listener's errors are logged. */
  on<Name extends Names[keyof Names]>(name: Name, listener: (event: EventNamed<Names, Name>) => void): () => void;
  // biome-ignore lint/suspicious/noExplicitAny: the payload depends on a name that is only known at run time
  on(name: Names[keyof Names], listener: (event: InstrumentationEvent<any>) => void): () => void;
}
