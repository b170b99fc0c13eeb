/** What the requests of a chaos run's application reveal about it. */
import type { LoggedRequest } from '../api/request-types.ts';

const MEMBERSHIP_APIS = /^(?:JoinGroup|\w*Heartbeat)$/;
const RECOVERY_APIS = /^(?:Produce|JoinGroup|InitProducerId|FindCoordinator)$/;
const GROUP_APIS = /^(?:JoinGroup|\w*Heartbeat|\w*OffsetCommit)$/;
const TRANSACTION_APIS = /^(?:InitProducerId|AddOffsetsToTxn|TxnOffsetCommit|EndTxn)$/;

export class Traffic {
  isTransactional = false;
  isIdempotent = false;
  /** Whether its transactions include offsets. */
  sendsOffsets = false;
  isMember = false;
  /** Whether it has asked for committed offsets, or has committed. */
  usesOffsets = false;
  /** The `acks` of its Produce requests, if they do not wait for all replicas. */
  weakAcks: number | undefined;
  readonly shareGroups: Set<string> = new Set();
  /** The input partitions that it has fetched since its last start. */
  readonly fetched: Set<number | null> = new Set();
  readonly #input: string;
  readonly #output: string;
  readonly #readTopics: Set<string>;
  #attempts = 0;
  #transactionRequest: LoggedRequest | undefined;
  #groupRequests: LoggedRequest[] = [];

  /** Adds the topics that the application fetches to `readTopics`. */
  constructor({ input, output }: { readonly input: string; readonly output: string }, readTopics: Set<string>) {
    this.#input = input;
    this.#output = output;
    this.#readTopics = readTopics;
  }

  add(request: LoggedRequest): void {
    const { api, partitions, body, groups, transactionalIds } = request;
    if (RECOVERY_APIS.test(api)) this.#attempts++;
    this.isIdempotent ||= api === 'InitProducerId';
    this.sendsOffsets ||= api === 'TxnOffsetCommit';
    this.isMember ||= MEMBERSHIP_APIS.test(api);
    this.usesOffsets ||= api === 'OffsetFetch' || api.endsWith('OffsetCommit');
    if (TRANSACTION_APIS.test(api)) this.#transactionRequest = request;
    if (GROUP_APIS.test(api)) this.#groupRequests.push(request);
    if (api === 'Produce' && partitions.some(({ topic }) => topic === this.#output)) {
      this.isTransactional ||= transactionalIds.some(Boolean);
      if (body['acks'] !== -1) this.weakAcks = body['acks'] as number;
    }
    if (api !== 'Fetch' && api !== 'ShareFetch') return;
    for (const group of groups) this.shareGroups.add(group);
    for (const { topic, partition } of partitions) {
      this.#readTopics.add(topic);
      if (topic === this.#input) this.fetched.add(partition);
    }
  }

  /** Whether a client has announced a transaction's offsets without sending them. No application code runs in between. */
  get owesOffsets(): boolean {
    const { api, outcome, errors } = this.#transactionRequest ?? {};
    return api === 'AddOffsetsToTxn' && outcome === 'responded' && errors?.length === 0;
  }

  /** Grows while a client is trying to recover. */
  get attempts(): number {
    return this.#attempts + this.rejections;
  }

  /** The number of requests that a coordinator has rejected. */
  get rejections(): number {
    return this.#groupRequests.filter(({ errors }) => errors.length > 0).length;
  }

  /** Forgets the earlier requests to coordinators. */
  watchGroup(): void {
    this.#groupRequests = [];
  }

  /** Whether a coordinator has rejected a request, or a member has rejoined. */
  get hasSeenRebalance(): boolean {
    return this.#groupRequests.some(({ api, errors }) => api === 'JoinGroup' || errors.length > 0);
  }

  hasUsedCoordinator(id: number): boolean {
    return this.#groupRequests.some(({ broker }) => broker === id);
  }

  /** Whether a member is waiting for the coordinator. */
  get isJoining(): boolean {
    return this.#groupRequests.some(({ api, outcome }) => api === 'JoinGroup' && outcome === 'pending');
  }
}
