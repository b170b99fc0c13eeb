/** `kts cluster`: kafka-cluster.sh, and clusters of several nodes on this machine or on several hosts. */

import { join, resolve } from 'node:path';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { randomUuid } from '../../base/uuid.ts';
import { UnreachableError } from '../../client/unreachable-error.ts';
import { Command, type StrictFailure } from '../../console/command.ts';
import { type CommandError, usageError, withException } from '../../console/command-error.ts';
import { defaultDataDirectory } from '../../console/data-directory.ts';
import { parsePairs } from '../../console/files/properties-file.ts';
import { OptionError } from '../../console/parser/option-error.ts';
import { startProgress } from '../../console/progress.ts';
import type { Shown } from '../../console/show/shown.ts';
import { parsePeriod } from '../../console/time.ts';
import { errorRow } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { pause } from '../../runtime/deadline.ts';
import { writePrivateFile } from '../../runtime/private-files.ts';
import { nodeProcesses } from '../../runtime/processes.ts';
import type { Fleet } from './fleet/cluster-file.ts';
import type { FleetAnswer } from './fleet/fleet-command.ts';
import { apiVersions, type ClusterAnswer, clusterId, listEndpoints, unregister } from './kafka-cluster.ts';
import type { LocalNode, NodeRoles } from './layout.ts';
import type { StoppedNode } from './local-nodes.ts';
import type { ClusterStatus } from './local-status.ts';
import { clusterTable } from './options.ts';

const POLL_MS = 50;

interface ClusterResult {
  readonly answer?: ClusterAnswer;
  readonly status?: ClusterStatus;
  readonly text?: string;
  readonly stopped?: readonly StoppedNode[];
  readonly fleet?: FleetAnswer;
}

/** What a cluster on this machine is started, stopped and looked at with, without a shell. */
const DIRECT = new Set(['start', 'stop', 'status']);

export default class Cluster extends Command<ClusterResult> {
  static readonly table = clusterTable;

  static strictFailure(error: CommandError): StrictFailure {
    const { cause } = error;
    if (cause instanceof OptionError) return { err: `kafka-cluster: error: ${error.strictText}\n`, exitCode: 1 };
    if (cause instanceof KafkaError) {
      const name = errorRow(cause.code).exception;
      return { err: `org.apache.kafka.common.errors.${name}: ${cause.message}\n`, exitCode: 1 };
    }
    if (cause instanceof UnreachableError) {
      const text = `Timed out waiting for a node assignment. Call: ${cause.doing}`;
      return { err: `org.apache.kafka.common.errors.TimeoutException: ${text}\n`, exitCode: 1 };
    }
    return { err: `${withException(error)}\n`, exitCode: 1 };
  }

  async run(): Promise<ClusterResult> {
    const { context, options } = this;
    switch (options.subcommand) {
      case 'cluster-id':
        return { answer: await clusterId(context, options) };
      case 'unregister':
        return { answer: await unregister(context, options, 'broker') };
      case 'unregister-controller':
        return { answer: await unregister(context, options, 'controller') };
      case 'api-versions':
        return { answer: await apiVersions(context, options) };
      case 'list-endpoints':
        return { answer: await listEndpoints(context, options) };
      case 'init':
        return { fleet: await this.#init() };
      default:
        return this.#withNodes(options.subcommand ?? '');
    }
  }

  async #init(): Promise<FleetAnswer> {
    const { initFleet } = await import('./fleet/init-command.ts');
    const answer = await initFleet(this.context, this.options, this.options.has('roles') ? this.#roles() : undefined);
    this.exitCode = answer.exitCode;
    return answer;
  }

  async #withNodes(subcommand: string): Promise<ClusterResult> {
    const fleet = await this.#fleet(subcommand);
    if (fleet !== undefined) {
      const { FleetCommand } = await import('./fleet/fleet-command.ts');
      const answer = await new FleetCommand(this.context, this.options, fleet).run();
      this.exitCode = answer.exitCode;
      return { fleet: answer };
    }
    if (subcommand === 'start') return this.#shownStatus(await this.#start());
    if (subcommand === 'stop') return { stopped: await this.#stop() };
    return this.#shownStatus(await this.#status(await this.#nodes()));
  }

  /** Undefined where the cluster is on this machine and needs no shell. */
  async #fleet(subcommand: string): Promise<Fleet | undefined> {
    const { localFleet, meantFleet } = await import('./fleet/which-cluster.ts');
    const local = { directory: this.#directory, nodes: await this.#existing() };
    const fleet = meantFleet(this.context, this.options, local);
    return fleet === undefined && !DIRECT.has(subcommand) ? localFleet(await this.#nodes()) : fleet;
  }

  async #shownStatus(status: ClusterStatus): Promise<ClusterResult> {
    const { statusText } = await import('./local-status.ts');
    return { status, text: statusText(status) };
  }

  get #directory(): string {
    const given = this.options.value('dir');
    if (given !== undefined) return resolve(nodeProcesses.workingDirectory, given);
    return join(defaultDataDirectory(this.context.env, nodeProcesses.homeDirectory), '..', 'cluster');
  }

