/**
 * The connectors of Kafka Connect. A worker starts every connector in its config topic, so that topic is never copied as
 * data. A connector's offsets, target state and config are written instead, in this order, and the target's workers
 * derive the tasks and the statuses.
 */
import { isDeepStrictEqual } from 'node:util';
import { listFromCoordinators } from '../../admin/completeness/coordinator-listing.ts';
import { causeOfError } from '../../admin/completeness/gap.ts';
import { statusKeyOf } from '../../admin/connectors/internal-records.ts';
import { field } from '../../admin/connectors/responses.ts';
import { ensureStateTopic } from '../../admin/state-topic/prepare.ts';
import { KtsError } from '../../base/kts-error.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { tryJson } from '../../base/try-json.ts';
import { describeAcls } from '../../client/admin/acls.ts';
import { listGroups } from '../../client/admin/groups.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { Producer } from '../../client/producer/producer.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { mayHaveMembers } from '../../protocol/group-state.ts';
import { hasErrorCode } from '../../protocol/kafka-error.ts';
import type { ConnectTopic } from './connect-topics.ts';
import { type Kind, type Target, unrequested } from './kind.ts';
import { readTopic } from './read-topic.ts';
import { type Missing, named } from './rows.ts';

/** The latest value of each key in one of a worker's topics. */
export class ConnectLog {
  readonly topic: ConnectTopic;
  readonly values: Map<string, string> = new Map();

  constructor(topic: ConnectTopic) {
    this.topic = topic;
  }

  add({ key, value }: { readonly key: Buffer | null; readonly value: Buffer | null }): void {
    if (value === null) this.values.delete(String(key));
    else this.values.set(String(key), String(value));
  }
}

interface Entry {
  readonly topic: ConnectTopic;
  readonly connector: string;
  readonly key: string;
  readonly value: string;
}

/** Before Kafka 3.0, a worker's internal converter could add a schema. */
function payloadOf(text: string | undefined): unknown {
  const json = tryJson(text ?? '');
  return field(json, 'payload') ?? json;
}

/** A paused task may not have committed its offsets yet. */
const ACTIVE_STATES: readonly unknown[] = ['RUNNING', 'PAUSED', 'RESTARTING'];
const isConfig = ({ topic, key }: Entry): boolean => topic.role === 'config' && key.startsWith('connector-');

/** Returns the records that a target needs, in the order in which they must be written. */
function entriesOf(logs: readonly ConnectLog[]): Entry[] {
  const entries = logs.flatMap(({ topic, values }) =>
    [...values].flatMap(([key, value]): Entry[] => {
      if (topic.role === 'offset') {
        const source = payloadOf(key);
        return [{ topic, connector: String(Array.isArray(source) ? source[0] : key), key, value }];
      }
      const connector = key.startsWith('kts-signal-')
        ? String(field(payloadOf(value), 'connector'))
        : /^(?:connector|target-state)-(.*)$/s.exec(key)?.[1];
      return connector !== undefined && values.has(`connector-${connector}`) ? [{ topic, connector, key, value }] : [];
    }),
  );
  const rankOf = (entry: Entry): number => (entry.topic.role === 'offset' ? 0 : isConfig(entry) ? 2 : 1);
  return entries.sort((a, b) => rankOf(a) - rankOf(b));
}

const namesIn = (entries: readonly Entry[]): string[] => [...new Set(entries.map(({ connector }) => connector))];

function readLogs(cluster: ClusterClient, topics: readonly ConnectTopic[]): Promise<ConnectLog[]> {
  return mapConcurrently(topics, async (topic) => {
    const log = new ConnectLog(topic);
    await readTopic(cluster, topic.name, (record) => log.add(record));
    return log;
  });
}

const groupsIn = (cluster: ClusterClient) =>
  listFromCoordinators(cluster, 'groups', {}, (silence) => listGroups(cluster, { states: [] }, silence));

/** ListGroups silently omits groups unless the client has Describe on the cluster. DescribeAcls fails without it. */
function seesAllGroups(cluster: ClusterClient): Promise<boolean> {
  return describeAcls(cluster).then(
    () => true,
    (error: unknown) => causeOfError(error) && hasErrorCode(error, ErrorCode.SECURITY_DISABLED),
  );
}

/** `isUnseen` means that no worker is listed, but that the client may not see all groups. */
interface Running {
  readonly names: readonly string[];
  readonly isUnseen?: boolean;
}

/**
 * A killed worker leaves its statuses behind, and older mirrors have copied them. They do not count if the workers'
 * groups are seen to be empty or absent.
 */
async function runningIn(cluster: ClusterClient, logs: readonly ConnectLog[]): Promise<Running> {
  const statuses = logs.filter(({ topic }) => topic.role === 'status').flatMap(({ values }) => [...values]);
  const active = new Set(
    statuses.flatMap(([key, value]) =>
      ACTIVE_STATES.includes(field(payloadOf(value), 'state')) ? statusKeyOf(key)?.connector : [],
    ),
  );
  const isStopped = (name: string) =>
    logs.some(({ values }) => field(payloadOf(values.get(`target-state-${name}`)), 'state.v2') === 'STOPPED');
  const hasStatuses = logs.some(({ topic }) => topic.role === 'status');
  const names = namesIn(entriesOf(logs).filter(isConfig)).filter((name) =>
    hasStatuses ? active.has(name) : !isStopped(name),
  );
  if (names.length === 0) return { names };
  const { found, gaps } = await groupsIn(cluster);
  const workers = found.filter(({ protocolType }) => protocolType === 'connect');
  if (gaps.length > 0 || workers.some(mayHaveMembers)) return { names };
  return workers.length > 0 || (await seesAllGroups(cluster)) ? { names: [] } : { names, isUnseen: true };
}

