/**
 * Validates an agent's keys and connects its components, without opening a file, port or connection. A memory or file
 * channel becomes a direct link from its sources to its sink. A Kafka channel is a sink for its sources, and a source
 * for its sink.
 */
import { ConfigError } from '../../../config/config-error.ts';
import {
  type AgentHost,
  type ComponentTypes,
  type Pipeline,
  requireType,
  type Sink,
  type Source,
} from './components.ts';
import { planInterceptors } from './interceptors/chain.ts';
import { Section } from './section.ts';
import { planSelector } from './selectors.ts';
import { planKafkaChannel, planKafkaSink, topicOf } from './sinks/kafka.ts';
import { FileRollSink, planLoggerSink, planNullSink } from './sinks/local.ts';

/** A source with everything that its events pass through. */
export interface Flow {
  readonly name: string;
  readonly source: Source;
  readonly pipeline: Pipeline;
}

export interface AgentPlan {
  readonly flows: readonly Flow[];
  readonly warnings: readonly string[];
}

type PlanSource = (section: Section, host: AgentHost, pipeline: Pipeline) => Source;

/** Each source is imported only if the agent uses it. */
const SOURCES: ComponentTypes<() => Promise<PlanSource>> = {
  TAILDIR: ['source.taildir.TaildirSource', async () => (await import('./sources/taildir.ts')).planTaildir],
  exec: ['source.ExecSource', async () => (await import('./sources/exec.ts')).planExec],
  spooldir: ['source.SpoolDirectorySource', async () => (await import('./sources/spooldir.ts')).planSpooldir],
  netcat: ['source.NetcatSource', async () => (await import('./sources/netcat.ts')).planNetcat],
  avro: ['source.AvroSource', async () => (await import('./sources/avro.ts')).planAvro],
  http: ['source.http.HTTPSource', async () => (await import('./sources/http.ts')).planHttp],
  syslogtcp: ['source.SyslogTcpSource', async () => (await import('./sources/syslog.ts')).planSyslogTcp],
  syslogudp: ['source.SyslogUDPSource', async () => (await import('./sources/syslog.ts')).planSyslogUdp],
  KafkaSource: ['source.kafka.KafkaSource', async () => (await import('./sources/kafka.ts')).planKafkaSource],
};

const CHANNELS: ComponentTypes<'direct' | 'kafka'> = {
  memory: ['channel.MemoryChannel', 'direct'],
  file: ['channel.file.FileChannel', 'direct'],
  SPILLABLEMEMORY: ['channel.SpillableMemoryChannel', 'direct'],
  KafkaChannel: ['channel.kafka.KafkaChannel', 'kafka'],
};

const SINKS: ComponentTypes<(section: Section, host: AgentHost) => Sink> = {
  KafkaSink: ['sink.kafka.KafkaSink', planKafkaSink],
  logger: ['sink.LoggerSink', planLoggerSink],
  file_roll: ['sink.RollingFileSink', (section, host) => new FileRollSink(section, host)],
  null: ['sink.NullSink', planNullSink],
};

/** The keys that size and place a channel's storage, which kts does not have. */
const CHANNEL_STORAGE_KEYS = [
  ...['capacity', 'transactionCapacity', 'keep-alive', 'byteCapacity', 'byteCapacityBufferPercentage', 'dataDirs'],
  ...['checkpointDir', 'backupCheckpointDir', 'useDualCheckpoints', 'checkpointInterval', 'checkpointOnClose'],
  ...['maxFileSize', 'minimumRequiredSpace', 'use-log-replay-v1', 'use-fast-replay', 'fsyncPerTransaction'],
  ...['memoryCapacity', 'overflowCapacity', 'overflowTimeout', 'avgEventSize'],
];
/** A client security property outside `kafka.producer` and `kafka.consumer`, where it would have no effect. */
const MISPLACED_SECURITY_KEY = /\.(?:security\.protocol|sasl\.mechanism|sasl\.jaas\.config|ssl\.\w+store\.location)$/;

interface Component<T> {
  readonly section: Section;
  readonly type: T;
}

/** Returns the components of one kind that are both listed and described. */
function componentsOf<T>(agent: Section, kind: string, types: ComponentTypes<T>): Map<string, Component<T>> {
  const components = new Map<string, Component<T>>();
  for (const name of agent.list(`${kind}s`)) {
    const section = agent.child(`${kind}s.${name}`);
    const type = section.text('type');
    if (type !== undefined) components.set(name, { section, type: requireType(types, section, kind, type) });
    else skip(section, 'it has no type');
  }
  return components;
}

function skip(section: Section, reason: string): void {
  section.entries();
  section.warn(`${section.path} is ignored, because ${reason}`);
}

/** Returns the failover priority of each sink that has one. */
function sinkPriorities(agent: Section): Map<string, number> {
  const priorities = new Map<string, number>();
  for (const name of agent.list('sinkgroups')) {
    for (const [key, value] of agent.child(`sinkgroups.${name}`).entries()) {
      if (key.startsWith('processor.priority.')) priorities.set(key.slice('processor.priority.'.length), Number(value));
    }
  }
  return priorities;
}

