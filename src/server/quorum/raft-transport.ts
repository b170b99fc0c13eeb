/**
 * Sends raft's messages as Kafka requests, over one connection per node. If a connection closes and the next one is
 * refused, the node's process is gone, and raft is notified immediately.
 */
import type { Backoff } from '../../base/backoff.ts';
import type { Logger } from '../../base/logger.ts';
import { addressText } from '../../network/address.ts';
import { type Api, api } from '../../network/api.ts';
import type { ChannelSecurity } from '../../network/client/channel-security.ts';
import { API_VERSIONS, SOFTWARE } from '../../network/client/client-link.ts';
import { type Link, LinkError } from '../../network/client/link.ts';
import type { LinkTraffic } from '../../network/client/link-traffic.ts';
import { NetworkClient } from '../../network/client/network-client.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { addRaftVoterRequest, addRaftVoterResponse } from '../../protocol/messages/add-raft-voter.ts';
import { beginQuorumEpochRequest, beginQuorumEpochResponse } from '../../protocol/messages/begin-quorum-epoch.ts';
import { endQuorumEpochRequest, endQuorumEpochResponse } from '../../protocol/messages/end-quorum-epoch.ts';
import { fetchRequest, fetchResponse } from '../../protocol/messages/fetch.ts';
import { fetchSnapshotRequest, fetchSnapshotResponse } from '../../protocol/messages/fetch-snapshot.ts';
import { removeRaftVoterRequest, removeRaftVoterResponse } from '../../protocol/messages/remove-raft-voter.ts';
import { updateRaftVoterRequest, updateRaftVoterResponse } from '../../protocol/messages/update-raft-voter.ts';
import { voteRequest, voteResponse } from '../../protocol/messages/vote.ts';
import type { RaftTransport, RaftTransportEvents } from '../../raft/log/raft-log.ts';
import type { NodeAddress, RaftRequest, RaftResponse } from '../../raft/messages.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import {
  addVoterRequestOf,
  beginRequestOf,
  endRequestOf,
  fetchRequestOf,
  parseEpochResponse,
  parseFetchResponse,
  parseSnapshotResponse,
  parseUpdateVoterResponse,
  parseVoteResponse,
  parseVoterResponse,
  removeVoterRequestOf,
  snapshotRequestOf,
  updateVoterRequestOf,
  voteRequestOf,
} from './raft-wire.ts';

const VOTE = api(voteRequest, voteResponse);
const BEGIN = api(beginQuorumEpochRequest, beginQuorumEpochResponse);
const END = api(endQuorumEpochRequest, endQuorumEpochResponse);
const FETCH = api(fetchRequest, fetchResponse);
const SNAPSHOT = api(fetchSnapshotRequest, fetchSnapshotResponse);
const ADD_VOTER = api(addRaftVoterRequest, addRaftVoterResponse);
const REMOVE_VOTER = api(removeRaftVoterRequest, removeRaftVoterResponse);
const UPDATE_VOTER = api(updateRaftVoterRequest, updateRaftVoterResponse);
const RECONNECT_BACKOFF: Backoff = { firstMs: 20, maxMs: 200 };
export const LINK_HINT = "compare the ssl and sasl keys of the controller listener in both nodes' files";

export interface RaftLinksOptions {
  readonly runtime: Runtime;
  readonly security: ChannelSecurity;
  readonly logger: Logger;
  readonly nodeId: number;
  /** controller.quorum.request.timeout.ms */
  readonly connectTimeoutMs: number;
  /** Receives the error code of each response, or the error of a request that got none. */
  readonly onOutcome?: (address: NodeAddress, outcome: number | Error) => void;
}

export class RaftLinks implements RaftTransport {
  readonly #client: NetworkClient<NodeAddress>;
  #events: RaftTransportEvents = { refused: () => {} };
  readonly #logger: Logger;
  readonly #onOutcome: RaftLinksOptions['onOutcome'];
  /** The last error logged for each address since its last connection, because it is retried several times a second. */
  readonly #loggedErrors = new Map<string, string>();