  get #timeoutMs(): number {
    const text = this.options.valueOrDefault('timeout') ?? '';
    const ms = parsePeriod(text);
    if (ms === undefined) throw usageError(`'${text}' is not a time`, 'for example --timeout 30s');
    return ms;
  }

  async #existing(): Promise<LocalNode[]> {
    const { readNodes } = await import('./layout.ts');
    return readNodes(this.context.runtime.files, this.#directory);
  }

  async #nodes(): Promise<LocalNode[]> {
    const nodes = await this.#existing();
    if (nodes.length > 0) return nodes;
    throw new KtsError(`there is no cluster in ${this.#directory}`, {
      hint: 'kts cluster start makes one; --dir names another place',
      exitCode: EXIT.notFound,
    });
  }

  async #chosen(nodes: readonly LocalNode[]): Promise<readonly LocalNode[]> {
    const { chosenNodes } = await import('./layout.ts');
    return chosenNodes(
      nodes,
      this.options.values('node-id').map((text) => Number(text)),
    );
  }

  async #status(nodes: readonly LocalNode[]): Promise<ClusterStatus> {
    const { clusterStatus } = await import('./local-status.ts');
    return clusterStatus(this.context.runtime, nodes);
  }

  async #start(): Promise<ClusterStatus> {
    const { context } = this;
    const timeoutMs = this.#timeoutMs;
    const roles = this.#roles();
    const { whileLocked } = await import('./start-lock.ts');
    const scope = { directory: this.#directory, timeoutMs };
    const { nodes, chosen } = await whileLocked(context.runtime, scope, () => this.#begin(roles));
    const spinner = startProgress(context, () => `starting ${chosen.map(({ id }) => `node ${id}`).join(', ')}`);
    try {
      return await this.#untilReady(nodes, chosen, timeoutMs);
    } finally {
      spinner.stop();
    }
  }

  /** Makes the nodes if there are none, and starts those that do not run. */
  async #begin(roles: readonly NodeRoles[]): Promise<Record<'nodes' | 'chosen', readonly LocalNode[]>> {
    const nodes = await this.#madeNodes(roles);
    const chosen = await this.#chosen(nodes);
    const { runningNodes, startNode } = await import('./local-nodes.ts');
    const running = runningNodes(chosen);
    for (const node of chosen) if (!running.has(node.id)) startNode(node, this.context.env);
    return { nodes, chosen };
  }

  async #untilReady(
    nodes: readonly LocalNode[],
    chosen: readonly LocalNode[],
    timeoutMs: number,
  ): Promise<ClusterStatus> {
    const { runtime } = this.context;
    const { isReady } = await import('./local-status.ts');
    const { logOf, runningNodes } = await import('./local-nodes.ts');
    const ids = new Set(chosen.map(({ id }) => id));
    const deadline = runtime.clock.monotonicMs() + timeoutMs;
    for (;;) {
      const status = await this.#status(nodes);
      if (isReady(status, ids)) return status;
      const gone = chosen.find(({ id }) => !runningNodes(chosen).has(id));
      if (gone !== undefined) {
        throw new KtsError(`node ${gone.id} has ended while it started`, { hint: `${logOf(gone)} says why` });
      }
      if (runtime.clock.monotonicMs() > deadline) {
        const late = status.nodes.filter(({ node, state }) => ids.has(node.id) && state !== 'ready');
        const words = late.map(({ node, state }) => `node ${node.id} is ${state}`).join(', ');
        throw new KtsError(`not ready within the time: ${words}`, {
          hint: `it goes on starting: kts cluster status tells; its log is ${logOf(late[0]?.node as LocalNode)}`,
          exitCode: EXIT.partial,
        });
      }
      await pause(runtime, POLL_MS);
    }
  }

  /** The existing nodes, or a new cluster as the arguments describe it. */
  async #madeNodes(roles: readonly NodeRoles[]): Promise<readonly LocalNode[]> {
    const { options } = this;
    const existing = await this.#existing();
    const wished = ['nodes', 'controllers', 'roles'].some((name) => options.has(name));
    if (existing.length === 0) return this.#make(roles);
    const isOther = wished && existing.map((node) => node.roles).join() !== roles.join();
    const { wouldBeSame } = await import('./layout.ts');
    const wish = { port: options.integer('port'), overrides: parsePairs(options.values('override')) };
    // Scripts and people repeat the command that has made the cluster.
    if (isOther || !wouldBeSame(this.context.runtime.files, existing, wish)) {
      const have = existing.map((node) => node.roles).join(',');
      throw new KtsError(`there is a cluster in ${this.#directory} already (${have}), made with other options`, {
        hint: 'leave the options out to start it; --dir names another place; kts cluster stop --remove deletes it',
        exitCode: EXIT.refused,
      });
    }
    return existing;
  }

  #roles(): NodeRoles[] {
    const { options } = this;
    const list = options.value('roles');
    if (list !== undefined) {
      const roles = list.split(',').map((word) => word.trim());
      const wrong = roles.find((word) => word !== 'both' && word !== 'broker' && word !== 'controller');
      if (wrong !== undefined)
        throw usageError(`'${wrong}' is no role`, 'one of both, broker, controller for each node');
      const kinds = roles as NodeRoles[];
      if (kinds.every((role) => role === 'broker')) throw usageError('no node is a controller', 'name one');
      if (kinds.every((role) => role === 'controller')) throw usageError('no node is a broker', 'name one');
      return kinds;
    }
    const nodes = options.integerOrDefault('nodes');
    const controllers = options.integer('controllers') ?? 0;
    if (nodes < 1 || controllers < 0) throw usageError('a cluster has at least one node', 'for example --nodes 3');
    if (controllers === 0) return Array.from({ length: nodes }, () => 'both' as const);
    return Array.from({ length: nodes + controllers }, (_, at) => (at < nodes ? 'broker' : 'controller'));
  }

  async #make(roles: readonly NodeRoles[]): Promise<readonly LocalNode[]> {
    const { runtime } = this.context;
    const overrides = parsePairs(this.options.values('override'));
    const layout = await import('./layout.ts');
    const { claimPorts } = await import('./free-ports.ts');
    const ports = await claimPorts(runtime, roles, this.options.integer('port'));
    const nodes = layout.planNodes(this.#directory, roles, () => ports.shift() as number);
    const newId = () => randomUuid((size) => runtime.random.bytes(size));
    // Refuses ids that no node will have.
    await this.#chosen(nodes);
    const directoryIds = new Map(nodes.map(({ id }) => [id, newId()]));
    const initialControllers = layout.initialControllers(nodes, directoryIds);
    const { BrokerConfig } = await import('../../config/broker-config.ts');
    const { resolveProviders } = await import('../../config/sources/config-providers.ts');
    const { formatDirectories } = await import('../../server/format/format-directories.ts');
    const { NO_FORMAT_OPTIONS } = await import('../../server/format/format-options.ts');
    const clusterId = newId();
    const { files } = runtime;
    // Another start may have made the cluster since this one has looked.
    if (layout.readNodes(files, this.#directory).length > 0) return this.#madeNodes(roles);
    const properties = new Map(nodes.map((node) => [node, layout.propertiesOf(node, nodes, overrides)]));
    const { forgetUnusedFormat } = await import('../../server/format/unused-directory.ts');
    for (const { data } of nodes) forgetUnusedFormat(files, data);
    const newDirectories = nodes.map(({ data }) => data).filter((data) => files.statSync(data) === null);
    try {
      for (const [node, given] of properties) {
        const resolved = resolveProviders(given, { env: this.context.env, files });
        const controllers = layout.hasController(node.roles) ? initialControllers : null;
        const format = { ...NO_FORMAT_OPTIONS, clusterId, initialControllers: controllers };
        formatDirectories(runtime, BrokerConfig.from(resolved), format, () => undefined);
      }
      // The properties files are written last, because they make the directories nodes of a cluster.
      // The values of --override may be passwords.
      for (const [{ file }, given] of properties) writePrivateFile(files, file, layout.propertiesText(given));
    } catch (error) {
      // A part of a cluster would never elect a leader, and would be in the way of the next attempt.
      for (const { file } of nodes) files.removeSync(file);
      for (const data of newDirectories) files.removeTreeSync(data);
      throw error;
    }
    return nodes;
  }

  async #stop(): Promise<readonly StoppedNode[]> {
    const { context, options } = this;
    const nodes = await this.#nodes();
    const chosen = await this.#chosen(nodes);
    if (options.has('remove') && chosen.length < nodes.length) {
      throw usageError('--remove takes all nodes', 'leave --node-id out');
    }
    const { stopNodes } = await import('./local-nodes.ts');
    const spinner = startProgress(context, () => `stopping ${chosen.map(({ id }) => `node ${id}`).join(', ')}`);
    try {
      const settings = { runtime: context.runtime, timeoutMs: this.#timeoutMs, isKill: options.has('kill') };
      const stopped = await stopNodes(chosen, settings);
      if (options.has('remove')) await this.#remove(nodes);
      return stopped;
    } finally {
      spinner.stop();
    }
  }

  async #remove(nodes: readonly LocalNode[]): Promise<void> {
    const { runtime } = this.context;
    const { removeLock } = await import('./start-lock.ts');
    for (const { home } of nodes) await runtime.files.removeTree(home);
    removeLock(runtime, this.#directory);
  }

  override async show({ answer, status, stopped, fleet }: ClusterResult): Promise<Shown> {
    if (answer !== undefined) return answer.shown;
    if (fleet !== undefined) return fleet.shown;
    if (status === undefined) return { data: stopped, sheets: [] };
    const { showStatus } = await import('./local-status.ts');
    return showStatus(status);
  }

  render({ answer, text, stopped, fleet }: ClusterResult): void {
    if (fleet !== undefined) this.context.output.out(fleet.text);
    for (const line of answer?.lines ?? []) this.print(line);
    for (const { id, wasKilled } of stopped ?? []) this.print(`node ${id} ${wasKilled ? 'was killed' : 'has stopped'}`);
    if (stopped?.length === 0) this.context.output.err('kts: nothing was running\n');
    if (text !== undefined) this.context.output.out(text);
  }
}
