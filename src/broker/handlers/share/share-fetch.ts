/**
 * ShareFetch: a share group member acquires records and holds them until it acknowledges them, in a later ShareFetch or
 * in ShareAcknowledge (KIP-932).
 */
import { type ApiRow, apiRow, type RequestContext } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import {
  type ShareFetchRequest,
  shareFetchRequest,
  shareFetchResponse,
} from '../../../protocol/messages/share-fetch.ts';
import { EMPTY_BYTES, type Encodable } from '../../../protocol/schema.ts';
import { CurrentLeaders, namesLeader } from '../../current-leaders.ts';
import { answerRoom } from '../../fetch/answer-room.ts';
import { maxBytesWithinQuota } from '../../fetch/fetch-quota.ts';
import type { BrokerServices } from '../../services.ts';
import { fetchShared, type SharedRecords } from '../../share/share-fetch.ts';
import type { SharePartition } from '../../share/share-partition.ts';
import {
  FINAL_EPOCH,
  INITIAL_EPOCH,
  keyOf,
  type ShareSession,
  type TopicIdPartition,
  updateSession,
} from '../../share/share-sessions.ts';
import { type AcknowledgementOutcome, acknowledgeAll } from './acknowledgements.ts';
import { byTopic, LedPartitions, namedPartitions, requesterOf, type ShareRequester } from './share-requests.ts';

type Response = Encodable<typeof shareFetchResponse>;
type PartitionAnswer = Response['responses'][number]['partitions'][number];

/** `record_limit` of KIP-1206. */
const RECORD_LIMIT = 1;

interface ShareFetchJob {
  readonly services: BrokerServices;
  readonly context: RequestContext;
  readonly request: ShareFetchRequest;
  readonly requester: ShareRequester;
  readonly session: ShareSession;
  readonly led: LedPartitions;
}

export function shareFetchRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: shareFetchRequest,
    response: shareFetchResponse,
    handle: (request, context) => handleShareFetch(services, request, context),
    errorResponse: (_request, errorCode) => ({
      throttleTimeMs: 0,
      errorCode,
      errorMessage: null,
      acquisitionLockTimeoutMs: 0,
      responses: [],
      nodeEndpoints: [],
    }),
  });
}

async function handleShareFetch(
  services: BrokerServices,
  request: ShareFetchRequest,
  context: RequestContext,
): Promise<Response> {
  const requester = requesterOf(services, context, request);
  if (request.isRenewAck) checkRenewal(request);
  const named = [...namedPartitions(request.topics, ({ partitionIndex }) => partitionIndex)];
  const session = await openSession({ services, context, request, requester }, named);
  const led = new LedPartitions(services, context, [...session.partitions.values(), ...named]);
  const saying = named.filter((one) => one.named.acknowledgementBatches.length > 0);
  const partitions = saying.map(({ named: { acknowledgementBatches: batches }, ...one }) => ({ ...one, batches }));
  const { isRenewAck, shareSessionEpoch } = request;
  const acknowledging = acknowledgeAll(services, led, { ...requester, partitions, isRenewAck });
  // A renewal does not fetch, because the renewed lock could expire while the member waits for more records.
  const isFetch = shareSessionEpoch !== FINAL_EPOCH && !isRenewAck;
  const job = { services, context, request, requester, session, led };
  const [outcomes, fetched] = await Promise.all([acknowledging, isFetch ? fetchRecords(job) : NOTHING]);
  if (shareSessionEpoch === FINAL_EPOCH) void services.shares.leave(session);
  return answer(job, outcomes, fetched);
}

function checkRenewal({ maxBytes, minBytes, maxRecords, maxWaitMs }: ShareFetchRequest): void {
  if (maxBytes === 0 && minBytes === 0 && maxRecords === 0 && maxWaitMs === 0) return;
  throw new KafkaError(
    ErrorCode.INVALID_REQUEST,
    'maxBytes, minBytes, maxRecords and maxWaitMs must be 0 in a request that renews locks.',
  );
}

type NamedPartition = TopicIdPartition & { readonly named: { readonly acknowledgementBatches: readonly unknown[] } };

async function openSession(
  { services, context, request, requester }: Omit<ShareFetchJob, 'session' | 'led'>,
  named: readonly NamedPartition[],
): Promise<ShareSession> {
  const { shares, runtime } = services;
  const { shareSessionEpoch: epoch, forgottenTopicsData: forgotten } = request;
  const partitions = named.map(({ topicId, partition }) => ({ topicId, partition }));
  if (epoch !== INITIAL_EPOCH) {
    const session = shares.sessions.continue({ ...requester, epoch });
    if (epoch !== FINAL_EPOCH) updateSession(session, partitions, [...namedPartitions(forgotten, (index) => index)]);
    return session;
  }
  if (named.some((one) => one.named.acknowledgementBatches.length > 0)) {
    throw new KafkaError(ErrorCode.INVALID_REQUEST, 'A new session has no records to acknowledge.');
  }
  const session = shares.join(requester, partitions, context);
  if (session !== null) return session;
  // Delay the error, or the member would retry immediately.
  await new Promise<void>((resolve) => runtime.timers.after(request.maxWaitMs, resolve, { unref: true }));
  throw new KafkaError(ErrorCode.SHARE_SESSION_LIMIT_REACHED, 'This broker has no room for another share session.');
}

