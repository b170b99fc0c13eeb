/** `kts zookeeper-server-stop`: zookeeper-server-stop.sh. */
import { ZookeeperServerStop } from '../../zookeeper/tools/zookeeper-server-stop.ts';

export default ZookeeperServerStop;
