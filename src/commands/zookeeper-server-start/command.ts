/** `kts zookeeper-server-start`: starts a controller from a ZooKeeper configuration file. */
import { ENSEMBLE_CLASS } from '../../addons/zookeeper/ensemble-processes.ts';
import type { Logger } from '../../base/logger.ts';
import { usageError } from '../../cli/command-error.ts';
import type { ToolTable } from '../../cli/options/table.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import ServerStart from '../server-start/command.ts';
import { zookeeperServerStartTable } from './options.ts';

const USAGE = 'USAGE: zookeeper-server-start.sh [-daemon] zookeeper.properties';

export default class ZookeeperServerStart extends ServerStart {
  static override readonly table: ToolTable = zookeeperServerStartTable;
  protected override readonly nodeClass = ENSEMBLE_CLASS;
  protected override readonly outputName = 'zookeeper.out';
  protected override readonly logName = 'zookeeper.log';

  /** Unlike server-start, this command has no default configuration, except from the variables of a container. */
  protected override async defaultFile(): Promise<string> {
    const { env, runtime } = this.context;
    if (this.strict || !env['KTS_CONTAINER'])
      throw usageError('missing configuration file', 'specify a zoo.cfg', USAGE);
    const { IMAGE_ZOO_CONFIG, writeZooFiles } = await import('../../addons/zookeeper/config/zoo-environment.ts');
    try {
      writeZooFiles(env, runtime.files);
    } catch (error) {
      throw (await import('../server-start/directory-errors.ts')).explainDirectoryError(error);
    }
    return IMAGE_ZOO_CONFIG;
  }

  protected override async nodeConfig(
    file: string,
    overrides: ReadonlyMap<string, string>,
    logger: Logger,
  ): Promise<BrokerConfig> {
    const { prepareEnsembleMember } = await import('../../addons/zookeeper/prepare-node.ts');
    return prepareEnsembleMember(
      { path: file, overrides, hostname: nodeProcesses.hostname },
      this.context.runtime,
      logger,
    );
  }

  protected override async noteOf(path: string): Promise<string> {
    const { readZooConfig } = await import('../../addons/zookeeper/config/zoo-config.ts');
    return readZooConfig({ path, hostname: nodeProcesses.hostname }, this.context.runtime.files).note;
  }
}
