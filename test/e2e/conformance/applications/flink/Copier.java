import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Copies the topic "numbers" to "copies" through Flink's sink, exactly once: transactions are committed with the checkpoints. A
 * restart resumes from the latest complete checkpoint.
 *
 * Arguments: HOST:PORT, a directory for checkpoints.
 */
public final class Copier {
  public static void main(String[] args) throws Exception {
    Path checkpoints = Files.createDirectories(Path.of(args[1]));
    Configuration configuration = new Configuration();
    configuration.setString("execution.checkpointing.interval", "500ms");
    configuration.setString("execution.checkpointing.dir", checkpoints.toUri().toString());
    configuration.setString("execution.checkpointing.storage", "filesystem");
    configuration.setString("execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION");
    configuration.setString("execution.checkpointing.num-retained", "3");
    configuration.setString("restart-strategy.type", "fixed-delay");
    configuration.setString("restart-strategy.fixed-delay.attempts", "1000");
    configuration.setString("restart-strategy.fixed-delay.delay", "500ms");
    configuration.setString("taskmanager.memory.network.min", "8mb");
    configuration.setString("taskmanager.memory.network.max", "8mb");
    latest(checkpoints).ifPresent(path -> configuration.setString("execution.state-recovery.path", path.toUri().toString()));

    StreamExecutionEnvironment environment = StreamExecutionEnvironment.createLocalEnvironment(2, configuration);
    KafkaSource<String> source = KafkaSource.<String>builder()
        .setBootstrapServers(args[0]).setTopics("numbers").setGroupId("copier")
        .setProperty("isolation.level", "read_committed")
        .setValueOnlyDeserializer(new SimpleStringSchema()).build();
    KafkaSink<String> sink = KafkaSink.<String>builder()
        .setBootstrapServers(args[0])
        .setRecordSerializer(KafkaRecordSerializationSchema.<String>builder()
            .setTopic("copies").setValueSerializationSchema(new SimpleStringSchema()).build())
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
        .setTransactionalIdPrefix("copier")
        .setProperty("transaction.timeout.ms", "600000").build();
    environment.fromSource(source, WatermarkStrategy.noWatermarks(), "numbers").uid("numbers")
        .sinkTo(sink).uid("copies");
    environment.execute("copier");
  }

  private static Optional<Path> latest(Path checkpoints) throws IOException {
    try (Stream<Path> files = Files.walk(checkpoints)) {
      return files.filter(file -> file.endsWith("_metadata"))
          .max(Comparator.comparingLong(file -> file.toFile().lastModified())).map(Path::getParent);
    }
  }
}
