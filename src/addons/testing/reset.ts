/**
 * Returns a cluster to the state of a new one, without a restart. Deleting the internal topics removes all groups, offsets
 * and transactions at once. Producer ids, feature levels and delegation tokens stay.
 */
import { throwFirstError } from '../../base/throw-first.ts';
import { deleteAcls } from '../../client/admin/acls.ts';
import { alterConfigs, type ConfigChange, ResourceType } from '../../client/admin/configs.ts';
import { alterClientQuotas, describeClientQuotas, QUOTA_ENTITIES } from '../../client/admin/quotas.ts';
import { alterScramCredentials, describeScramCredentials, type ScramMechanism } from '../../client/admin/scram.ts';
import { deleteTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { configResourceOf, type MetadataImage } from '../../metadata/image.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { recovered } from './events/brokers.ts';
import type { Security } from './nodes/security.ts';
import { NotYet, type TestNodes } from './nodes/test-nodes.ts';
import type { FaultRules } from './requests/fault-rules.ts';

const DELETE = 1;
const MAX_PASSES = 3;
const SCRAM_ITERATIONS = 4096;

/** A request that a fault holds back must not reach the next test, so its connection is closed. */
export function discardHeldRequests(nodes: TestNodes, faults: FaultRules): void {
  const isDelaying = faults.discardDelayed();
  const holding = nodes.brokers.filter(
    (node) => isDelaying || node.isHolding || nodes.network.isCut(node.id, 'clients'),
  );
  nodes.network.discardClients(holding.map(({ id }) => id));
}

/** Ends every fault of the brokers, their disks and the network. */
export async function repairNodes(nodes: TestNodes): Promise<void> {
  nodes.network.heal();
  for (const node of nodes.brokers) {
    node.restoreDisk();
    node.unfreeze();
  }
  await nodes.until('the brokers to start or stop', () => {
    const busy = nodes.brokers.find(({ state }) => state === 'starting' || state === 'stopping');
    return busy === undefined || new NotYet(`broker ${busy.id} has not finished`);
  });
  await Promise.all(nodes.brokers.map((node) => node.state === 'stopped' && node.start()));
}

/** `initial` is the metadata of the new cluster, before its topics and ACLs were created. */
export async function clearMetadata(
  nodes: TestNodes,
  initial: MetadataImage,
  security: Security,
  keptTopics: readonly string[],
): Promise<void> {
  await nodes.published();
  if (nodes.image.scram !== initial.scram) await nodes.withClient((client) => resetScram(client, security));
  // A broker that was cut from the controller may still deliver a request that it had forwarded.
  for (let pass = 0; pass < MAX_PASSES; pass++) {
    const { image } = nodes;
    const changes = configChanges(image, initial);
    const topics = [...image.topics.names()].filter((name) => !keptTopics.includes(name));
    if (pass > 0 && image.clientQuotas.size + image.acls.size + changes.length + topics.length === 0) return;
    await nodes.withClient(async (client) => {
      if (image.clientQuotas.size > 0) await clearQuotas(client);
      if (image.acls.size > 0) throwFirstError(await deleteAcls(client, [{}]));
      if (changes.length > 0) await alterConfigs(client, changes, {});
      if (topics.length > 0)
        throwFirstError((await deleteTopics(client, topics)).values(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    });
    await recovered(nodes);
  }
}

/** The controller sets the default of `min.insync.replicas` itself, and does not let anybody delete it. */
function configChanges(image: MetadataImage, initial: MetadataImage): ConfigChange[] {
  return [...image.configs.keys()].flatMap((key) => {
    const resource = configResourceOf(key) as ConfigChange['resource'];
    if (resource.type === ResourceType.topic) return [];
    const before = initial.configs.get(key);
    return [...(image.configs.get(key) ?? [])].flatMap(([name, value]): ConfigChange[] => {
      const wanted = before?.get(name) ?? null;
      return wanted === value ? [] : [{ resource, name, operation: wanted === null ? DELETE : 0, value: wanted }];
    });
  });
}

async function clearQuotas(client: ClusterClient): Promise<void> {
  for (const types of QUOTA_ENTITIES) {
    const quotas = await describeClientQuotas(
      client,
      types.map((type) => ({ type })),
    );
    for (const { entity, values } of quotas) {
      await alterClientQuotas(client, entity, new Map(Array.from(values.keys(), (name) => [name, null])));
    }
  }
}

async function resetScram(client: ClusterClient, { scramCredentials }: Security): Promise<void> {
  for (const { user, credentials } of await describeScramCredentials(client, [])) {
    if (credentials instanceof KafkaError) throw credentials;
    // A request may change only one credential of a user.
    for (const { mechanism } of credentials) {
      await alterScramCredentials(client, user, { upsertions: [], deletions: [mechanism as ScramMechanism] });
    }
  }
  for (const { name, mechanism, password } of scramCredentials) {
    const upsertions = [{ mechanism: mechanism as ScramMechanism, iterations: SCRAM_ITERATIONS, password }];
    await alterScramCredentials(client, name, { upsertions, deletions: [] });
  }
}