export async function runningConnectors(cluster: ClusterClient, topics: readonly ConnectTopic[]): Promise<Running> {
  return runningIn(
    cluster,
    await readLogs(
      cluster,
      topics.filter(({ role }) => role !== 'offset'),
    ),
  );
}

async function write(
  cluster: ClusterClient,
  topics: readonly ConnectTopic[],
  entries: readonly Entry[],
): Promise<void> {
  for (const { name, partitions } of topics) await ensureStateTopic(cluster, { name, partitions });
  const producer = new Producer(cluster, { lingerMs: 0, allowAutoCreate: false });
  const send = ({ topic, key, value }: Entry) => producer.send({ topic: topic.name, key, value });
  try {
    await Promise.all(entries.filter(({ topic }) => topic.role === 'offset').map(send));
    for (const entry of entries) if (entry.topic.role === 'config') await send(entry);
  } finally {
    producer.abort(new KtsError('the connectors have been written'));
  }
}

/** Returns the group that has the offsets of a sink. Some sources, such as MirrorMaker's, have `topics` too. */
function sinkGroupOf({ connector, value }: Entry): string | undefined {
  const property = (key: string) => field(field(payloadOf(value), 'properties'), key);
  const isSource = /Source(?:Connector)?$|Mirror(?:Checkpoint|Heartbeat)/.test(String(property('connector.class')));
  if (isSource || !(property('topics') || property('topics.regex'))) return undefined;
  return String(property('consumer.override.group.id') ?? `connect-${connector}`);
}

/** Returns why these connectors must wait, if a sink among them would start without its offsets. */
async function findSinkObstacle(entries: readonly Entry[], target: Target): Promise<string | undefined> {
  const unselected = entries.filter(isConfig).flatMap((entry) => {
    const group = sinkGroupOf(entry);
    return group === undefined || target.isGroupSelected(group) ? [] : { ...entry, group };
  });
  if (unselected.length === 0) return undefined;
  const present = new Set((await groupsIn(target.cluster)).found.map(({ id }) => id));
  const sinks = unselected.filter(({ group }) => !present.has(group));
  if (sinks.length === 0) return undefined;
  const groups = sinks.map(({ group }) => group);
  return `no connector is copied, because ${named(namesIn(sinks), 'sink')} would read all records again without ${named(groups, 'group')}; select such a group too or set its offsets in the target, and ${target.repeat}, or pass --without connectors`;
}

const startsWork = ({ key, value }: Entry): boolean =>
  !key.startsWith('target-state-') || field(payloadOf(value), 'state') === 'STARTED';

export const connectors: Kind<readonly ConnectLog[]> = {
  label: 'connectors',
  find: ({ cluster, connectTopics }) => readLogs(cluster, connectTopics),
  itemsOf: (logs) => namesIn(entriesOf(logs)),

  /** A connector that the target has keeps its config there, and is never started. */
  async plan(logs, target) {
    const { cluster, requested } = target;
    const entries = entriesOf(logs);
    const topics = entries.length === 0 ? [] : logs.map(({ topic }) => topic);
    const own = await readLogs(cluster, topics).catch((error: unknown) => {
      if (requested.connectors) throw error;
      return causeOfError(error) && [];
    });
    const present = ({ topic, key }: Entry) => own.find((log) => log.topic === topic)?.values.get(key);
    const existing = entries.filter((entry) => isConfig(entry) && present(entry) !== undefined);
    const different = namesIn(
      existing.filter((entry) => !isDeepStrictEqual(payloadOf(entry.value), payloadOf(present(entry)))),
    );
    const known = new Set(namesIn(existing));
    const running = await runningIn(cluster, own);
    const differing = entries.filter((entry) => !different.includes(entry.connector) && present(entry) !== entry.value);
    const offsets = differing.filter(({ topic }) => topic.role === 'offset');
    const stale = namesIn(
      offsets.filter(
        (entry) =>
          running.names.includes(entry.connector) || (present(entry) !== undefined && !target.overwritesOffsets),
      ),
    );
    const untouched = new Set([...stale, ...running.names]);
    const lacking = differing.filter(
      (entry) =>
        !untouched.has(entry.connector) &&
        (entry.topic.role === 'offset' || !known.has(entry.connector) || !startsWork(entry)),
    );
    const option = '--without connectors';
    const stop = running.isUnseen ? 'allow Describe on that cluster' : 'stop such a connector there';
    const replace = target.overwritesOffsets ? target.repeat : target.advise('--overwrite-offsets');
    const conflicts: Missing[] = [
      {
        ...{ items: different, option },
        reason: `the target has another config for ${named(different, 'connector')}; delete such a connector there, or pass ${option}`,
      },
      {
        ...{ items: stale, option },
        reason: `the target has other offsets for ${named(stale, 'connector')}; ${stop} and ${replace}, or pass ${option}`,
      },
    ];
    const changes = namesIn(lacking);
    const copied = namesIn(entries).filter((name) => !different.includes(name) && !stale.includes(name));
    const withheld = (absent: Missing) => ({
      copied: copied.filter((name) => !changes.includes(name)),
      changes: [],
      missing: [absent, ...conflicts],
    });
    if (!requested.connectors) {
      const what = `${named(changes, 'connector')}, which must not run in two clusters at once`;
      return withheld(unrequested(target, 'connectors', changes, what, '--connectors'));
    }
    // The other connectors wait too, because the command cannot be repeated once they have written records.
    const reason = await findSinkObstacle(lacking, target);
    if (reason !== undefined) return withheld({ items: changes, reason, option: '--group' });
    const apply = async (isDryRun: boolean) => {
      if (!isDryRun && lacking.length > 0) await write(cluster, topics, lacking);
      return [];
    };
    return { copied, changes, missing: conflicts, apply };
  },
};
