/** `kts zk-cli`: zkCli.sh and zookeeper-shell.sh. */
import { ZkCli } from '../../zookeeper/tools/zk-cli.ts';

export default ZkCli;
