/** The tree of Kafka's metadata shell: `/image` holds the cluster metadata, and `/local` the version of the tool. */
import { KAFKA_COMMIT, KAFKA_VERSION } from '../../base/versions.ts';
import { METADATA_VERSION, metadataVersionName } from '../../metadata/features.ts';
import { ConfigResourceType, configResourceOf, type MetadataImage, type TopicImage } from '../../metadata/image.ts';
import { directoryNode, fileNode, fixedDirectory, type MetadataNode, mapDirectory } from './node.ts';
import { aclsNode, quotasNode, scramNode, tokensNode } from './record-nodes.ts';
import { brokerText, controllerText, partitionText } from './registration-text.ts';

const FINALIZED = 'finalized_';
const CONFIG_TYPES = new Map<number, string>(Object.entries(ConfigResourceType).map(([name, type]) => [type, name]));

export function metadataTree(image: MetadataImage): MetadataNode {
  return fixedDirectory({
    image: () => imageNode(image),
    local: () => fixedDirectory({ commitId: () => fileNode(KAFKA_COMMIT), version: () => fileNode(KAFKA_VERSION) }),
  });
}

function imageNode(image: MetadataImage): MetadataNode {
  return fixedDirectory({
    acls: () => aclsNode(image),
    clientQuotas: () => quotasNode(image),
    cluster: () =>
      fixedDirectory({
        brokers: () => mapDirectory(() => byNumber(image.brokers), brokerText),
        controllers: () => mapDirectory(() => byNumber(image.controllers), controllerText),
      }),
    configs: () => configsNode(image),
    delegationToken: () => tokensNode(image),
    features: () => featuresNode(image),
    producerIds: () => fixedDirectory({ nextProducerId: () => fileNode(String(image.nextProducerId)) }),
    provenance: () => fileNode(provenanceText(image)),
    scram: () => scramNode(image),
    topics: () => topicsNode(image),
  });
}

function byNumber<V>(entries: ReadonlyMap<number, V>): Map<string, V> {
  return new Map([...entries].map(([id, value]) => [String(id), value]));
}

function configsNode({ configs }: MetadataImage): MetadataNode {
  const keyOf = new Map<string, string>();
  for (const key of configs.keys()) {
    const { type, name } = configResourceOf(key);
    const typeName = CONFIG_TYPES.get(type) ?? 'UNKNOWN';
    keyOf.set(name === '' ? typeName : `${typeName}:${name}`, key);
  }
  return directoryNode(
    () => keyOf.keys(),
    (name) => {
      const entries = configs.get(keyOf.get(name) ?? '');
      return entries === undefined ? undefined : mapDirectory(() => entries, String);
    },
  );
}

function featuresNode({ features }: MetadataImage): MetadataNode {
  const others = [...features].filter(([name]) => name !== METADATA_VERSION);
  const files = new Map(others.map(([name, level]) => [`${FINALIZED}${name}`, String(level)]));
  const level = features.get(METADATA_VERSION);
  files.set('metadataVersion', level === undefined ? 'Optional.empty' : `Optional[${metadataVersionName(level)}]`);
  return directoryNode(
    () => files.keys(),
    // Any feature that is not finalized has level 0, even if its name is unknown.
    (name) => {
      const text = files.get(name) ?? (name.startsWith(FINALIZED) ? '0' : undefined);
      return text === undefined ? undefined : fileNode(text);
    },
  );
}

/** Formats the time like Java's ISO_ZONED_DATE_TIME, without trailing zeros in the fraction. */
function provenanceText({ offset, epoch, timestampMs }: MetadataImage): string {
  const time = new Date(timestampMs).toISOString().replace(/\.?0*Z$/, 'Z');
  return `offset ${offset}, epoch ${epoch}, time ${time}[UTC]`;
}

function topicsNode({ topics }: MetadataImage): MetadataNode {
  const node = (topic: TopicImage | undefined) => (topic === undefined ? undefined : topicNode(topic));
  return fixedDirectory({
    byId: () =>
      directoryNode(
        () => [...topics.values()].map(({ id }) => id),
        (id) => node(topics.byId(id)),
      ),
    byName: () =>
      directoryNode(
        () => topics.names(),
        (name) => node(topics.byName(name)),
      ),
  });
}

function topicNode({ name, id, partitions }: TopicImage): MetadataNode {
  const files = new Map(partitions.map((partition) => [String(partition.partitionId), partitionText(partition)]));
  files.set('id', id).set('name', name);
  return mapDirectory(() => files, String);
}