interface Fetched {
  readonly throttleTimeMs: number;
  readonly shared: readonly SharedRecords[];
  /** Partitions that cannot be read here. */
  readonly refused: readonly (TopicIdPartition & { readonly errorCode: number })[];
}

const NOTHING: Fetched = { throttleTimeMs: 0, shared: [], refused: [] };

async function fetchRecords(job: ShareFetchJob): Promise<Fetched> {
  const { services, context, request, requester, session, led } = job;
  const open: SharePartition[] = [];
  const refused: Fetched['refused'][number][] = [];
  for (const one of inTurn([...session.partitions.values()], request.shareSessionEpoch)) {
    const found = led.find(one);
    if (typeof found === 'number') refused.push({ ...one, errorCode: found });
    else open.push(services.shares.open(requester.groupId, one, found));
  }
  const { maxRecords, batchSize, maxWaitMs, minBytes } = request;
  const allowed = Math.min(services.config.fetchMaxBytes, maxBytesWithinQuota(services, context));
  const mostBytes = Math.min(request.maxBytes, allowed);
  if (open.length === 0 || maxRecords <= 0 || mostBytes <= 0) return { ...NOTHING, refused };
  const wish = {
    ...{ memberId: requester.memberId, partitions: open, settings: services.shares.settings(requester.groupId) },
    ...{ maxRecords, batchSize, maxWaitMs, minBytes, isStrict: request.shareAcquireMode === RECORD_LIMIT },
    // Evaluated on each attempt, because the memory for responses may fill up while the member waits.
    get maxBytes() {
      return Math.min(mostBytes, answerRoom(services, 'consumer'));
    },
  };
  const { timers } = services.runtime;
  const shared = await fetchShared(wish, { timers, onConnectionClosed: (run) => context.onConnectionClosed(run) });
  return { ...withinQuota(services, context, shared), refused };
}

/** Rotates the partitions so that each request starts with a different one. */
function inTurn<One>(all: readonly One[], epoch: number): readonly One[] {
  const at = all.length === 0 ? 0 : epoch % all.length;
  return [...all.slice(at), ...all.slice(0, at)];
}

/** A member over its quota gets no records, and the records it acquired are released for other members. */
function withinQuota(services: BrokerServices, context: RequestContext, shared: readonly SharedRecords[]) {
  const { clientQuotas } = services;
  const bytes = shared.reduce((sum, { records }) => sum + (records?.sizeInBytes ?? 0), 0);
  if (!clientQuotas.fetch.isSet || bytes === 0) return { throttleTimeMs: 0, shared };
  const throttleTimeMs = clientQuotas.fetching(context, bytes);
  if (throttleTimeMs === 0) return { throttleTimeMs: clientQuotas.fetched(context, bytes), shared };
  for (const { from, acquired } of shared) from.withdraw(acquired);
  return { throttleTimeMs, shared: [] };
}

function answer(
  { services, context, requester }: ShareFetchJob,
  outcomes: readonly AcknowledgementOutcome[],
  { throttleTimeMs, shared, refused }: Fetched,
): Response {
  const answers = new Map<string, readonly [string, PartitionAnswer]>();
  const leaders = new CurrentLeaders(services, context.listenerName);
  const { topics } = services.image();
  const add = ({ topicId, partition }: TopicIdPartition, said: Partial<PartitionAnswer> & { errorCode: number }) => {
    const name = topics.byId(topicId)?.name ?? '';
    const currentLeader = namesLeader(said.errorCode) ? leaders.of(name, partition) : NO_NEWS.currentLeader;
    answers.set(keyOf({ topicId, partition }), [
      topicId,
      { ...NO_NEWS, partitionIndex: partition, currentLeader, ...said },
    ]);
  };
  for (const { errorCode, ...one } of refused) add(one, { errorCode });
  for (const { from, errorCode, acquired, records } of shared) {
    from.partition.metrics.bytesOut += records?.sizeInBytes ?? 0;
    add(from.key, { errorCode, acquiredRecords: [...acquired], records: records ?? EMPTY_BYTES });
  }
  for (const { errorCode: acknowledgeErrorCode, errorMessage: acknowledgeErrorMessage, ...one } of outcomes) {
    const [, said] = answers.get(keyOf(one)) ?? [];
    add(one, { errorCode: ErrorCode.NONE, ...said, acknowledgeErrorCode, acknowledgeErrorMessage });
  }
  return {
    throttleTimeMs,
    errorCode: ErrorCode.NONE,
    acquisitionLockTimeoutMs: services.shares.settings(requester.groupId).lockDurationMs,
    responses: byTopic(answers.values()),
    nodeEndpoints: leaders.nodeEndpoints,
  };
}

const NO_NEWS = {
  errorMessage: null,
  acknowledgeErrorCode: ErrorCode.NONE,
  acknowledgeErrorMessage: null,
  currentLeader: { leaderId: 0, leaderEpoch: 0 },
  records: EMPTY_BYTES,
  acquiredRecords: [],
};
