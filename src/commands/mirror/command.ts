/** `kts mirror`: runs a mirror between two clusters, reports on it, and ends it. */

import { Command } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { connectAdmin } from '../../cli/connection/connect.ts';
import type { Shown } from '../../cli/show/shown.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { printInventory } from '../shared/inventory-table.ts';
import { connectTarget } from '../shared/target-cluster.ts';
import { status, verify } from './inspect.ts';
import type { Result } from './invocation.ts';
import { offsets } from './offsets.ts';
import { mirrorTable } from './options.ts';
import { cutover, run } from './run.ts';

const SUBCOMMANDS = { run, status, verify, cutover, offsets };
const CLIENT_ID = 'kts-mirror';

export default class MirrorCommand extends Command<Result> {
  static readonly table = mirrorTable;
  /** Only `status` has --watch. */
  static readonly canAlwaysWatch = true;

  async run(): Promise<Result> {
    const { context, options } = this;
    const target = await connectTarget(context, options, CLIENT_ID);
    if (target === undefined)
      throw usageError('missing target cluster', 'add --to-bootstrap-server HOST:PORT or --to-profile NAME');
    let source: ClusterClient | undefined;
    const connectSource = async (): Promise<ClusterClient> => {
      source = await connectAdmin(context, options, 'missing --bootstrap-server', {}, CLIENT_ID);
      return source;
    };
    try {
      const name = options.valueOrDefault('name') as string;
      const result = await SUBCOMMANDS[options.subcommand as keyof typeof SUBCOMMANDS]({
        context,
        options,
        name,
        target,
        connectSource,
      });
      this.exitCode = result.exitCode;
      return result;
    } finally {
      source?.close();
      target.cluster.close();
    }
  }

  render({ lines, inventory = [] }: Result): void {
    for (const line of lines) this.print(line);
    printInventory(this.context, inventory);
  }

  override async show({ shown }: Result): Promise<Shown | undefined> {
    return shown;
  }
}
