/** `kts zk-server`: zkServer.sh. */
import { ZkServer } from '../../zookeeper/tools/zk-server.ts';

export default ZkServer;
