import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Members of a share group, one per thread, until the process is killed: BOOTSTRAP TOPIC COUNT. The group is named after the
 * topic. They print `offset deliveryCount value` of each record and accept it; records that begin with "poison" cannot be
 * processed, so they are released.
 */
public final class ShareMembers {
  public static void main(String[] args) throws InterruptedException {
    for (int i = 0; i < Integer.parseInt(args[2]); i++) new Thread(() -> run(args[0], args[1])).start();
  }

  private static void run(String bootstrap, String topic) {
    Map<String, Object> properties =
        Map.of(
            "bootstrap.servers", bootstrap,
            "group.id", topic,
            "share.acknowledgement.mode", "explicit",
            "max.poll.records", 20);
    try (var consumer =
        new KafkaShareConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (true) {
        for (var record : consumer.poll(Duration.ofMillis(500))) {
          System.out.println(record.offset() + " " + record.deliveryCount().get() + " " + record.value());
          boolean isPoison = record.value().startsWith("poison");
          consumer.acknowledge(record, isPoison ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
        }
      }
    }
  }
}
