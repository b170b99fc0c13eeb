/**
 * Logs a warning when a dynamic config that has no effect in kts is set. The request still succeeds, because the
 * cluster stores the config and another version may use it.
 */
import type { Logger } from '../base/logger.ts';
import { appendTo } from '../base/maps.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { type ConfigKeys, isValidValue } from '../config/config-key.ts';
import { compatibleConfigs } from '../config/config-layers.ts';
import { AUTHORIZER_KEYS } from '../config/config-report.ts';
import { usesEnsemble } from '../config/keys/controller-keys.ts';
import { CLIENT_METRICS_KEYS, GROUP_KEYS } from '../config/keys/group-keys.ts';
import { isIneffectiveDynamicConfig, needsStaticConfig } from '../config/keys/ineffective-keys.ts';
import { CLIENT_METRICS as OWN_KEY } from '../config/keys/kts-keys.ts';
import { TOPIC_KEYS } from '../config/keys/topic-keys.ts';
import type { MetadataDelta } from '../metadata/delta.ts';
import { dynamicBrokerConfigs } from '../metadata/dynamic-broker-configs.ts';
import { type ConfigResource, ConfigResourceType, configResourceOf, type MetadataImage } from '../metadata/image.ts';
import { reportOf } from '../metadata/reported-settings.ts';

const { TOPIC, BROKER, GROUP, CLIENT_METRICS } = ConfigResourceType;

const MIN_ISR = 'min.insync.replicas';

/** For each resource type, its name in log messages and its config keys. */
const KINDS: ReadonlyMap<number, readonly [string, ConfigKeys]> = new Map([
  [TOPIC, ['topic', TOPIC_KEYS]],
  [GROUP, ['group', GROUP_KEYS]],
  [CLIENT_METRICS, ['client metrics subscription', CLIENT_METRICS_KEYS]],
]);

export class IneffectiveConfigs {
  readonly #config: BrokerConfig;
  readonly #logger: Logger;

  constructor(config: BrokerConfig, logger: Logger) {
    this.#config = config;
    this.#logger = logger;
  }

  /** Reports the configs that `delta` changes or, without one, all configs of the image. */
  report(image: MetadataImage, delta?: Pick<MetadataDelta, 'configs'>): void {
    const configs: ReadonlyMap<string, ReadonlyMap<string, string | null>> = delta?.configs ?? new Map(image.configs);
    /** Resources with the same keys share one log line, because start-up reports every topic at once. */
    const found = new Map<string, string[]>();
    for (const [key, changes] of configs) {
      const resource = configResourceOf(key);
      const names = [...changes]
        .filter(([name, text]) => text !== null && this.#isIneffective(resource, name, text))
        .map(([name]) => name)
        .sort();
      if (names.length === 0) continue;
      for (const [why, group] of Map.groupBy(names, (name) => this.#reasonOf(resource, name))) {
        const same = `${resource.type} ${why}: ${group.join(', ')}`;
        appendTo(found, same, this.#nameOf(resource));
      }
    }
    for (const [same, [first, ...others]] of found) {
      const resources = others.length === 0 ? first : `${first} and ${others.length} more`;
      this.#logger.warn(`Configs altered for ${resources} have no effect ${same.slice(same.indexOf(' ') + 1)}`);
    }
    if ([...configs.keys()].some((key) => this.#appliesToThisNode(configResourceOf(key))))
      this.#warnAboutConflicts(image);
  }

  /** A cluster-wide config may have been validated by another node, which does not know this node's configs. */
  #warnAboutConflicts(image: MetadataImage): void {
    const dynamic = dynamicBrokerConfigs(image, this.#config.nodeId);
    // The cluster-wide value is about to follow a report that the image does not contain yet.
    const isReporting =
      usesEnsemble(this.#config) &&
      reportOf(image, this.#config.nodeId).get(MIN_ISR) !== String(this.#config.minInsyncReplicas);
    if (!isReporting) this.#warnAboutMinIsr(dynamic.cluster.get(MIN_ISR));
    const { excluded } = compatibleConfigs(this.#config, dynamic);
    for (const [name, rejection] of excluded) {
      this.#logger.warn(
        `${name} was altered but has no effect on this node, because it conflicts with other configs: ${rejection}`,
      );
    }
  }

  /** With ELR, a new cluster stores its first controller's value, which then overrides the file of every broker. */
  #warnAboutMinIsr(clusterWide: string | undefined): void {
    const own = this.#config.minInsyncReplicas;
    if (clusterWide === undefined || Number(clusterWide) >= own) return;
    this.#logger.warn(
      `${MIN_ISR}=${own} in this node's file has no effect, because the cluster-wide value is ${clusterWide}. ` +
        `Change it with kts configs --alter --broker-defaults --add-config ${MIN_ISR}=${own}`,
    );
  }

  #appliesToThisNode({ type, name }: ConfigResource): boolean {
    return type === BROKER && (name === '' || name === String(this.#config.nodeId));
  }

  #isIneffective({ type, name: of }: ConfigResource, name: string, text: string): boolean {
    if (type === BROKER) {
      return this.#appliesToThisNode({ type, name: of }) && isIneffectiveDynamicConfig(name, text, this.#config);
    }
    const row = KINDS.get(type)?.[1].get(name);
    // A controller of another version may have accepted a key or a value that this version does not know.
    if (row === undefined) return KINDS.has(type);
    const hasEffect = row.effect && isValidValue(row, text) && (type !== CLIENT_METRICS || this.#config[OWN_KEY]);
    return !hasEffect && text !== row.default;
  }

  #reasonOf({ type }: ConfigResource, name: string): string {
    if (type === CLIENT_METRICS) return `unless ${OWN_KEY}=true`;
    const needsFile = type === BROKER && (AUTHORIZER_KEYS.has(name) || needsStaticConfig(name, this.#config));
    return needsFile ? "unless they are set in the node's properties file" : 'in kts';
  }

  #nameOf({ type, name }: ConfigResource): string {
    if (type === BROKER) return name === '' ? 'all brokers' : `broker ${name}`;
    return `${KINDS.get(type)?.[0]} ${name}`;
  }
}
