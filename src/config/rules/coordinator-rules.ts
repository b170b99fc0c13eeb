/** Constraints between coordinator keys, with Kafka's messages. */
import { assignorNames, unknownAssignors } from '../assignors.ts';
import type { BrokerNumberKey, BrokerValues } from '../broker-config.ts';
import { ConfigError, ILLEGAL_ARGUMENT } from '../config-error.ts';

type Kind = 'consumer' | 'share' | 'streams';
type Rule = readonly [one: BrokerNumberKey, relation: '>=' | '<=' | '<', other: BrokerNumberKey];

const RELATION_TEXT = {
  '>=': 'must be greater than or equal to',
  '<=': 'must be less than or equal to',
  '<': 'must be less than',
} as const;

const COMPARE = {
  '>=': (value: number, other: number) => value >= other,
  '<=': (value: number, other: number) => value <= other,
  '<': (value: number, other: number) => value < other,
} as const;

const KINDS: readonly Kind[] = ['consumer', 'share', 'streams'];

function bounded(kind: Kind, what: 'heartbeat.interval.ms' | 'session.timeout.ms' | 'assignment.interval.ms'): Rule[] {
  const own = `group.${kind}.${what}` as const;
  const min = `group.${kind}.min.${what}` as const;
  const max = `group.${kind}.max.${what}` as const;
  return [
    [max, '>=', min],
    [own, '>=', min],
    [own, '<=', max],
  ];
}

function limitsOf(what: 'delivery.count.limit' | 'record.lock.duration.ms' | 'partition.max.record.locks'): Rule[] {
  return [
    [`group.share.${what}`, '>=', `group.share.min.${what}`],
    [`group.share.max.${what}`, '>=', `group.share.${what}`],
  ];
}

const RULES: readonly Rule[] = [
  ...KINDS.flatMap((kind): Rule[] => [
    ...bounded(kind, 'heartbeat.interval.ms'),
    ...bounded(kind, 'session.timeout.ms'),
    [`group.${kind}.heartbeat.interval.ms`, '<', `group.${kind}.session.timeout.ms`],
    ...bounded(kind, 'assignment.interval.ms'),
  ]),
  ['group.streams.num.standby.replicas', '<=', 'group.streams.max.standby.replicas'],
  ['group.streams.task.offset.interval.ms', '>=', 'group.streams.min.task.offset.interval.ms'],
  ['group.streams.num.warmup.replicas', '<=', 'group.streams.max.warmup.replicas'],
  ...(['delivery.count.limit', 'record.lock.duration.ms', 'partition.max.record.locks'] as const).flatMap(limitsOf),
  ['group.share.max.share.sessions', '>=', 'group.share.max.size'],
];

const CODECS = 4;

function reject(message: string, hint?: string): never {
  throw new ConfigError(message, { exception: ILLEGAL_ARGUMENT, ...(hint === undefined ? {} : { hint }) });
}

function checkCodec(
  values: BrokerValues,
  name: 'offsets.topic.compression.codec' | 'share.coordinator.state.topic.compression.codec',
): void {
  const codec = values[name];
  if (codec >= 0 && codec <= CODECS) return;
  reject(`Unknown compression type id: ${codec}`, `${name}: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd`);
}

export function checkCoordinatorConfig(values: BrokerValues): void {
  checkCodec(values, 'offsets.topic.compression.codec');
  for (const [key, relation, other] of RULES) {
    if (!COMPARE[relation](values[key], values[other])) reject(`${key} ${RELATION_TEXT[relation]} ${other}`);
  }
  checkCodec(values, 'share.coordinator.state.topic.compression.codec');
  if (!values['group.coordinator.rebalance.protocols'].includes('classic')) {
    throw new ConfigError("Disabling the 'classic' protocol is not supported.");
  }
}

/** A class that kts lacks may exist in Kafka's class path, so it does not stop the start. */
export function assignorWarnings(values: Pick<BrokerValues, `group.${Kind}.assignors`>): string[] {
  return KINDS.flatMap((kind) => {
    const name = `group.${kind}.assignors` as const;
    const unknown = unknownAssignors(kind, values[name]);
    if (unknown.length === 0) return [];
    const used = assignorNames(kind, values[name]).join(',');
    return [`${name} has unknown assignors, and kts cannot load Java classes: ${unknown.join(',')}. In use: ${used}`];
  });
}
