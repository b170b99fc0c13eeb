/** The nodes of a test cluster as a whole: what they currently know, a client for them, and waiting for a condition. */
import { connectAsNode } from '../../../admin/cluster/connect-as-node.ts';
import { counted } from '../../../base/plural.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { isRetriable } from '../../../client/unreachable-error.ts';
import type { MetadataImage, PartitionImage, TopicImage } from '../../../metadata/image.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { Deadline, pause } from '../../../runtime/scheduling/deadline.ts';
import { listText, notFoundError, stateError } from '../errors.ts';
import type { TestNetwork } from '../process/network.ts';
import type { RequestLog } from '../requests/request-log.ts';
import type { TestNode } from './test-node.ts';

const MAX_POLL_MS = 20;
/** An attempt on a frozen broker ends after this long, so that the next one can find the new leader. */
const ATTEMPT_MS = 2_000;
const RETRY_MS = 5;

/** The result of a check whose condition does not hold yet. */
export class NotYet {
  /** Completes the sentence "timed out waiting for …; ". */
  readonly seen: string;

  constructor(seen: string) {
    this.seen = seen;
  }
}

type Check<T> = () => T | NotYet | Promise<T | NotYet>;

export interface TestNodesOptions {
  readonly runtime: Runtime;
  readonly network: TestNetwork;
  readonly controllers: readonly TestNode[];
  readonly brokers: readonly TestNode[];
  readonly timeoutMs: number;
  readonly log: RequestLog;
}

export class TestNodes {
  readonly runtime: Runtime;
  readonly network: TestNetwork;
  /** The only broker, if there is just one. */
  readonly controllers: readonly TestNode[];
  readonly brokers: readonly TestNode[];
  readonly timeoutMs: number;
  readonly #log: RequestLog;
  readonly #clients = new Set<ClusterClient>();
  #isClosed = false;

  constructor(options: TestNodesOptions) {
    this.runtime = options.runtime;
    this.network = options.network;
    this.controllers = options.controllers;
    this.brokers = options.brokers;
    this.timeoutMs = options.timeoutMs;
    this.#log = options.log;
  }

  /** The controller with the newest committed metadata. That is the active one, if the quorum works. */
  get controller(): TestNode {
    const offsetOf = ({ parts }: TestNode) => parts.quorum.loader.image.offset;
    const isActive = ({ state, parts }: TestNode) => state === 'running' && parts.controller?.controller.isActive;
    return this.controllers.reduce((best, node) =>
      offsetOf(node) > offsetOf(best) || (offsetOf(node) === offsetOf(best) && isActive(node)) ? node : best,
    );
  }

  /** The committed metadata. */
  get image(): MetadataImage {
    return this.controller.parts.quorum.loader.image;
  }

  /** The brokers that are running and receive the metadata. */
  get connected(): TestNode[] {
    const isLinked = (id: number) => this.controllers.some((controller) => !this.network.isCut(id, controller.id));
    return this.brokers.filter(({ id, state }) => state === 'running' && isLinked(id));
  }

  broker(id: number): TestNode {
    const found = this.brokers.find((node) => node.id === id);
    if (found !== undefined) return found;
    throw notFoundError(`there is no broker ${id}; the brokers are ${listText(this.brokers.map((node) => node.id))}`);
  }

  topic(name: string): TopicImage {
    const { topics } = this.image;
    const found = topics.byName(name);
    if (found !== undefined) return found;
    throw notFoundError(`there is no topic '${name}'; the topics are ${listText([...topics.names()].sort())}`);
  }

  partition(topic: string, partition: number): PartitionImage {
    const { partitions } = this.topic(topic);
    const found = partitions[partition];
    if (found !== undefined) return found;
    throw notFoundError(
      `there is no partition ${partition}; topic '${topic}' has ${counted(partitions.length, 'partition')}`,
    );
  }

