/** The node configuration for the requests, shared by kts and Apache Kafka. */
import { jaasText, ROOT } from './users.ts';

export const USERS_LISTENER = 'USERS';

/** Excludes listeners and directories, which each node sets itself. */
export const PERMISSIONS_PROPERTIES: Readonly<Record<string, string>> = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  // The node itself connects over an unauthenticated listener.
  'super.users': `User:${ROOT};User:ANONYMOUS`,
  'sasl.enabled.mechanisms': 'PLAIN',
  [`listener.name.${USERS_LISTENER.toLowerCase()}.plain.sasl.jaas.config`]: jaasText(),
  'delegation.token.secret.key': 'secret',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
};
