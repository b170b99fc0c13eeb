/** One cluster of the lab, from its start until the next reset, with its clients, its views and its timeline. */
import { SILENT_LOGGER } from '../../base/logger.ts';
import { CONSUMER_OFFSETS, TRANSACTION_STATE } from '../../coordinator/internal-topics.ts';
import { Cluster, type ClusterHost } from '../testing/cluster.ts';
import { Inspector } from '../testing/inspection/inspector.ts';
import { Consumers } from './actions/consumers.ts';
import { Producers } from './actions/producers.ts';
import { settle } from './actions/settle.ts';
import { NEVER_MS, Stage } from './actions/stage.ts';
import { rowOf, type SessionAction } from './actions/table.ts';
import { BROKERS, ensureTopic } from './actions/topics.ts';
import { Timeline } from './timeline/timeline.ts';

const CONTROLLERS = 3;
const TIMEOUT_MS = 20_000;

const PROPERTIES = {
  // Nothing changes while the learner thinks. Actions stand in for these timers.
  'replica.lag.time.max.ms': NEVER_MS,
  'broker.session.timeout.ms': NEVER_MS,
  'transaction.max.timeout.ms': NEVER_MS,
  'log.initial.task.delay.ms': NEVER_MS,
  'log.retention.check.interval.ms': NEVER_MS,
  'log.cleaner.backoff.ms': NEVER_MS,
  'connections.max.idle.ms': NEVER_MS,
  'auto.leader.rebalance.enable': false,
  'metadata.max.idle.interval.ms': 0,
  // The learner does wait for these.
  'controller.quorum.fetch.timeout.ms': 1_500,
  'controller.quorum.request.timeout.ms': 1_000,
  'controller.quorum.election.timeout.ms': 250,
  'controller.quorum.election.backoff.max.ms': 250,
  'replica.fetch.wait.max.ms': 100,
  'log.cleaner.dedupe.buffer.size': 8 * 1024 * 1024,
};

export class Session {
  readonly stage: Stage;
  readonly inspector: Inspector;
  readonly timeline: Timeline;
  readonly producers: Producers;
  readonly consumers: Consumers;

  static async start(host: ClusterHost): Promise<Session> {
    const options = { brokers: BROKERS, properties: PROPERTIES, timeoutMs: TIMEOUT_MS };
    const labHost = { ...host, controllers: CONTROLLERS, logger: SILENT_LOGGER, sendsFiles: true };
    const stage = new Stage(await Cluster.start(options, labHost));
    try {
      // These topics could not be created once a broker is down. With these configs, they work on a single broker.
      const configs = { 'cleanup.policy': 'compact', 'min.insync.replicas': '1' };
      for (const { name } of [CONSUMER_OFFSETS, TRANSACTION_STATE]) await ensureTopic(stage, name, configs);
      await settle(stage);
      return new Session(stage);
    } catch (error) {
      await stage.cluster.stop();
      throw error;
    }
  }

  private constructor(stage: Stage) {
    this.stage = stage;
    // The timeline keeps the requests that it needs, so a second copy would only cost memory.
    const { log } = stage.cluster;
    log.listeners.add(() => log.clear());
    this.inspector = new Inspector(stage.cluster);
    this.timeline = new Timeline(this.inspector);
    this.producers = new Producers(stage);
    this.consumers = new Consumers(stage, this.inspector);
  }

  async perform(action: SessionAction): Promise<void> {
    const { run, note } = rowOf(action);
    const withdrawNote = this.timeline.note(note?.(action));
    try {
      await run(this, action);
    } catch (error) {
      withdrawNote();
      throw error;
    }
    await settle(this.stage);
    await Promise.all([this.producers.settle(), this.consumers.settle()]);
    // The clients may have written more meanwhile.
    await settle(this.stage);
  }

  stop(): Promise<void> {
    this.timeline.close();
    this.producers.close();
    this.consumers.close();
    return this.stage.cluster.stop();
  }
}
