package adapter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/** Reads a node's Prometheus endpoint. */
final class NodeMetrics {
  static final String PORT_KEY = "kts.metrics.port";
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

  record Sample(Map<String, String> labels, double value) {}

  final int port;
  private final KtsNode node;

  NodeMetrics(KtsNode node) {
    this.node = node;
    try {
      port = Ports.release(Ports.bind(0));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Optional<Long> value(String name) {
    return value(name, Map.of());
  }

  Optional<Long> value(String name, Map<String, String> labels) {
    return samples(name)
        .filter(sample -> sample.labels().entrySet().containsAll(labels.entrySet()))
        .findFirst()
        .map(sample -> (long) sample.value());
  }

  Stream<Sample> samples(String name) {
    return page().lines().filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{")).map(line -> {
      var labels = LABEL.matcher(line).results().collect(Collectors.toMap(m -> m.group(1), m -> m.group(2)));
      return new Sample(labels, Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)));
    });
  }

  /** An HTTP client would start threads, which the tests report as leaks. */
  private String page() {
    if (!node.isRunning()) return "";
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(Utils.utf8("GET /metrics HTTP/1.0\r\nHost: localhost\r\n\r\n"));
      return Utils.utf8(socket.getInputStream().readAllBytes());
    } catch (IOException e) {
      if (!node.isRunning()) return "";
      throw new UncheckedIOException(e);
    }
  }
}
