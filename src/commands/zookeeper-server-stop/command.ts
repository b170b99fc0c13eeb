/** `kts zookeeper-server-stop`: stops this user's controllers that replace ZooKeeper. */
import { ensembleMembers } from '../../addons/zookeeper/ensemble-processes.ts';
import { EXIT } from '../../base/kts-error.ts';
import { Command, type StrictFailure } from '../../cli/command.ts';
import { CommandError } from '../../cli/command-error.ts';
import { ownProcesses, terminate } from '../../runtime/node/node-children.ts';
import { zookeeperServerStopTable } from './options.ts';

export default class ZookeeperServerStop extends Command<readonly number[]> {
  static readonly table = zookeeperServerStopTable;

  static strictFailure(error: CommandError): StrictFailure {
    return { out: `${error.strictText}\n`, exitCode: 1 };
  }

  async run(): Promise<readonly number[]> {
    const stopped = ensembleMembers(ownProcesses()).filter(({ pid }) => terminate(pid));
    if (stopped.length > 0) return stopped.map(({ pid }) => pid);
    throw new CommandError('no controller that replaces ZooKeeper is running', {
      stage: 'run',
      exitCode: EXIT.notFound,
      strictText: 'No zookeeper server to stop',
      hint: 'start one with kts zookeeper-server-start',
    });
  }

  render(pids: readonly number[]): void {
    if (!this.strict) this.report(`asked ${pids.join(', ')} to stop`);
  }
}