class Planner {
  readonly flows: Flow[] = [];
  readonly #agent: Section;
  readonly #host: AgentHost;
  /** The sink that drains each channel. */
  readonly #drains = new Map<string, Sink>();
  /** The sink that receives the events put into each channel. */
  readonly #inputs = new Map<string, Sink>();

  constructor(agent: Section, host: AgentHost) {
    this.#agent = agent;
    this.#host = host;
  }

  async run(): Promise<void> {
    const agent = this.#agent;
    const sources = componentsOf(agent, 'source', SOURCES);
    const channels = componentsOf(agent, 'channel', CHANNELS);
    const priorities = sinkPriorities(agent);
    const sinks = [...componentsOf(agent, 'sink', SINKS)];
    sinks.sort(([a], [b]) => (priorities.get(b) ?? 0) - (priorities.get(a) ?? 0));
    for (const [, { section, type }] of sinks) {
      const channel = section.text('channel') ?? '';
      const other = this.#drains.get(channel);
      if (!channels.has(channel)) skip(section, `${section.path}.channel does not name a channel`);
      else if (other !== undefined) skip(section, `${other.name} takes all events of the channel ${channel}`);
      else this.#drains.set(channel, type(section, this.#host));
    }
    for (const [name, { section, type }] of channels) {
      section.accept(...CHANNEL_STORAGE_KEYS);
      const drain = this.#drains.get(name);
      if (type === 'kafka') await this.#addKafkaChannel(name, section, drain);
      else if (drain === undefined) skip(section, 'no sink reads it');
      else this.#inputs.set(name, drain);
    }
    for (const source of sources.values()) await this.#addSource(source);
  }

  async #addKafkaChannel(name: string, section: Section, sink: Sink | undefined): Promise<void> {
    section.accept('pollTimeout', 'zookeeperConnect', 'migrateZookeeperOffsets', 'groupId', 'readSmallestOffset');
    section.accept('useKafkaTransactions');
    const topic = topicOf(section, 'flume-channel', false);
    const isAvro = section.boolean('parseAsFlumeEvent', true);
    this.#inputs.set(name, planKafkaChannel(section, this.#host, topic, isAvro));
    if (sink === undefined) {
      section.child('kafka.consumer').entries();
      return;
    }
    const { planChannelReader } = await import('./sources/kafka.ts');
    const targets = [{ sink, isOptional: false }];
    this.flows.push({
      name: section.path,
      source: planChannelReader(section, this.#host, topic, isAvro),
      pipeline: { intercept: (event) => event, hasInterceptors: false, select: () => targets, sinks: [sink] },
    });
  }

  async #addSource({ section, type }: Component<() => Promise<PlanSource>>): Promise<void> {
    const channels = new Map<string, Sink>();
    for (const name of section.list('channels')) {
      const sink = this.#inputs.get(name);
      if (sink === undefined) section.warn(`${section.path}.channels names '${name}', which is not a usable channel`);
      else channels.set(name, sink);
    }
    if (channels.size === 0) return skip(section, `${section.path}.channels names no usable channel`);
    const intercept = await planInterceptors(section, this.#host);
    const select = planSelector(section.child('selector'), channels);
    const hasInterceptors = section.list('interceptors').length > 0;
    const pipeline = { intercept, hasInterceptors, select, sinks: [...channels.values()] };
    const source = (await type())(section, this.#host, pipeline);
    const rival = this.flows.find((flow) => source.positionFile && flow.source.positionFile === source.positionFile);
    if (rival !== undefined) {
      throw new ConfigError(`${rival.name} and ${section.path} both use the position file ${source.positionFile}`, {
        hint: 'give each source its own positionFile',
      });
    }
    this.flows.push({ name: section.path, source, pipeline });
  }
}

/** `properties` comes from `readAgentFile`. Throws a ConfigError. */
export async function planAgent(
  name: string,
  properties: ReadonlyMap<string, string>,
  host: AgentHost,
): Promise<AgentPlan> {
  const warnings = new Set<string>();
  const agent = new Section(name, properties, (message) => warnings.add(message));
  if (agent.list('configfilters').length > 0) {
    throw new ConfigError(`${name}.configfilters is not supported`, {
      hint: `write $\{env:NAME} to take a value from the environment`,
    });
  }
  const planner = new Planner(agent, host);
  await planner.run();
  if (planner.flows.length === 0) {
    const reasons = [...warnings].filter((warning) => warning.includes(' is ignored, because '));
    throw new ConfigError(`the agent '${name}' has no source that leads to a sink or a Kafka channel`, {
      hint: reasons[0] ?? `list the sources in ${name}.sources`,
    });
  }
  for (const key of agent.unread()) {
    if (MISPLACED_SECURITY_KEY.test(key) && properties.get(key)?.toUpperCase() !== 'PLAINTEXT') {
      throw new ConfigError(`the security setting ${key} would have no effect`, {
        hint: 'client properties belong below kafka.producer or kafka.consumer',
      });
    }
    warnings.add(`unknown key ${key} is ignored`);
  }
  return { flows: planner.flows, warnings: [...warnings] };
}
