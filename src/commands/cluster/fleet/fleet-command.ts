/** The subcommands of `kts cluster` for a multi-host cluster. */

import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import { plural } from '../../../base/plural.ts';
import { shellQuoted } from '../../../base/shell-words.ts';
import type { CommandContext } from '../../../cli/command.ts';
import { usageError } from '../../../cli/command-error.ts';
import { checkProperties } from '../../../cli/connection/connect.ts';
import { readPropertiesFile } from '../../../cli/files/properties-file.ts';
import type { ParsedOptions } from '../../../cli/parser/parsed-options.ts';
import type { Shown } from '../../../cli/show/shown.ts';
import type { ClientSettings } from '../../../client/settings.ts';
import { pause } from '../../../runtime/scheduling/deadline.ts';
import { parallelOf, selectedNodes, timeoutMsOf } from '../arguments.ts';
import { type PlannedStep, stepsResult } from '../dry-run.ts';
import { type ClusterStatus, clusterStatus, isReady, showStatus, statusText, withHungNodes } from '../status.ts';
import { advertisedAddresses, diagnose, type Finding } from './diagnose.ts';
import {
  type FleetWork,
  fleetPids,
  isFailure,
  type NodeOutcome,
  outcomeLine,
  startFleetNodes,
  stopFleetNodes,
  unreachedOutcome,
  worstExit,
} from './fleet-nodes.ts';
import { factsOf, tryAddresses } from './host-facts.ts';
import { runOnHost } from './host-shell.ts';
import type { Fleet, FleetNode } from './inventory.ts';
import { logScript } from './node-scripts.ts';
import { planRollingRestart, type RollingWork, rollingRestart } from './rolling-restart.ts';

const POLL_MS = 250;

type Actions = Partial<Record<'running' | 'stopped', PlannedStep['action']>>;

export interface FleetResult {
  readonly exitCode: number;
  /** The text to print at the end. Per-host lines have already been printed as they arrived. */
  readonly text: string;
  readonly shown: Shown;
  readonly gaps?: ClusterStatus['gaps'];
}

/** A single run of a subcommand. */
export class FleetCommand {
  readonly #context: CommandContext;
  readonly #options: ParsedOptions;
  readonly #fleet: Fleet;
  readonly #nodes: readonly FleetNode[];
  readonly #work: FleetWork;
  #settings: Partial<ClientSettings> | undefined;

  constructor(context: CommandContext, options: ParsedOptions, fleet: Fleet) {
    this.#context = context;
    this.#options = options;
    this.#fleet = fleet;
    this.#nodes = selectedNodes(options, fleet.nodes);
    this.#work = { context, limit: parallelOf(options), onOutcome: (outcome) => this.#report(outcome) };
  }

  run(): Promise<FleetResult> {
    switch (this.#options.subcommand) {
      case 'start':
        return this.#start();
      case 'stop':
        return this.#stop();
      case 'restart':
        return this.#restart();
      case 'rolling-restart':
        return this.#rolling();
      case 'logs':
        return this.#logs();
      case 'exec':
        return this.#exec();
      case 'doctor':
        return this.#doctor();
      default:
        return this.#status();
    }
  }

