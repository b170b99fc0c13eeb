/**
 * Sends requests to the brokers of one cluster. They are repeated while connections fail, until an answer comes or the
 * time is over, so that every call ends. `metadata` holds what the answers have told of the cluster.
 */
import { type Address, addressText } from '../../network/address.ts';
import { type Api, api } from '../../network/api.ts';
import { type Link, LinkError, type OpenLink } from '../../network/client/link.ts';
import type { ConnectOptions } from '../../network/client/network-client.ts';
import { ApiKey } from '../../protocol/apis.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError, MissingFieldError } from '../../protocol/kafka-error.ts';
import { type MetadataResponse, metadataRequest, metadataResponse } from '../../protocol/messages/metadata.ts';
import { Deadline } from '../../runtime/deadline.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { toKafkaError } from '../error-text.ts';
import { Reporter, type ReporterOptions } from '../events/reporter.ts';
import { type ClientSettings, DEFAULT_SETTINGS } from '../settings.ts';
import { Telemetry } from '../telemetry/telemetry.ts';
import { ControllerListenerError, isUnreachable, type UnreachableError } from '../unreachable-error.ts';
import { whileInCluster } from './broker-liveness.ts';
import { ClusterConnections } from './cluster-connections.ts';
import { Metadata } from './metadata.ts';
import { pauseBeforeRetry, retryBackoffMs } from './retry.ts';
import { asked, heard } from './version-adapters.ts';

const METADATA = api(metadataRequest, metadataResponse);
/** How much longer than its deadline a call waits for a connection, whose own error comes at the deadline. */
const REASON_MS = 50;
const PRODUCE_PURPOSE = 'produce ';

export interface ClusterClientOptions extends Omit<ReporterOptions, 'clientId' | 'addresses'> {
  readonly runtime: Runtime;
  readonly openLink?: OpenLink;
  readonly settings?: Partial<ClientSettings>;
  /** A program has its producers and consumers on this client, and they must not hold up each other. */
  readonly isShared?: boolean;
  /**
   * How often the other brokers are asked whether one that does not answer is still in the cluster. Without it a hung
   * broker is waited for until the request times out.
   */
  readonly memberCheckMs?: number;
}

export interface CallOptions {
  /** A broker's id, the controller, or any broker that answers (the default). */
  readonly node?: number | 'any' | 'controller';
  readonly deadline?: Deadline;
  /** Names a separate connection, for calls that delay others (long polls). */
  readonly purpose?: string;
  /** Memory for the answers on that connection. */
  readonly allocate?: ConnectOptions['allocate'];
  /** The newest version to use. */
  readonly maxVersion?: number;
  /** The oldest version that can do what is asked. */
  readonly minVersion?: number;
  /** The timeout of a call that may take longer than the request timeout. */
  readonly timeoutMs?: number;
  /** The action, for the message of a timeout. */
  readonly doing?: string;
  /** The call is not repeated: the first LinkError is thrown. */
  readonly once?: boolean;
}

export class ClusterClient {
  readonly runtime: Runtime;
  readonly settings: ClientSettings;
  /** Gets all events that a program may want to observe. */
  readonly reporter: Reporter;
  readonly metadata = new Metadata();
  readonly telemetry: Telemetry;
  readonly memberCheckMs: number | undefined;
  readonly #connections: ClusterConnections;
  readonly #isShared: boolean;
  #wanted = new Map<string, boolean>();
  #updating: Promise<void> = Promise.resolve();
  #queuedUpdate: Promise<void> | undefined;
  #purposes = 0;

