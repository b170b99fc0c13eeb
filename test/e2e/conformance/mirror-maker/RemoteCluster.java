import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.connect.mirror.RemoteClusterUtils;

/** Prints what Kafka's RemoteClusterUtils finds about cluster A. Arguments: the target's address, then groups. */
public class RemoteCluster {
  public static void main(String[] args) throws Exception {
    Map<String, Object> properties = new HashMap<>(Map.of("bootstrap.servers", args[0]));
    System.out.println("upstream " + new TreeSet<>(RemoteClusterUtils.upstreamClusters(properties)));
    System.out.println("hops " + RemoteClusterUtils.replicationHops(properties, "A"));
    for (int at = 1; at < args.length; at++) {
      String group = args[at];
      RemoteClusterUtils.translateOffsets(properties, "A", group, Duration.ofSeconds(60))
          .forEach((partition, offset) -> System.out.println(group + " " + partition + " " + offset.offset()));
    }
  }
}
