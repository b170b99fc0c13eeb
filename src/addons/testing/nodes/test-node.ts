/** One node of a test cluster. Its directory, its ports and the state of its disk outlive its processes. */
import { assert } from '../../../base/assert.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { nextTurn } from '../../../runtime/scheduling/deadline.ts';
import type { BrokerParts } from '../../../server/broker/broker-node.ts';
import { type EmbeddedNode, type EmbeddedNodeOptions, startEmbeddedNode } from '../../../server/embedded-node.ts';
import type { NodeParts } from '../../../server/metrics/measured-node.ts';
import { stateError } from '../errors.ts';
import type { TestNetwork } from '../process/network.ts';
import { NodeProcess } from '../process/node-process.ts';
import { type DiskState, processFiles } from '../process/process-files.ts';

export interface TestNodeOptions
  extends Omit<EmbeddedNodeOptions, 'intercept' | 'interceptController' | 'onOutsideRuntime' | 'controllerPort'> {
  readonly id: number;
  readonly network: TestNetwork;
  readonly interceptorOf?: (node: TestNode) => EmbeddedNodeOptions['intercept'];
  readonly controllerInterceptorOf?: TestNodeOptions['interceptorOf'];
}

export class TestNode {
  readonly id: number;
  readonly disk: DiskState = { isFull: false, writeDelayMs: 0, delayedWrites: new Set() };
  readonly #options: TestNodeOptions;
  #process: NodeProcess | null = null;
  /** The last process that started. They stay readable after it has ended. */
  #started: { readonly node: EmbeddedNode; readonly parts: NodeParts } | null = null;
  #transition: 'starting' | 'stopping' | null = null;
  #starting: Promise<void> | null = null;
  #killed = Promise.withResolvers<never>();

  constructor(options: TestNodeOptions) {
    this.id = options.id;
    this.#options = options;
  }

  get state(): 'running' | 'frozen' | 'stopped' | 'starting' | 'stopping' {
    if (this.#process === null) return 'stopped';
    return this.#transition ?? (this.#process.isFrozen ? 'frozen' : 'running');
  }

  /** Whether input waits, because the node is frozen or inside a slow write. */
  get isHolding(): boolean {
    return this.#process?.isHolding === true;
  }

  /** Set until `node`, `parts` and `broker` belong to the current process. It never settles if the start fails. */
  get starting(): Promise<void> | null {
    return this.#starting;
  }

  get node(): EmbeddedNode {
    assert(this.#started !== null, 'the node has started once');
    return this.#started.node;
  }

  get parts(): NodeParts {
    assert(this.#started !== null, 'the node has started once');
    return this.#started.parts;
  }

  get broker(): BrokerParts {
    const { broker } = this.parts;
    assert(broker !== null, 'the node is a broker');
    return broker;
  }

  async start(): Promise<void> {
    const { runtime: real, network, interceptorOf, onFatal } = this.#options;
    const current = new NodeProcess(real);
    this.#process = current;
    this.#killed = Promise.withResolvers();
    this.#killed.promise.catch(() => {});
    const runtime: Runtime = {
      clock: current.clock,
      timers: current.timers,
      random: real.random,
      files: processFiles(real.files, current, this.disk, network.sendsFiles),
      sockets: network.socketsOf(this.id, current),
    };
    const started = Promise.withResolvers<void>();
    this.#starting = started.promise;
    await this.#during('starting', async () => {
      const node = await startEmbeddedNode({
        ...this.#options,
        controllerPort: 0,
        runtime,
        intercept: interceptorOf?.(this),
        interceptController: this.#options.controllerInterceptorOf?.(this),
        onOutsideRuntime: (close) => current.own(close),
        onFatal: (cause) => current.isDead || onFatal(cause),
      });
      this.#started = { node, parts: await node.parts() };
      this.#starting = null;
      started.resolve();
    }).catch(async (error: unknown) => {
      if (!current.isDead) await this.kill();
      throw error;
    });
  }

  /** Performs a controlled shutdown. */
  async stop(): Promise<void> {
    const current = this.#process;
    if (current === null) return;
    current.unfreeze();
    try {
      await this.#during('stopping', () => this.node.stop());
    } finally {
      if (!current.isDead) await this.kill();
    }
  }

  /** Ends the node as SIGKILL does: what it has written stays, and its peers see their connections close. */
  async kill(): Promise<void> {
    const current = this.#process;
    // No promise callback of the node is pending at the start of a turn.
    await nextTurn(this.#options.runtime.timers);
    if (current === null) return;
    const killed = this.#killed;
    await current.kill();
    if (this.#process === current) this.#process = null;
    killed.reject(stateError(`node ${this.id} was killed during the operation`));
  }

  freeze(): void {
    this.#process?.freeze();
  }

  unfreeze(): void {
    this.#process?.unfreeze();
  }

  restoreDisk(): void {
    this.disk.isFull = false;
    this.disk.writeDelayMs = 0;
    this.#process?.unblock();
    for (const finish of [...this.disk.delayedWrites]) finish();
  }

  /** Calls `release` when the current process dies, unless the returned function was called first. */
  own(release: () => void): () => void {
    return this.#process?.own(release) ?? (() => {});
  }

  /** Waits for a promise of the node's own code, which never settles if the node is killed first. */
  unlessKilled<T>(work: Promise<T>): Promise<T> {
    return Promise.race([work, this.#killed.promise]);
  }

  async #during(transition: 'starting' | 'stopping', work: () => Promise<void>): Promise<void> {
    this.#transition = transition;
    try {
      await this.unlessKilled(work());
    } finally {
      this.#transition = null;
    }
  }
}
