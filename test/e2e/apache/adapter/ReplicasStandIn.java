package adapter;

import kafka.cluster.Partition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.server.HostedPartition;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** Stands in for the read operations of a broker's ReplicaManager and its partitions. */
record ReplicasStandIn(KtsNode node, ServerStandIn server) {
  public Object metadataCache() {
    return server.metadataCache();
  }

  public LogsStandIn logManager() {
    return new LogsStandIn(node, server);
  }

  public Option<UnifiedLog> localLog(TopicPartition partition) {
    return Option.apply(logManager().getLog(partition).orElse(null));
  }

  public Option<UnifiedLog> getLog(TopicPartition partition) {
    return localLog(partition);
  }

  public UnifiedLog localLogOrException(TopicPartition partition) {
    return localLog(partition).get();
  }

  public HostedPartition<Partition> getPartition(TopicPartition partition) {
    var online = onlinePartition(partition);
    return online.isEmpty() ? new HostedPartition.None<>() : new HostedPartition.Online<>(online.get());
  }

  public Option<Partition> onlinePartition(TopicPartition partition) {
    if (!node.isRunning() || registration(partition) == null || localLog(partition).isEmpty()) return Option.empty();
    return Option.apply(StandIn.of(Partition.class, new Object() {
      public int getLeaderEpoch() {
        return registration(partition).leaderEpoch;
      }

      public Object leaderReplicaIdOpt() {
        return Option.apply(registration(partition).leader);
      }

      public Object leaderLogIfLocal() {
        return registration(partition).leader == server.brokerId() ? localLog(partition) : Option.empty();
      }

      public Object inSyncReplicaIds() {
        return CollectionConverters.asScala(Replicas.toList(registration(partition).isr)).toSet();
      }
    }));
  }

  private PartitionRegistration registration(TopicPartition partition) {
    var topic = node.metadata.image().topics().getTopic(partition.topic());
    return topic == null ? null : topic.partitions().get(partition.partition());
  }
}
