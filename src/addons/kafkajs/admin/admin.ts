/** The object that `kafka.admin()` returns. Every method checks its arguments first, and connects if necessary. */
import { Connection } from '../connection/connection.ts';
import { ADMIN_EVENTS, Emitter } from '../events.ts';
import type { Admin, AdminConfig } from '../types/admin.ts';
import type { KafkaConfig, Logger } from '../types/config.ts';
import { aclMethods } from './acls.ts';
import { configMethods } from './configs.ts';
import { groupMethods } from './groups.ts';
import { groupOffsetMethods, topicOffsetMethods } from './offsets.ts';
import { reassignmentMethods } from './reassignments.ts';
import { topicMethods } from './topics.ts';

export function createAdmin(client: KafkaConfig, config: AdminConfig, rootLogger: Logger): Admin {
  const logger = rootLogger.namespace('Admin');
  const emitter = new Emitter('admin', ADMIN_EVENTS, logger);
  const connection = new Connection(
    client,
    { retry: config.retry, allowAutoTopicCreation: false },
    emitter,
    rootLogger,
  );
  return {
    events: ADMIN_EVENTS,
    on: emitter.on,
    logger: () => logger,
    connect: async () => {
      await connection.open();
      emitter.emit('CONNECT');
    },
    disconnect: async () => {
      connection.close();
      emitter.emit('DISCONNECT');
    },
    describeCluster: () =>
      connection.use(async (cluster) => {
        const { brokers, controllerId, clusterId } = await cluster.refresh([]);
        return {
          brokers: brokers.map(({ nodeId, host, port }) => ({ nodeId, host, port })),
          controller: controllerId < 0 ? null : controllerId,
          clusterId: clusterId as string,
        };
      }),
    ...topicMethods(connection),
    ...reassignmentMethods(connection),
    ...topicOffsetMethods(connection, logger),
    ...groupOffsetMethods(connection),
    ...groupMethods(connection),
    ...configMethods(connection),
    ...aclMethods(connection),
  };
}