  constructor(options: ClusterClientOptions) {
    const { runtime, openLink, isShared = false } = options;
    this.runtime = runtime;
    this.#isShared = isShared;
    this.memberCheckMs = options.memberCheckMs;
    this.settings = { ...DEFAULT_SETTINGS, ...options.settings };
    const { metadata, settings } = this;
    const addresses = () => this.#connections.candidates;
    this.reporter = new Reporter({ ...options, clientId: settings.clientId, addresses });
    this.#connections = new ClusterConnections({ runtime, settings, metadata, openLink, events: this.reporter });
    this.telemetry = new Telemetry(this, this.#connections);
  }

  get isClosed(): boolean {
    return this.#connections.isClosed;
  }

  /** The name of connections that no other caller shares. */
  newPurpose(kind: string): string {
    return `${kind}${this.#purposes++} `;
  }

  /** Closes the connections of a purpose whose owner has ended. */
  endPurpose(purpose: string): void {
    this.#connections.endPurpose(purpose);
  }

  deadline(ms = this.settings.apiTimeoutMs): Deadline {
    return new Deadline(this.runtime, ms);
  }

  /** The pause before repetition `attempt`. */
  backoffMs(attempt: number): number {
    return retryBackoffMs(this, attempt);
  }

  pause(attempt: number, deadline: Deadline): Promise<void> {
    return pauseBeforeRetry(this, attempt, deadline);
  }

  /**
   * Sends a request and returns the answer, whatever error codes it contains. Over failing connections it is repeated
   * until the deadline.
   */
  async call<In, Out>(which: Api<In, Out>, value: In, options: CallOptions = {}): Promise<Out> {
    const { node = 'any', deadline = this.deadline() } = options;
    for (let attempt = 0; ; attempt++) {
      try {
        // A frozen process accepts a connection, and then says nothing. What fails in time tells a better reason.
        const opened = whileInCluster(this, node, this.#linkOf(node, deadline, options));
        const link = await this.#within(deadline.leftMs + REASON_MS, opened);
        const answer = whileInCluster(this, node, this.#send(link, which, value, options));
        return await this.#within(deadline.leftMs, answer, link.address);
      } catch (error) {
        if (!(error instanceof LinkError) || this.isClosed || options.once) throw error;
        const isLast = attempt >= this.settings.retries;
        if (!isLast && !deadline.passed) await this.#beforeNext(attempt, options, deadline);
        if (isLast || deadline.passed) throw this.unreachable(options, error);
      }
    }
  }

  async #send<In, Out>(link: Link, which: Api<In, Out>, value: In, options: CallOptions): Promise<Out> {
    const version = versionOf(link, which, options);
    const { apiKey } = which.request;
    const timeoutMs = options.timeoutMs ?? this.settings.requestTimeoutMs;
    try {
      const response = await link.send(which, version, asked(apiKey, version, value), timeoutMs);
      this.reporter.measures.answered(apiKey, response);
      return heard(apiKey, version, response, value);
    } catch (error) {
      if (!(error instanceof MissingFieldError)) throw error;
      const text = `broker ${addressText(link.address)} is too old for this: ${error.message}`;
      throw toKafkaError(ErrorCode.UNSUPPORTED_VERSION, text);
    }
  }

  /**
   * Updates the metadata before the next attempt: another broker may be the controller by then, and a restarted broker
   * may have another address.
   */
  async #beforeNext(attempt: number, { node = 'any' }: CallOptions, deadline: Deadline): Promise<void> {
    await this.pause(attempt, deadline);
    // Controllers, which have no metadata for clients, are not among the brokers.
    if (node === 'any' || deadline.passed || this.metadata.brokers.length === 0) return;
    try {
      await this.refresh([], { deadline });
    } catch (error) {
      // The error names the broker that the caller has asked for.
      if (!isUnreachable(error)) throw error;
    }
  }

  /** When a single call times out, the connection stays open for its other users. */
  #within<Out>(ms: number, answer: Promise<Out>, address?: Address): Promise<Out> {
    if (ms >= this.settings.requestTimeoutMs) return answer;
    return new Promise((resolve, reject) => {
      const timer = this.runtime.timers.after(ms, () => {
        if (address !== undefined) this.#connections.passOver(address);
        reject(new LinkError(`no answer within ${Math.round(ms)} ms`, address === undefined ? {} : { address }));
      });
      answer.finally(() => timer.cancel()).then(resolve, reject);
    });
  }

  /** Whether the connected broker supports the API. */
  async supports(which: Api<unknown, unknown>, deadline = this.deadline(), doing?: string): Promise<boolean> {
    const link = await this.#connections.toAny(deadline, doing);
    return link.version(which) !== undefined;
  }

  /** The connection to a broker by its id; opened when there is none. Rejects with a LinkError when that fails. */
  link(node: number, deadline = this.deadline()): Promise<Link> {
    return this.#linkOf(node, deadline);
  }

  /**
   * The connection for records. A broker answers a Produce when the replicas have the records, or when the quota allows it, and
   * reads no other request of the connection before that: commits and joins of consumers would wait as well.
   */
  linkForRecords(node: number, deadline: Deadline): Promise<Link> {
    return this.#linkOf(node, deadline, this.#isShared ? { purpose: PRODUCE_PURPOSE } : {});
  }

