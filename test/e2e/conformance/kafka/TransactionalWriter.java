import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Commits each line of its input in a transaction of its own, and then prints the line: BOOTSTRAP TOPIC. */
public final class TransactionalWriter {
  public static void main(String[] args) throws Exception {
    Map<String, Object> properties = Map.of("bootstrap.servers", args[0], "transactional.id", args[1]);
    try (var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      var input = new BufferedReader(new InputStreamReader(System.in));
      for (String line; (line = input.readLine()) != null; ) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(args[1], line));
        producer.commitTransaction();
        System.out.println(line);
      }
    }
  }
}
