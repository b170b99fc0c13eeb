package adapter;

import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/** Stands in for the read operations of a broker's LogManager and its logs. */
record LogsStandIn(KtsNode node, ServerStandIn server) {
  public List<File> liveLogDirs() {
    return node.config.logDirs().stream().map(File::new).toList();
  }

  public Optional<UnifiedLog> getLog(TopicPartition partition) {
    return getLog(partition, false);
  }

  public Optional<UnifiedLog> getLog(TopicPartition partition, boolean isFuture) {
    var name = Pattern.quote(partition.toString()) + (isFuture ? "\\..*-future" : "");
    return liveLogDirs().stream()
        .map(File::listFiles)
        .filter(Objects::nonNull)
        .flatMap(Arrays::stream)
        .filter(directory -> directory.getName().matches(name))
        .findFirst()
        .map(File::getAbsoluteFile)
        .map(directory -> StandIn.of(UnifiedLog.class, new Log(this, partition, directory, isFuture)));
  }

  private record Log(LogsStandIn logs, TopicPartition topicPartition, File dir, boolean isFuture) {
    public String parentDir() {
      return dir.getParent();
    }

    /** Tests poll this object to learn that a topic config has reached the broker. */
    public LogConfig config() {
      var overrides = new Properties();
      overrides.putAll(logs.node.metadata.configs(ConfigResource.Type.TOPIC, topicPartition.topic()));
      return LogConfig.fromProps(logs.server.config().extractLogConfigMap(), overrides);
    }

    public long size() {
      return gauge("size");
    }

    public long logStartOffset() {
      return gauge("logstartoffset");
    }

    public long logEndOffset() {
      return gauge("logendoffset");
    }

    public int numberOfSegments() {
      return (int) gauge("numlogsegments");
    }

    private long gauge(String name) {
      if (isFuture || !logs.node.isRunning()) throw new Unsupported("reads a log that has no metrics");
      var labels = Map.of("topic", topicPartition.topic(), "partition", Integer.toString(topicPartition.partition()));
      return logs.node.metrics.value("kafka_log_log_" + name, labels).orElse(-1L);
    }
  }
}