  /** Repeats the check until it returns something other than `NotYet`. */
  async until<T>(what: string, check: Check<T>, timeoutMs = this.timeoutMs): Promise<T> {
    const deadline = new Deadline(this.runtime, timeoutMs);
    for (let attempt = 0; ; attempt++) {
      this.checkOpen();
      const isLast = deadline.passed;
      const result = await check();
      if (!(result instanceof NotYet)) return result;
      if (isLast)
        throw stateError(`timed out after ${timeoutMs} ms waiting for ${what}; ${result.seen}${this.#outages}`);
      await pause(this.runtime, Math.min(1 + attempt / 4, MAX_POLL_MS, deadline.leftMs));
    }
  }

  /** Like `until`, with a client. A retriable error counts as `NotYet`, and the next check gets a new client. */
  async untilClient<T>(
    what: string,
    check: (client: ClusterClient) => Promise<T | NotYet>,
    timeoutMs = this.timeoutMs,
  ): Promise<T> {
    let client: ClusterClient | undefined;
    const attempt = async (): Promise<T | NotYet> => {
      if (client === undefined && this.connected.length === 0) return new NotYet('no broker is available');
      client ??= this.#connect(ATTEMPT_MS);
      try {
        return await check(client);
      } catch (error) {
        if (!isRetriable(error)) throw error;
        this.#disconnect(client);
        client = undefined;
        return new NotYet((error as Error).message.replace(/\.$/, ''));
      }
    };
    try {
      return await this.until(what, attempt, timeoutMs);
    } finally {
      if (client !== undefined) this.#disconnect(client);
    }
  }

  /** Each operation gets its own client, so that none inherits a connection to a frozen broker or stale metadata. */
  async withClient<T>(use: (client: ClusterClient) => Promise<T>): Promise<T> {
    const client = this.#connect(this.timeoutMs);
    try {
      return await use(client);
    } finally {
      this.#disconnect(client);
    }
  }

  /** Resolves when every connected broker reports the current metadata to its clients. */
  async published(): Promise<void> {
    const { offset } = this.image;
    await this.until('the brokers to apply the metadata', () => {
      const late = this.connected.filter(({ broker }) => broker.services.image().offset < offset);
      return late.length === 0 || new NotYet(`broker ${listText(late.map(({ id }) => id))} has not`);
    });
  }

  checkOpen(): void {
    if (this.#isClosed) throw stateError('the test cluster has been stopped');
  }

  /** Ends all waits and closes the clients. */
  close(): void {
    this.#isClosed = true;
    for (const client of this.#clients) this.#disconnect(client);
  }

  /** A test that forgot a fault or an ACL gets it named in each timeout. */
  get #outages(): string {
    const notes = this.brokers.flatMap(({ id, state, disk }) => [
      ...(state === 'running' ? [] : [`broker ${id} is ${state}`]),
      ...(this.network.cutsOf(id).length === 0 ? [] : [`the network of broker ${id} is cut`]),
      ...(disk.isFull ? [`the disk of broker ${id} is full`] : []),
    ]);
    const denials = this.#log
      .recent({})
      .flatMap(({ errors, fault, principal }) =>
        errors
          .filter((name) => fault === null && name.endsWith('_AUTHORIZATION_FAILED'))
          .map((name) => `${principal} got ${name}`),
      );
    notes.push(...new Set(denials));
    return notes.length === 0 ? '' : ` (${notes.join(', ')})`;
  }

  #connect(apiTimeoutMs: number): ClusterClient {
    this.checkOpen();
    const [entry] = this.connected;
    if (entry === undefined) throw stateError(`no broker is available${this.#outages}`);
    const { config, listeners } = entry.node;
    const client = connectAsNode(
      { config, listeners, systemProperties: new Map() },
      { ...this.runtime, sockets: this.network.kitSockets },
      { clientId: 'kts-testing', apiTimeoutMs, retryBackoffMs: RETRY_MS, retryBackoffMaxMs: 10 * RETRY_MS },
    );
    this.#clients.add(client);
    return client;
  }

  #disconnect(client: ClusterClient): void {
    this.#clients.delete(client);
    client.close();
  }
}
