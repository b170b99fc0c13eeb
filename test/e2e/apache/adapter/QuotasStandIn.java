package adapter;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.internals.Sanitizer;
import org.apache.kafka.server.quota.ClientQuotaManager;
import org.apache.kafka.server.quota.ClientRequestQuotaManager;
import org.apache.kafka.server.quota.ControllerMutationQuotaManager;
import org.apache.kafka.server.quota.QuotaFactory;
import org.apache.kafka.server.quota.ReplicationQuotaManager;
import scala.Option;

/**
 * Stands in for a node's quota managers and ConnectionQuotas. The limits come from the node's metadata, so a test can
 * wait for them. Throttle times come from the node's metrics.
 */
record QuotasStandIn(KtsNode node, ServerStandIn server) {
  QuotaFactory.QuotaManagers managers() {
    var replication = StandIn.of(ReplicationQuotaManager.class, new Object());
    return new QuotaFactory.QuotaManagers(
        StandIn.of(ClientQuotaManager.class, manager("consumer_byte_rate")),
        StandIn.of(ClientQuotaManager.class, manager("producer_byte_rate")),
        StandIn.of(ClientRequestQuotaManager.class, manager("request_percentage")),
        StandIn.of(ControllerMutationQuotaManager.class, manager("controller_mutation_rate")),
        replication,
        replication,
        replication,
        Optional.empty());
  }

  private Object manager(String key) {
    return new Object() {
      public Quota quota(Object user, String clientId) {
        var name = user instanceof KafkaPrincipal principal ? principal.getName() : (String) user;
        var entities = new ArrayList<Map<String, String>>();
        for (var userPart : byPrecedence("user", name)) {
          for (var entity : byPrecedence("client-id", clientId)) {
            entity.putAll(userPart);
            entities.add(entity);
          }
        }
        return Quota.upperBound(firstLimit(entities, key).orElse((double) Long.MAX_VALUE));
      }
    };
  }

  public int maxConnectionsPerIpForIp(InetAddress address) {
    return (int) maxConnectionsPerIpOverrideForIp(address).getOrElse(() -> server.config().maxConnectionsPerIp());
  }

  public Option<Object> maxConnectionsPerIpOverrideForIp(InetAddress address) {
    return Option.apply(server.config().maxConnectionsPerIpOverrides().get(address.getHostName()));
  }

  public int connectionRateForIp(InetAddress address) {
    var limit = firstLimit(byPrecedence("ip", address.getHostAddress()), "connection_creation_rate");
    return limit.map(Double::intValue).orElse(Integer.MAX_VALUE);
  }

  /** The entity with this name, the default entity, and the entity without this type. */
  private static List<Map<String, String>> byPrecedence(String type, String name) {
    var defaultEntity = new HashMap<String, String>();
    defaultEntity.put(type, null);
    return List.of(new HashMap<>(Map.of(type, name)), defaultEntity, new HashMap<>());
  }

  private Optional<Double> firstLimit(List<Map<String, String>> entities, String key) {
    var stored = node.metadata.image().clientQuotas().entities();
    return entities.stream()
        .map(entity -> stored.get(new ClientQuotaEntity(entity)))
        .filter(quotas -> quotas != null && quotas.quotas().containsKey(key))
        .map(quotas -> quotas.quotas().get(key))
        .findFirst();
  }

  /** A registry with the throttle time of every measured client. As in Kafka, it is NaN without throttling. */
  Metrics metrics() {
    var registry = new Metrics();
    Stream.of("byte_rate", "request_time")
        .flatMap(usage -> node.metrics.samples("kafka_server_quota_" + usage))
        .map(NodeMetrics.Sample::labels)
        .forEach(labels -> {
          var user = Sanitizer.sanitize(labels.getOrDefault("user", ""));
          var tags = Map.of("user", user, "client-id", labels.getOrDefault("clientId", ""));
          registry.addMetric(registry.metricName("throttle-time", labels.get("resource"), tags), throttleTime(labels));
        });
    return registry;
  }

  /** Tests read this metric after every record. A request for each would slow a client down to below its quota. */
  private Measurable throttleTime(Map<String, String> labels) {
    return new Measurable() {
      private long expiryMs;
      private Optional<Long> cached;

      @Override
      public double measure(MetricConfig config, long nowMs) {
        if (nowMs >= expiryMs) {
          cached = node.metrics.value("kafka_server_quota_throttle_time", labels);
          expiryMs = nowMs + 500;
        }
        return cached.map(Long::doubleValue).orElse(Double.NaN);
      }
    };
  }
}
