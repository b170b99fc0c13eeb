import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.transaction.KafkaTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * A transactional listener that copies the topic "numbers" to "copies": one transaction for each record, with its offset.
 *
 * Arguments: HOST:PORT.
 */
public final class Copier {
  private static String bootstrapServers;

  public static void main(String[] args) {
    bootstrapServers = args[0];
    new AnnotationConfigApplicationContext(Application.class).registerShutdownHook();
  }

  public static class Listener {
    private final KafkaTemplate<String, String> template;

    Listener(KafkaTemplate<String, String> template) {
      this.template = template;
    }

    @Transactional
    @KafkaListener(id = "copier", topics = "numbers")
    public void copy(String value) {
      template.send("copies", value, value);
    }
  }

  @Configuration
  @EnableKafka
  @EnableTransactionManagement(proxyTargetClass = true)
  public static class Application {
    @Bean
    ProducerFactory<String, String> producerFactory() {
      Map<String, Object> properties = new HashMap<>();
      properties.put("bootstrap.servers", bootstrapServers);
      properties.put("key.serializer", StringSerializer.class);
      properties.put("value.serializer", StringSerializer.class);
      properties.put("transaction.timeout.ms", 10_000);
      DefaultKafkaProducerFactory<String, String> factory = new DefaultKafkaProducerFactory<>(properties);
      factory.setTransactionIdPrefix("copier-");
      return factory;
    }

    @Bean
    KafkaTemplate<String, String> template(ProducerFactory<String, String> factory) {
      return new KafkaTemplate<>(factory);
    }

    @Bean
    KafkaTransactionManager<String, String> transactionManager(ProducerFactory<String, String> factory) {
      return new KafkaTransactionManager<>(factory);
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(
        KafkaTransactionManager<String, String> transactions) {
      Map<String, Object> properties = new HashMap<>();
      properties.put("bootstrap.servers", bootstrapServers);
      properties.put("key.deserializer", StringDeserializer.class);
      properties.put("value.deserializer", StringDeserializer.class);
      properties.put("auto.offset.reset", "earliest");
      properties.put("isolation.level", "read_committed");
      properties.put("session.timeout.ms", 6_000);
      properties.put("heartbeat.interval.ms", 1_000);
      ConcurrentKafkaListenerContainerFactory<String, String> factory = new ConcurrentKafkaListenerContainerFactory<>();
      factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(properties));
      factory.getContainerProperties().setKafkaAwareTransactionManager(transactions);
      return factory;
    }

    @Bean
    Listener listener(KafkaTemplate<String, String> template) {
      return new Listener(template);
    }
  }
}
