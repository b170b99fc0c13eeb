package adapter;

import java.util.OptionalInt;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.LogOffsetMetadata;

/** Stands in for a node's KafkaRaftManager with its log and client, and for its MetadataLoader. */
record RaftStandIn(KtsNode node) {
  public Object raftLog() {
    return this;
  }

  public Object client() {
    return this;
  }

  public LeaderAndEpoch leaderAndEpoch() {
    int leader = node.metrics.value("kafka_server_raftmetrics_current_leader").orElse(-1L).intValue();
    int epoch = node.metrics.value("kafka_server_raftmetrics_current_epoch").orElse(0L).intValue();
    return new LeaderAndEpoch(leader < 0 ? OptionalInt.empty() : OptionalInt.of(leader), epoch);
  }

  public LogOffsetMetadata endOffset() {
    return new LogOffsetMetadata(node.metadata.endOffset());
  }

  /** The harness waits for every broker's offset, including those of stopped brokers. */
  public long lastAppliedOffset() {
    return node.isRunning() ? node.metadata.image().offset() : Long.MAX_VALUE;
  }
}
