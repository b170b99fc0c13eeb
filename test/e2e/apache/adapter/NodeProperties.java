package adapter;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;

/** Turns the configuration that a harness prepared for a Java node into the properties of a kts process. */
final class NodeProperties {
  static Map<String, String> givenIn(KafkaConfig config) {
    var given = new TreeMap<String, String>();
    config.originals().forEach((key, value) -> {
      if (value != null) given.put(key, text(value));
    });
    return given;
  }

  private static String text(Object value) {
    if (value instanceof Password password) return password.value();
    if (value instanceof Class<?> type) return type.getName();
    if (!(value instanceof Collection<?> items)) return value.toString();
    return items.stream().map(NodeProperties::text).collect(Collectors.joining(","));
  }

  static Properties of(KtsNode node) throws IOException {
    var values = new TreeMap<>(node.given);
    Principals.configure(node, values);
    Plugins.replace(values);
    setListeners(node, values);
    setVoters(values);
    if (!values.containsKey("log.dir")) values.putIfAbsent("log.dirs", node.config.metadataLogDir());
    // Some tests turn share state off, and then have too few brokers for its topic. kts always stores the state.
    if (values.getOrDefault("group.share.persister.class.name", "default").matches("|.*NoOp.*")) {
      for (var key : List.of("replication.factor", "min.isr", "num.partitions")) {
        values.putIfAbsent("share.coordinator.state.topic." + key, "1");
      }
    }
    var properties = new Properties();
    properties.putAll(values);
    return properties;
  }

  /** Gives every listener a reserved port, which it keeps across restarts. */
  private static void setListeners(KtsNode node, Map<String, String> values) throws IOException {
    for (var listener : values.get("listeners").split(",")) {
      var name = nameOf(listener);
      if (node.ports.containsKey(name)) continue;
      // The harness may already hold a socket for this listener, and have told other nodes its port.
      var channel = node.shared.socketFactory().openServerSocket(name, new InetSocketAddress("localhost", 0), 1, -1);
      node.ports.put(name, Ports.release(channel));
    }
    // Other nodes would connect to such an address.
    if (!values.getOrDefault("advertised.listeners", "").matches("([\\w ]+://localhost:\\d+,?)*")) {
      throw new Unsupported("advertises another host");
    }
    for (var key : List.of("listeners", "advertised.listeners")) {
      values.computeIfPresent(key, (unused, listeners) -> Arrays.stream(listeners.split(","))
          .map(listener -> listener.split(":")[0].trim() + "://localhost:" + node.ports.get(nameOf(listener)))
          .collect(Collectors.joining(",")));
    }
  }

  private static String nameOf(String listener) {
    return ListenerName.normalised(listener.split(":")[0].trim()).value();
  }

  /** The Scala harness has one controller, and passes its port to the brokers in memory. */
  private static void setVoters(Map<String, String> values) {
    if (!values.getOrDefault("controller.quorum.voters", "").endsWith(":0")) return;
    var controller = KtsNode.all().stream().filter(KtsNode::isController).findFirst().orElseThrow();
    values.put("controller.quorum.voters", controller.config.nodeId() + "@localhost:" + controller.controllerPort());
  }
}
