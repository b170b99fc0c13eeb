import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.BackOff;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.retrytopic.RetryTopicHeaders;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.backoff.FixedBackOff;

/** Fails every record of the topics spring.*, and describes the dead letters of kts.* in the topic "read". Argument: the brokers. */
@Configuration
@EnableKafka
public class Failures {
  static Map<String, Object> properties;

  public static void main(String[] arguments) {
    properties = Map.of("bootstrap.servers", arguments[0], "auto.offset.reset", "earliest");
    new AnnotationConfigApplicationContext(Failures.class, Listeners.class);
  }

  @Bean
  KafkaAdmin admin() {
    return new KafkaAdmin(properties);
  }

  @Bean
  ThreadPoolTaskScheduler taskScheduler() {
    return new ThreadPoolTaskScheduler();
  }

  @Bean
  KafkaTemplate<String, String> defaultRetryTopicKafkaTemplate() {
    return new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(properties, new StringSerializer(), new StringSerializer()));
  }

  @Bean
  ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(KafkaTemplate<String, String> template) {
    var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
    factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(properties, new StringDeserializer(), new StringDeserializer()));
    factory.setCommonErrorHandler(new DefaultErrorHandler(new DeadLetterPublishingRecoverer(template), new FixedBackOff(0, 0)));
    return factory;
  }

  public record Listeners(KafkaTemplate<String, String> template) {
    @KafkaListener(topics = "spring.plain", groupId = "spring.plain")
    public void plain(String value) {
      throw new IllegalStateException("declined");
    }

    @RetryableTopic(attempts = "2", backOff = @BackOff(delay = 100))
    @KafkaListener(topics = "spring.single", groupId = "spring.single")
    public void single(String value) {
      plain(value);
    }

    @RetryableTopic(attempts = "3", backOff = @BackOff(delay = 100))
    @KafkaListener(topics = "spring.fixed", groupId = "spring.fixed")
    public void fixed(String value) {
      plain(value);
    }

    @RetryableTopic(attempts = "4", backOff = @BackOff(delay = 100, multiplier = 2, maxDelay = 200))
    @KafkaListener(topics = "spring.growing", groupId = "spring.growing")
    public void growing(String value) {
      plain(value);
    }

    @KafkaListener(topics = "kts.growing-dlt", groupId = "reader")
    public void read(
        @Header(KafkaHeaders.DLT_ORIGINAL_TOPIC) String topic,
        @Header(KafkaHeaders.DLT_ORIGINAL_PARTITION) int partition,
        @Header(KafkaHeaders.DLT_ORIGINAL_OFFSET) long offset,
        @Header(KafkaHeaders.DLT_ORIGINAL_TIMESTAMP) long timestamp,
        @Header(KafkaHeaders.DLT_ORIGINAL_CONSUMER_GROUP) String group,
        @Header(KafkaHeaders.DLT_EXCEPTION_FQCN) String exception,
        @Header(KafkaHeaders.EXCEPTION_MESSAGE) String message,
        @Header(RetryTopicHeaders.DEFAULT_HEADER_ATTEMPTS) byte[] attempts,
        @Header(RetryTopicHeaders.DEFAULT_HEADER_ORIGINAL_TIMESTAMP) byte[] first) {
      template.send("read", "%s %d %d %d %s %s %s %d %d".formatted(
          topic, partition, offset, timestamp, group, exception, message, ByteBuffer.wrap(attempts).getInt(), new BigInteger(first)));
    }
  }
}
