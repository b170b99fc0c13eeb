/** The lab without its page: a temporary cluster that keeps its addresses across resets, and the actions on it. */
import { join } from 'node:path';
import { asError } from '../../base/as-error.ts';
import { isFree } from '../../runtime/net/free-address.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import type { Cluster, ClusterHost } from '../testing/cluster.ts';
import { stateError } from '../testing/errors.ts';
import type { Inspector } from '../testing/inspection/inspector.ts';
import type { ConsumerState, LabAction, LabNode, PerformedAction, ProducerState } from './action-types.ts';
import { portOf } from './actions/stage.ts';
import { type LabDirectory, makeLabDirectory } from './directory.ts';
import { Session } from './session.ts';
import type { Timeline } from './timeline/timeline.ts';

const MAX_HISTORY = 20;
const START_ATTEMPTS = 3;

export type LabOptions = Pick<ClusterHost, 'runtime' | 'onFatal' | 'brokerPorts'>;

/** The nodes' ports are chosen before they listen, and any connection on this machine can take one meanwhile. */
async function retryIfPortTaken(start: () => Promise<Session>): Promise<Session> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await start();
    } catch (error) {
      const cause = asError(error).cause as { readonly code?: string } | undefined;
      if (cause?.code !== 'EADDRINUSE' || attempt === START_ATTEMPTS) throw error;
    }
  }
}

export class Lab {
  /** The latest actions, newest first. */
  readonly history: Omit<PerformedAction, 'command'>[] = [];
  readonly #host: ClusterHost;
  readonly #directory: LabDirectory;
  #session: Session;
  #resetting: Promise<void> | null = null;
  #stopping: Promise<void> | null = null;
  #nextId = 1;

  static async start({ runtime, onFatal, brokerPorts }: LabOptions): Promise<Lab> {
    const directory = makeLabDirectory(runtime, nodeProcesses.temporaryDirectory);
    const host = { runtime, onFatal, brokerPorts, temporaryDirectory: join(directory.path, 'cluster') };
    try {
      return new Lab(host, directory, await retryIfPortTaken(() => Session.start(host)));
    } catch (error) {
      directory.remove();
      throw error;
    }
  }

  private constructor(host: ClusterHost, directory: LabDirectory, session: Session) {
    this.#host = host;
    this.#directory = directory;
    this.#session = session;
  }

  /** Set while the cluster is being replaced, and so cannot be inspected. */
  get resetting(): Promise<void> | null {
    return this.#resetting;
  }

  get cluster(): Cluster {
    return this.#session.stage.cluster;
  }

  /** The address of a broker that works, if there is one. */
  get bootstrapServer(): string {
    const { liveBrokers, nodes } = this.#session.stage;
    return this.cluster.addressOf(liveBrokers[0] ?? nodes.broker(1));
  }

  get inspector(): Inspector {
    return this.#session.inspector;
  }

  get timeline(): Timeline {
    return this.#session.timeline;
  }

  get producer(): ProducerState {
    return this.#session.producers.state;
  }

  get consumers(): ConsumerState[] {
    return this.#session.consumers.states;
  }

  get nodes(): LabNode[] {
    const { all, nodes, paused, cutOff } = this.#session.stage;
    return all.map((node) => ({
      id: node.id,
      role: nodes.brokers.includes(node) ? 'broker' : 'controller',
      isRunning: node.state !== 'stopped',
      isPaused: paused.has(node.id),
      isCutOff: cutOff.has(node.id),
    }));
  }

  /** Resolves when the cluster has settled. The caller runs one action at a time. */
  async act(action: LabAction): Promise<void> {
    if (this.#stopping !== null) throw stateError('the lab has been stopped');
    const entry = { id: this.#nextId++, timestamp: this.#host.runtime.clock.nowMs(), action, error: null };
    this.history.splice(action.type === 'reset' ? 0 : MAX_HISTORY - 1);
    this.history.unshift(entry);
    try {
      if (action.type !== 'reset') return await this.#session.perform(action);
      this.#resetting = this.#reset();
      await this.#resetting;
    } catch (error) {
      Object.assign(entry, { error: asError(error).message });
      throw error;
    }
  }

  stop(): Promise<void> {
    this.#stopping ??= Promise.allSettled([this.#resetting])
      .then(() => this.#session.stop())
      .finally(() => this.#directory.remove());
    return this.#stopping;
  }

  /** Only a new cluster is the same after every history of faults. */
  async #reset(): Promise<void> {
    try {
      await this.#session.stop();
      // Another program may have taken the port of a killed broker.
      const keepIfFree = async (port: number) =>
        (await isFree({ host: '127.0.0.1', port }, this.#host.runtime)) ? port : 0;
      const { clusterId, nodes } = this.cluster;
      this.#session = await retryIfPortTaken(async () => {
        const brokerPorts = await Promise.all(nodes.brokers.map(portOf).map(keepIfFree));
        return Session.start({ ...this.#host, clusterId, brokerPorts });
      });
    } catch (error) {
      this.#host.onFatal(error);
      throw error;
    } finally {
      this.#resetting = null;
    }
  }
}
