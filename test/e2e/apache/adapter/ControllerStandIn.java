package adapter;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.controller.ResultOrError;

/** Stands in for Kafka's Controller. */
record ControllerStandIn(KtsNode node) {
  public boolean isActive() {
    return node.metrics.value("kafka_controller_kafkacontroller_activecontrollercount").orElse(0L) == 1;
  }

  public Object waitForReadyBrokers(int count) throws InterruptedException {
    while (unfencedBrokers() < count) Thread.sleep(20);
    return CompletableFuture.completedFuture(null);
  }

  private long unfencedBrokers() {
    return node.metadata.image().cluster().brokers().values().stream().filter(broker -> !broker.fenced()).count();
  }

  public Object incrementalAlterConfigs(
      Object context,
      Map<ConfigResource, Map<String, Map.Entry<AlterConfigOp.OpType, String>>> changes,
      boolean validateOnly,
      boolean isForwarded)
      throws IOException {
    var operations = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
    changes.forEach((resource, keys) -> keys.forEach((key, change) -> operations
        .computeIfAbsent(resource, unused -> new ArrayList<>())
        .add(new AlterConfigOp(new ConfigEntry(key, change.getValue()), change.getKey()))));
    var request = new IncrementalAlterConfigsRequest.Builder(changes.keySet(), operations, validateOnly);
    Requests.sendToController(node, request);
    return CompletableFuture.completedFuture(Map.of());
  }

  public Object findAllTopicIds(Object context) {
    return CompletableFuture.completedFuture(new HashMap<>(node.metadata.image().topics().topicNameToIdView()));
  }

  public Object findTopicIds(Object context, Collection<String> names) {
    var results = new HashMap<String, ResultOrError<Uuid>>();
    for (var name : names) {
      var topic = node.metadata.image().topics().getTopic(name);
      if (topic == null) results.put(name, new ResultOrError<>(Errors.UNKNOWN_TOPIC_OR_PARTITION, name));
      else results.put(name, new ResultOrError<>(topic.id()));
    }
    return CompletableFuture.completedFuture(results);
  }
}