  /** Prints a progress line, except in machine-readable formats, which print only the final result. */
  #printProgress(line: string): void {
    const format = this.#options.value('output') ?? 'text';
    if (format !== 'text' && format !== 'table') return;
    this.#context.output.out(`${line}\n`);
    this.#context.output.flush();
  }

  #report(outcome: NodeOutcome): void {
    if (isFailure(outcome)) this.#context.output.err(`kts: ${outcomeLine(outcome)}\n`);
    else this.#printProgress(outcomeLine(outcome));
  }

  async #clientSettings(): Promise<Partial<ClientSettings>> {
    const { client } = this.#fleet;
    if (this.#settings === undefined) {
      const properties = client === undefined ? new Map() : await readPropertiesFile(this.#context, client);
      this.#settings = (await checkProperties(this.#context, 'admin', properties))?.settings ?? {};
    }
    return this.#settings;
  }

  async #fetchStatus(work: FleetWork = this.#work): Promise<ClusterStatus> {
    const { nodes } = this.#fleet;
    const running = await fleetPids(nodes, work);
    return clusterStatus(this.#context.runtime, nodes, { running, settings: await this.#clientSettings() });
  }

  async #status(): Promise<FleetResult> {
    const status = await withHungNodes(this.#context.runtime, await this.#fetchStatus());
    const isUnreached = status.nodes.some(({ state }) => state === 'unreached');
    return { ...statusResult(status, isUnreached ? EXIT.unreachable : EXIT.ok), gaps: status.gaps };
  }

  get #isDryRun(): boolean {
    return this.#options.has('dry-run');
  }

  /** Finds the running nodes, and reports the hosts that cannot be reached. */
  async #probe(nodes: readonly FleetNode[]) {
    const pids = await fleetPids(nodes, this.#work);
    const reached = nodes.filter(({ id }) => !pids.has(id) || pids.get(id) !== undefined);
    return { pids, reached, isComplete: reached.length === nodes.length };
  }

  /** Lists what would be done to the running and the stopped nodes. Nodes on unreachable hosts are reported instead. */
  async #preview(ifAllReached: Actions, otherwise = ifAllReached): Promise<FleetResult> {
    const { pids, reached, isComplete } = await this.#probe(this.#nodes);
    const actions = isComplete ? ifAllReached : otherwise;
    const steps = reached.flatMap(({ id, host }) => {
      const action = pids.has(id) ? actions.running : actions.stopped;
      return action === undefined ? [] : [{ action, id, host }];
    });
    return { ...stepsResult(steps, isComplete), exitCode: isComplete ? EXIT.ok : EXIT.unreachable };
  }

  async #start(): Promise<FleetResult> {
    if (this.#isDryRun) return this.#preview({ stopped: 'start' });
    const outcomes = await startFleetNodes(this.#nodes, this.#work);
    if (worstExit(outcomes) !== EXIT.ok)
      return statusResult(await this.#fetchStatus(quiet(this.#work)), worstExit(outcomes));
    return this.#untilReady();
  }

  async #untilReady(): Promise<FleetResult> {
    const { runtime } = this.#context;
    const ids = new Set(this.#nodes.map(({ id }) => id));
    const deadline = runtime.clock.monotonicMs() + timeoutMsOf(this.#options);
    for (;;) {
      const status = await this.#fetchStatus(quiet(this.#work));
      if (isReady(status, ids)) return statusResult(status, EXIT.ok);
      if (runtime.clock.monotonicMs() > deadline) {
        const late = status.nodes.find(({ node, state }) => ids.has(node.id) && state !== 'ready');
        const { host, logs, id } = this.#nodes.find(({ id }) => id === late?.node.id) as FleetNode;
        this.#context.output.err(`kts: ${host}: node ${id} is still ${late?.state}; see ${logs}/server.log\n`);
        return statusResult(status, EXIT.partial);
      }
      await pause(runtime, POLL_MS);
    }
  }

  async #stopNodes(nodes: readonly FleetNode[]): Promise<NodeOutcome[]> {
    const seconds = Math.ceil(timeoutMsOf(this.#options) / 1000);
    return stopFleetNodes(nodes, this.#work, { seconds, isKill: this.#options.has('kill') });
  }

  async #stop(): Promise<FleetResult> {
    if (this.#options.has('remove')) {
      throw usageError(
        '--remove works only for a local cluster',
        'use kts cluster exec to remove directories on the hosts',
      );
    }
    if (this.#isDryRun) return this.#preview({ running: this.#options.has('kill') ? 'kill' : 'stop' });
    const outcomes = await this.#stopNodes(this.#nodes);
    return { exitCode: worstExit(outcomes), text: '', shown: { data: outcomes.map(plainOutcome), sheets: [] } };
  }

  async #restart(): Promise<FleetResult> {
    // No node is started unless all have stopped.
    if (this.#isDryRun) return this.#preview({ running: 'restart', stopped: 'start' }, { running: 'stop' });
    const stopped = await this.#stopNodes(this.#nodes);
    if (worstExit(stopped) === EXIT.ok) return this.#start();
    throw new KtsError('some nodes did not stop, so none were started', {
      hint: 'check kts cluster status; kts cluster stop --kill forces nodes to stop',
      exitCode: worstExit(stopped),
    });
  }

  async #rolling(): Promise<FleetResult> {
    const { runtime } = this.#context;
    let isInterrupted = false;
    const work: RollingWork = {
      isInterrupted: () => isInterrupted,
      fetchStatus: () => this.#fetchStatus(quiet(this.#work)),
      stop: async (node) => (await this.#stopNodes([node]))[0] as NodeOutcome,
      start: async (node) => (await startFleetNodes([node], this.#work))[0] as NodeOutcome,
      print: (line) => this.#printProgress(line),
      nowMs: () => runtime.clock.monotonicMs(),
      wait: (ms) => pause(runtime, ms),
      timeoutMs: timeoutMsOf(this.#options),
    };
    if (this.#isDryRun) {
      const order = await planRollingRestart(this.#nodes, work);
      return { ...stepsResult(order.map(({ id, host }) => ({ action: 'restart', id, host }))), exitCode: EXIT.ok };
    }
    const removeListener = this.#context.onStop(() => {
      isInterrupted = true;
      this.#context.output.err('kts: stopping after this node; press Ctrl-C again to exit now\n');
    });
    await rollingRestart(this.#nodes, work).finally(removeListener);
    return { exitCode: EXIT.ok, text: '', shown: { data: null, sheets: [] } };
  }

  /** Returns the prefix for each node's output lines. */
  #labels(): Map<FleetNode, string> {
    const isShared = new Set(this.#nodes.map(({ host }) => host)).size < this.#nodes.length;
    const names = this.#nodes.map((node) => (isShared ? `${node.host}/${node.id}` : node.host));
    const width = Math.max(...names.map((name) => name.length));
    return new Map(this.#nodes.map((node, at) => [node, `${`${names[at]}:`.padEnd(width + 1)} `]));
  }

  async #stream(
    nodes: readonly FleetNode[],
    script: (node: FleetNode) => string,
    keepsInput: boolean,
  ): Promise<number> {
    const { output } = this.#context;
    const labels = this.#labels();
    const limit = keepsInput ? nodes.length : this.#work.limit;
    const runOn = async (node: FleetNode) => {
      const result = await runOnHost(this.#context, node, script(node), {
        keepsInput,
        onLine: (line, stream) => {
          if (stream === 'err') output.err(`${labels.get(node)}${line}\n`);
          else {
            output.out(`${labels.get(node)}${line}\n`);
            output.flush();
          }
        },
      });
      if (result.failure !== undefined) this.#report(unreachedOutcome(node, result.failure));
      return result.exitCode;
    };
    const codes = await mapConcurrently(nodes, runOn, limit);
    return Math.max(...codes);
  }

  async #logs(): Promise<FleetResult> {
    const lines = this.#options.integerOrDefault('lines');
    const follows = this.#options.has('follow');
    const exitCode = await this.#stream(this.#nodes, (node) => logScript(node, lines, follows), follows);
    return { exitCode, text: '', shown: { data: null, sheets: [] } };
  }

  async #exec(): Promise<FleetResult> {
    const { words } = this.#options;
    if (words.length === 0) throw usageError('missing command', "for example kts cluster exec 'df -h'");
    // A single argument is a shell command line. Several arguments are quoted so that they reach the command unchanged.
    const line = words.length === 1 ? (words[0] as string) : words.map(shellQuoted).join(' ');
    const hosts = this.#nodes.filter(({ host }, at) => this.#nodes.findIndex((node) => node.host === host) === at);
    if (this.#isDryRun) {
      const { reached, isComplete } = await this.#probe(hosts);
      const text = reached.map(({ host }) => `Would run on ${host}: ${line}\n`).join('');
      return { exitCode: isComplete ? EXIT.ok : EXIT.unreachable, text, shown: { data: null, sheets: [] } };
    }
    const exitCode = await this.#stream(hosts, () => line, false);
    return { exitCode, text: '', shown: { data: null, sheets: [] } };
  }

  async #doctor(): Promise<FleetResult> {
    const { limit } = this.#work;
    const facts = await mapConcurrently(this.#nodes, (node) => factsOf(this.#context, node), limit);
    for (const { node, unreached } of facts)
      if (unreached !== undefined) this.#report(unreachedOutcome(node, unreached));
    const reached = facts.filter(({ unreached }) => unreached === undefined);
    const targets = reached.flatMap(({ node, pid, properties }) =>
      pid === undefined || properties === undefined
        ? []
        : advertisedAddresses(properties).map((address) => ({ to: node, address: withHost(address, node) })),
    );
    const probeFrom = async ({ node }: (typeof reached)[number]) => {
      const others = targets.filter(({ to }) => to.host !== node.host);
      const probe = await tryAddresses(this.#context, node, others);
      if (probe.failure !== undefined) this.#report(unreachedOutcome(node, probe.failure));
      return probe;
    };
    const probes = await mapConcurrently(reached, probeFrom, limit);
    const tried = probes.flatMap((probe) => probe.tried);
    const findings = diagnose(facts, tried, this.#fleet.clusterId);
    const isAllReached = reached.length === facts.length && probes.every(({ failure }) => failure === undefined);
    const hosts = new Set(reached.map(({ node }) => node.host)).size;
    const none = `no problems found in ${reached.length} nodes on ${hosts} host${plural(hosts)}\n`;
    const exitCode = isAllReached ? (findings.length === 0 ? EXIT.ok : EXIT.failed) : EXIT.unreachable;
    const text = findingsText(findings) || (isAllReached ? none : '');
    return { exitCode, text, shown: { data: findings, sheets: [] } };
  }
}

function withHost(address: string, { host }: FleetNode): string {
  return address.startsWith(':') ? `${host}${address}` : address;
}

/** Formats the findings, merging identical findings of several nodes. */
function findingsText(findings: readonly Finding[]): string {
  const same = Map.groupBy(findings, ({ problem, remedy }) => `${problem}\n    ${remedy}\n`);
  return [...same]
    .map(([text, where]) => {
      const hosts = [...new Set(where.map(({ host }) => host))].join(', ');
      const ids = where.flatMap(({ nodeId }) => nodeId ?? []);
      const nodes = ids.length === 0 ? '' : `node${plural(ids.length)} ${ids.join(', ')}: `;
      return `${hosts}: ${nodes}${text}`;
    })
    .join('');
}

function plainOutcome({ node, kind, pid, why }: NodeOutcome) {
  return { host: node.host, id: node.id, outcome: kind, pid: pid ?? null, ...(why === undefined ? {} : { why }) };
}

function statusResult(status: ClusterStatus, exitCode: number): FleetResult {
  return { exitCode, text: statusText(status), shown: showStatus(status) };
}

/** Suppresses the per-node reports, for repeated polling. */
function quiet(work: FleetWork): FleetWork {
  return { ...work, onOutcome: () => undefined };
}