  constructor({ runtime, security, logger, nodeId, connectTimeoutMs, onOutcome }: RaftLinksOptions) {
    this.#onOutcome = onOutcome;
    this.#logger = logger;
    this.#client = new NetworkClient({
      runtime,
      security,
      clientId: `raft-client-${nodeId}`,
      connectTimeoutMs,
      requestTimeoutMs: connectTimeoutMs,
      reconnectBackoff: RECONNECT_BACKOFF,
      // A refused connection proves that the process is gone, which no timeout can.
      reconnectsAtOnce: true,
      events: {
        connected: (address) => this.#loggedErrors.delete(addressText(address)),
        unreachable: (address, error) =>
          isRefusal(error) ? this.#events.refused(address) : this.#logError(address, error),
      },
    });
  }

  get traffic(): LinkTraffic {
    return this.#client.traffic;
  }

  start(events: RaftTransportEvents): void {
    this.#events = events;
  }

  close(): void {
    this.#client.close(new Error('the node is stopping'));
  }

  async send(to: NodeAddress, message: RaftRequest, timeoutMs: number): Promise<RaftResponse> {
    try {
      const response = await exchange(await this.#linkTo(to), message, timeoutMs);
      this.#onOutcome?.(to, response.errorCode);
      return response;
    } catch (error) {
      this.#onOutcome?.(to, error as Error);
      throw error;
    }
  }

  /** With `clusterId`, another kts node that responds at the address reports no versions. */
  async kraftVersionsOf(address: NodeAddress, timeoutMs: number, clusterId?: string) {
    const request = clusterId === undefined ? SOFTWARE : { ...SOFTWARE, clusterId, nodeId: address.id };
    const response = await call(await this.#linkTo(address), API_VERSIONS, request, timeoutMs);
    const range = response?.supportedFeatures.find(({ name }) => name === 'kraft.version');
    return range === undefined ? null : { min: range.minVersion, max: range.maxVersion };
  }

  /**
   * An offline controller is not worth logging, but mismatched certificates, passwords or protocols need an operator.
   */
  #logError(address: NodeAddress, error: unknown): void {
    if (!(error instanceof LinkError) || !error.isFinal) return;
    const text = addressText(address);
    if (this.#loggedErrors.get(text) === error.reason) return;
    this.#loggedErrors.set(text, error.reason);
    this.#logger.error(`This node cannot connect to the controller at ${text}: ${error.reason}; ${LINK_HINT}`);
  }

  /**
   * A node that has taken over another's address gets its own connection, so that a refusal is attributed to the right
   * node.
   */
  #linkTo(to: NodeAddress): Promise<Link> {
    return this.#client.connect(to, { purpose: `${to.id}@` });
  }
}

function isRefusal(error: unknown): boolean {
  return (error as { code?: string }).code === 'ECONNREFUSED';
}

/** Sends a request in the newest version that both sides support. Returns null if the peer does not support the API. */
async function call<In, Out>(link: Link, which: Api<In, Out>, value: In, timeoutMs: number): Promise<Out | null> {
  const version = link.version(which as Api<unknown, unknown>);
  return version === undefined ? null : await link.send(which, version, value, timeoutMs);
}

function unsupported(): RaftResponse {
  return { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage: null, leaderId: -1, epoch: -1, nodes: [] };
}

const FIRST_PRE_VOTE_VERSION = 2;

async function exchange(link: Link, message: RaftRequest, timeoutMs: number): Promise<RaftResponse> {
  const read = <Out>(response: Out | null, parse: (response: Out) => RaftResponse): RaftResponse =>
    response === null ? unsupported() : parse(response);
  switch (message.kind) {
    case 'vote': {
      const version = link.version(VOTE as Api<unknown, unknown>);
      // A peer without this API is not a voter. It must not be mistaken for an old one that would grant a pre-vote.
      if (version === undefined) throw new Error('the peer does not support the Vote API');
      if (message.preVote && version < FIRST_PRE_VOTE_VERSION) return unsupported();
      return read(await call(link, VOTE, voteRequestOf(message), timeoutMs), parseVoteResponse);
    }
    case 'begin':
      return read(await call(link, BEGIN, beginRequestOf(message), timeoutMs), parseEpochResponse);
    case 'end':
      return read(await call(link, END, endRequestOf(message), timeoutMs), parseEpochResponse);
    case 'fetch': {
      const version = link.version(FETCH as Api<unknown, unknown>);
      if (version === undefined) return unsupported();
      return parseFetchResponse(await link.send(FETCH, version, fetchRequestOf(message, version), timeoutMs));
    }
    case 'snapshot':
      return read(await call(link, SNAPSHOT, snapshotRequestOf(message), timeoutMs), parseSnapshotResponse);
    case 'updateVoter':
      return read(await call(link, UPDATE_VOTER, updateVoterRequestOf(message), timeoutMs), parseUpdateVoterResponse);
    case 'addVoter':
      return read(await call(link, ADD_VOTER, addVoterRequestOf(message), timeoutMs), parseVoterResponse);
    case 'removeVoter':
      return read(await call(link, REMOVE_VOTER, removeVoterRequestOf(message), timeoutMs), parseVoterResponse);
  }
}
