/** Formats broker, controller and partition registrations like the `toString` methods of Kafka's classes. */
import type {
  BrokerRegistration,
  ControllerRegistration,
  Endpoint,
  PartitionImage,
  VersionRange,
} from '../../metadata/image.ts';

const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;
const RECOVERY_STATES = ['RECOVERED', 'RECOVERING'] as const;

export function listText(values: readonly (string | number)[]): string {
  return `[${values.join(', ')}]`;
}

function byName<T extends { readonly name: string }>(values: readonly T[]): T[] {
  return values.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

function endpointText({ name, securityProtocol, host, port }: Endpoint): string {
  const protocol = SECURITY_PROTOCOLS[securityProtocol] ?? securityProtocol;
  return `Endpoint(listenerName='${name}', securityProtocol=${protocol}, host='${host}', port=${port})`;
}

function listenersText(endpoints: readonly Endpoint[]): string {
  return listText(byName(endpoints).map(endpointText));
}

function featuresText(features: ReadonlyMap<string, VersionRange>): string {
  const ranges = byName([...features].map(([name, range]) => ({ name, range })));
  return `{${ranges.map(({ name, range }) => `${name}: ${range.min}-${range.max}`).join(', ')}}`;
}

export function brokerText(broker: BrokerRegistration): string {
  const fields = [
    `id=${broker.id}`,
    `epoch=${broker.epoch}`,
    `incarnationId=${broker.incarnationId}`,
    `listeners=${listenersText(broker.endpoints)}`,
    `supportedFeatures=${featuresText(broker.features)}`,
    `rack=${broker.rack === null ? 'Optional.empty' : `Optional[${broker.rack}]`}`,
    `fenced=${broker.fenced}`,
    `inControlledShutdown=${broker.inControlledShutdown}`,
    // This can be true only for Kafka 3 brokers.
    'isMigratingZkBroker=false',
    `directories=${listText(broker.logDirs)}`,
    `cordonedDirectories=${listText(broker.cordonedLogDirs ?? [])}`,
  ];
  return `BrokerRegistration(${fields.join(', ')})`;
}

export function controllerText(controller: ControllerRegistration): string {
  const fields = [
    `id=${controller.id}`,
    `incarnationId=${controller.incarnationId}`,
    `zkMigrationReady=${controller.zkMigrationReady}`,
    `listeners=${listenersText(controller.endpoints)}`,
    `supportedFeatures=${featuresText(controller.features)}`,
  ];
  return `ControllerRegistration(${fields.join(', ')})`;
}

export function partitionText(partition: PartitionImage): string {
  const fields = [
    `replicas=${listText(partition.replicas)}`,
    `directories=${listText(partition.directories)}`,
    `isr=${listText(partition.isr)}`,
    `removingReplicas=${listText(partition.removing)}`,
    `addingReplicas=${listText(partition.adding)}`,
    `elr=${listText(partition.elr)}`,
    `lastKnownElr=${listText(partition.lastKnownElr)}`,
    `leader=${partition.leader}`,
    `leaderRecoveryState=${RECOVERY_STATES[partition.leaderRecoveryState] ?? partition.leaderRecoveryState}`,
    `leaderEpoch=${partition.leaderEpoch}`,
    `partitionEpoch=${partition.partitionEpoch}`,
  ];
  return `PartitionRegistration(${fields.join(', ')})`;
}
