/** `kts server-stop`: starts a controlled shutdown of the current user's nodes. */

import { resolve } from 'node:path';
import { EXIT } from '../../base/kts-error.ts';
import { Command, type StrictFailure } from '../../cli/command.ts';
import { CommandError } from '../../cli/command-error.ts';
import {
  hostNodeIdOf,
  type KtsProcess,
  ktsNodes,
  ktsProcesses,
  nodeArguments,
  propertiesArgumentOf,
  propertiesPathOf,
} from '../../cli/nodes/kts-processes.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { nodeFollowedFiles } from '../../runtime/files/followed-files.ts';
import { ownProcesses, terminate } from '../../runtime/node/node-children.ts';
import { serverStopTable } from './options.ts';

/** The default id is given as broker.id, so that an explicit node.id or broker.id overrides it. */
const DEFAULTS = [
  ['process.roles', 'broker,controller'],
  ['broker.id', '1'],
] as const;

export default class ServerStop extends Command<readonly number[]> {
  static readonly table = serverStopTable;

  static strictFailure(error: CommandError): StrictFailure {
    return { out: `${error.strictText}\n`, exitCode: 1 };
  }

  async run(): Promise<readonly number[]> {
    const role = this.options.value('process-role');
    const nodeId = this.options.integer('node-id');
    const nodes = this.#named(ktsNodes(ownProcesses())).filter((node) => this.#matches(node, role, nodeId));
    if (nodes.length === 0) {
      this.#rejectAddedBroker(nodeId);
      const kind = [
        nodeId === undefined ? '' : ` with node.id=${nodeId}`,
        role === undefined ? '' : ` with the ${role} role`,
      ].join('');
      throw new CommandError(`this user has no running node${kind}`, {
        stage: 'run',
        exitCode: EXIT.notFound,
        strictText: 'No kafka server to stop',
        hint: kind === '' ? 'start one with kts server-start' : 'list the running nodes with kts jps',
      });
    }
    const stopped = this.#dryRun ? nodes : nodes.filter(({ pid }) => terminate(pid));
    return stopped.map(({ pid }) => pid);
  }

  /** Every argument must name a running node, or none is stopped. */
  #named(running: readonly KtsProcess[]): readonly KtsProcess[] {
    const { words } = this.options;
    if (this.strict || words.length === 0) return running;
    const matches = words.map((word) => running.filter((node) => this.#isNamedBy(node, word)));
    const unknown = words.find((_, at) => matches[at]?.length === 0);
    if (unknown === undefined) return running.filter((node) => matches.some((nodes) => nodes.includes(node)));
    this.#rejectAddedBroker(unknown);
    throw new CommandError(`this user has no running node with the id or properties file '${unknown}'`, {
      stage: 'run',
      exitCode: EXIT.notFound,
      hint: 'kts jps -- -m lists the running nodes, and kts server-stop without arguments stops all of them',
    });
  }

  #rejectAddedBroker(id: number | string | undefined): void {
    const broker = ktsProcesses(ownProcesses()).find(({ words }) => words.includes(`node.id=${id}`));
    const hostId = broker && hostNodeIdOf(broker);
    if (hostId === undefined) return;
    throw new CommandError(`broker ${id} is run by node ${hostId}, and cannot be stopped alone`, {
      stage: 'run',
      exitCode: EXIT.refused,
      hint: `kts server-stop ${hostId} stops all brokers of that node`,
    });
  }

  #isNamedBy(node: KtsProcess, word: string): boolean {
    if (/^\d+$/.test(word)) return this.#matches(node, undefined, Number(word));
    const path = propertiesPathOf(node);
    // A script may repeat the relative path of the start in another directory.
    if (this.context.runtime.files.statSync(word) === null && propertiesArgumentOf(node) === word) return true;
    // Installations are often reached through a link such as /opt/kafka.
    const { realPath } = nodeFollowedFiles;
    return path !== undefined && realPath(path) === realPath(resolve(word));
  }

  get #dryRun(): boolean {
    return this.options.has('dry-run');
  }

  #matches(node: KtsProcess, role: string | undefined, nodeId: number | undefined): boolean {
    if (role === undefined && nodeId === undefined) return true;
    const properties = this.#propertiesOf(node);
    const roles = properties
      .get('process.roles')
      ?.split(',')
      .map((word) => word.trim());
    if (role !== undefined && !roles?.includes(role)) return false;
    return nodeId === undefined || Number(properties.get('node.id') ?? properties.get('broker.id')) === nodeId;
  }

  /** Returns the properties from a running node's file and command line, or an empty map if the file cannot be read. */
  #propertiesOf(node: KtsProcess): Map<string, string> {
    const given = nodeArguments(node, this.context.runtime.files);
    return new Map(given === undefined ? [] : [...DEFAULTS, ...(given.fileProperties ?? []), ...given.overrides]);
  }

  override async show(pids: readonly number[]): Promise<Shown> {
    return { data: { dryRun: this.#dryRun, pids }, sheets: [] };
  }

  render(pids: readonly number[]): void {
    if (this.#dryRun) for (const pid of pids) this.print(`Would stop the node with pid ${pid}.`);
    else if (!this.strict) this.report(`asked ${pids.join(', ')} to stop`);
  }
}
