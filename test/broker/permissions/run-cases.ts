/** Sends each request to a broker as every relevant user and records the responses. */
import { setTimeout as sleep } from 'node:timers/promises';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { type Api, apiNamed, forVersion, ResponseText } from './messages.ts';
import { bindingOf, permissionsText } from './permissions.ts';
import { type BrokerState, type RequestCase, UNKNOWN_ID } from './requests/request-case.ts';
import { attemptsOf, ROOT, USERS, userWith } from './users.ts';

// biome-ignore lint/suspicious/noExplicitAny: responses of any API, checked field by field
type AnyResponse = any;

/** Sends a request as this user. */
export type Send = (userName: string, api: Api, version: number, body: object) => Promise<AnyResponse>;

const TOPICS = ['mine', 'theirs'];
const TIMEOUT_MS = 30_000;

/** Creates topics with one record each, groups with an offset, transactional ids and all users' ACLs. */
export async function prepareBroker(send: Send): Promise<BrokerState> {
  const root = async (name: Parameters<typeof apiNamed>[0], version: number, body: object) =>
    send(ROOT, await apiNamed(name), version, body);
  const topics = TOPICS.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }));
  await root('CreateTopics', 7, { topics, timeoutMs: 30_000 });
  const creations = [...USERS].flatMap(([name, permissions]) =>
    permissions.map((permission) => bindingOf(permission, name)),
  );
  await root('CreateAcls', 3, { creations });
  const token = { ownerPrincipalType: 'User', ownerPrincipalName: 'mine', renewers: [], maxLifetimeMs: -1 };
  await until(
    () => root('CreateDelegationToken', 3, token),
    ({ errorCode }) => errorCode === 0,
  );
  const records = buildBatch([{ value: Buffer.from('v'), timestamp: 1_700_000_000_000 }]);
  const topicData = TOPICS.map((name) => ({ name, partitionData: [{ index: 0, records }] }));
  const isWritten = ({ responses }: AnyResponse) =>
    responses.every((topic: AnyResponse) => topic.partitionResponses[0].errorCode === 0);
  await until(() => root('Produce', 9, { acks: -1, timeoutMs: 30_000, topicData }), isWritten);
  for (const id of TOPICS) {
    for (const keyType of [0, 1]) {
      const found = () => root('FindCoordinator', 4, { keyType, coordinatorKeys: [id] });
      await until(found, ({ coordinators }) => coordinators[0].errorCode === 0);
    }
    const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: 'm' }];
    const commit = { groupId: id, memberId: '', topics: TOPICS.map((name) => ({ name, partitions })) };
    await until(
      () => root('OffsetCommit', 9, commit),
      (response) => response.topics[0].partitions[0].errorCode === 0,
    );
    const producer = { transactionalId: id, transactionTimeoutMs: 60_000 };
    await until(
      () => root('InitProducerId', 4, producer),
      ({ errorCode }) => errorCode === 0,
    );
  }
  const shared = { keyType: 2, coordinatorKeys: [`mine:${UNKNOWN_ID}:0`] };
  await until(
    () => root('FindCoordinator', 6, shared),
    ({ coordinators }) => coordinators[0].errorCode === 0,
  );
  const summary = {
    groupId: 'mine',
    topics: [{ topicId: UNKNOWN_ID, partitions: [{ partition: 0, leaderEpoch: 0 }] }],
  };
  await until(
    () => root('ReadShareGroupStateSummary', 0, summary),
    ({ results }) => results[0].partitions[0].errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  );
  const last = [...USERS.keys()].findLast((name) => USERS.get(name)?.includes('Describe Topic')) as string;
  await until(
    async () => send(last, await apiNamed('Metadata'), 12, { topics: null }),
    (response) => response.topics.length > 0,
  );
  const described = await root('Metadata', 12, { topics: TOPICS.map((name) => ({ name })) });
  return { topicIds: new Map(described.topics.map(({ name, topicId }: AnyResponse) => [name, topicId])) };
}

async function until(
  attempt: () => Promise<AnyResponse>,
  isSuccess: (response: AnyResponse) => boolean,
): Promise<void> {
  const deadlineMs = Date.now() + TIMEOUT_MS;
  for (;;) {
    const response = await attempt();
    if (isSuccess(response)) return;
    if (Date.now() > deadlineMs) throw new Error(`no successful response: ${JSON.stringify(response)}`);
    await sleep(20);
  }
}

/**
 * Builds one request's section: its distinct responses, then which user gets which in each version. The newest version
 * tries every permission and lists only those that change the response.
 */
export async function runCase(send: Send, state: BrokerState, testCase: RequestCase): Promise<string> {
  const api = await apiNamed(testCase.api);
  const names = new Map([...state.topicIds].map(([name, id]) => [id, `id of ${name}`]));
  const letters = new Map<string, string>();
  const byPermissions = new Map<string, Map<string, number[]>>();
  for (const { version, permissions, base } of attemptsOf(testCase)) {
    const body = forVersion(api.request, version, testCase.body(state, version));
    const response = await send(userWith(permissions), api, version, body);
    const shown = new ResponseText(version, (id) => names.get(id) ?? 'unknown id', testCase.hidden ?? []);
    const text = shown.of(api.response, response);
    const letter = letters.get(text) ?? String.fromCharCode(65 + letters.size);
    letters.set(text, letter);
    if (base !== undefined && byPermissions.get(permissionsText(base))?.get(letter)?.includes(version)) continue;
    const versionsByLetter = byPermissions.get(permissionsText(permissions)) ?? new Map<string, number[]>();
    byPermissions.set(
      permissionsText(permissions),
      versionsByLetter.set(letter, [...(versionsByLetter.get(letter) ?? []), version]),
    );
  }
  const responses = [...letters].map(([text, letter]) => `${letter} = ${text}`);
  return [`== ${testCase.api}: ${testCase.title}`, ...responses, ...tableOf(byPermissions)].join('\n');
}

function tableOf(byPermissions: ReadonlyMap<string, ReadonlyMap<string, readonly number[]>>): string[] {
  const byOutcome = new Map<string, string[]>();
  for (const [permissions, versionsByLetter] of byPermissions) {
    const outcome = [...versionsByLetter].map(([letter, versions]) => `${letter} in ${ranges(versions)}`).join(', ');
    byOutcome.set(outcome, [...(byOutcome.get(outcome) ?? []), permissions]);
  }
  return [...byOutcome].map(([outcome, permissions]) => `${outcome}: ${permissions.join(' | ')}`);
}

function ranges(versions: readonly number[]): string {
  const [first, last] = [versions[0] as number, versions.at(-1) as number];
  if (last - first !== versions.length - 1) return versions.join(' ');
  return first === last ? String(first) : `${first}-${last}`;
}