  async #linkOf(
    node: number | 'any' | 'controller',
    deadline: Deadline,
    { doing, purpose = '', allocate }: Pick<CallOptions, 'doing' | 'purpose' | 'allocate'> = {},
  ): Promise<Link> {
    if (node === 'any') return this.#connections.toAny(deadline, doing);
    if (node === 'controller') {
      if (this.metadata.controllerId < 0) await this.refresh([], { deadline });
      const controller = this.metadata.broker(this.metadata.controllerId);
      if (controller === undefined) return this.#connections.toAny(deadline, doing);
      return this.#connections.toBroker(controller, { deadline });
    }
    if (this.metadata.broker(node) === undefined) await this.refresh([], { deadline });
    const broker = this.metadata.broker(node);
    if (broker === undefined) throw new LinkError(`broker ${node} is not in the cluster`);
    return this.#connections.toBroker(broker, { purpose, deadline, ...(allocate === undefined ? {} : { allocate }) });
  }

  /** The error after a timeout: it names the broker that did not answer, and the reason. */
  unreachable(call: Pick<CallOptions, 'node' | 'doing'>, cause: unknown): UnreachableError {
    return this.#connections.unreachable(call, cause);
  }

  /** Updates the metadata of the given topics, or of all (null). Deleted topics are forgotten. */
  async refresh(
    topics: readonly string[] | null,
    options: { readonly deadline?: Deadline; readonly create?: boolean; readonly doing?: string } = {},
  ): Promise<MetadataResponse> {
    const { create = false, deadline = this.deadline(), doing } = options;
    const wanted = { topics: topics?.map((name) => ({ name })) ?? null, allowAutoTopicCreation: create };
    const ask = () => this.call(METADATA, wanted, { deadline, ...(doing === undefined ? {} : { doing }) });
    let response = await ask();
    for (let attempt = 0; this.#mustBeginAnew(response) && !deadline.passed; attempt++) {
      this.#connections.beginAnew();
      await this.pause(attempt, deadline);
      response = await ask();
    }
    if (response.errorCode !== 0) throw toKafkaError(response.errorCode);
    this.metadata.learn(response, topics === null);
    return response;
  }

  /** Whoever moves a cluster sends its clients away (KIP-1102). */
  #mustBeginAnew({ errorCode }: MetadataResponse): boolean {
    return errorCode === ErrorCode.REBOOTSTRAP_REQUIRED && this.settings.metadataRecovery !== 'none';
  }

  /** Updates the metadata of a topic, in one request with topics that are wanted at the same time. */
  update(topic: string, create = false): Promise<void> {
    this.#wanted.set(topic, create || (this.#wanted.get(topic) ?? false));
    this.#queuedUpdate ??= this.#updating.then(() => {
      this.#updating = this.#updateWanted();
      const running = this.#updating;
      this.#updating = running.catch(() => undefined);
      return running;
    });
    return this.#queuedUpdate;
  }

  async #updateWanted(): Promise<void> {
    const wanted = this.#wanted;
    this.#wanted = new Map();
    this.#queuedUpdate = undefined;
    const deadline = this.deadline(this.settings.requestTimeoutMs);
    for (const create of [true, false]) {
      const topics = [...wanted].flatMap(([topic, wanted]) => (wanted === create ? [topic] : []));
      if (topics.length > 0) await this.refresh(topics, { deadline, create });
    }
  }

  close(): void {
    this.telemetry.close();
    this.#connections.close();
  }
}

function versionOf(link: Link, which: Api<unknown, unknown>, { maxVersion, minVersion = 0 }: CallOptions): number {
  const version = link.version(which, maxVersion);
  if (version !== undefined && version >= minVersion) return version;
  // The API's name in the form that Kafka's clients use, such as METADATA or CREATE_TOPICS.
  const name = which.request.name.replace(/Request$/, '').replace(/(?<=[a-z])(?=[A-Z])/g, '_');
  const needed = version === undefined ? '' : ` in version ${minVersion}`;
  const message = `The node does not support ${name.toUpperCase()}${needed}`;
  // Only controller listeners serve Vote.
  if (version !== undefined || link.range?.(ApiKey.Vote) === undefined) {
    throw toKafkaError(ErrorCode.UNSUPPORTED_VERSION, message);
  }
  throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, message, { cause: new ControllerListenerError(link.address) });
}
