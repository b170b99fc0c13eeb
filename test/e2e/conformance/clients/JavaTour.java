/** Typical operations with Kafka's Java client. */
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.serialization.*;

public class JavaTour {
    static final Duration PATIENCE = Duration.ofSeconds(30);
    static String bootstrap;
    static String prefix;
    static List<String> topics;
    static String group;
    static Admin admin;

    interface Work {
        void run() throws Exception;
    }

    static void step(String name, Work work) {
        try {
            work.run();
            System.out.println("ok " + name);
        } catch (Exception | AssertionError error) {
            error.printStackTrace();
            System.out.println("failed " + name + ": " + String.valueOf(error).replaceAll("\\s+", " "));
        }
    }

    static void expect(Object actual, Object expected) {
        if (!Objects.equals(actual, expected)) throw new AssertionError(actual + " instead of " + expected);
    }

    /** Polls for a condition, because Kafka's brokers learn of new topics with a delay. */
    static void until(String what, Callable<Boolean> isDone) throws Exception {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!isDone.call()) {
            if (System.nanoTime() > end) throw new TimeoutException(what + " did not come about");
            Thread.sleep(50);
        }
    }

    static KafkaConsumer<String, String> reading(String groupId) {
        Map<String, Object> settings = new HashMap<>(Map.of(
            "bootstrap.servers", bootstrap, "auto.offset.reset", "earliest", "enable.auto.commit", false,
            "heartbeat.interval.ms", 300));
        if (groupId != null) settings.put("group.id", groupId);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    static KafkaProducer<String, String> writing(String codec) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "compression.type", codec, "linger.ms", 20);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    static List<ConsumerRecord<String, String>> read(KafkaConsumer<String, String> consumer, int count) throws Exception {
        List<ConsumerRecord<String, String>> found = new ArrayList<>();
        until(count + " records", () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(found::add);
            return found.size() >= count;
        });
        return found;
    }

    /** Prints the records for the test to compare. */
    static void compacted(List<String> names) throws Exception {
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", bootstrap, "auto.offset.reset", "earliest", "isolation.level", "read_committed",
            "fetch.max.wait.ms", 50);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(names.stream().map(name -> new TopicPartition(name, 0)).toList());
            until("the last record", () -> {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                    System.out.println("record " + record.topic() + " " + record.offset());
                    if (record.key().equals("end")) return true;
                }
                return false;
            });
        }
    }

    static void makeTopics() throws Exception {
        Map<String, String> configs = Map.of("retention.ms", "86400000");
        admin.createTopics(topics.stream().map(name -> new NewTopic(name, 2, (short) 1).configs(configs)).toList()).all().get();
        admin.createPartitions(Map.of(topics.get(0), NewPartitions.increaseTo(4))).all().get();
    }

    static void listEverything() throws Exception {
        until("the topics", () -> admin.listTopics().names().get().containsAll(topics));
        try (KafkaConsumer<String, String> consumer = reading(null)) {
            until("the partitions", () -> consumer.listTopics().getOrDefault(topics.get(0), List.of()).size() == 4);
        }
    }

    static void describe() throws Exception {
        expect(admin.describeCluster().nodes().get().size(), 1);
        expect(admin.describeTopics(topics).allTopicNames().get().size(), 3);
    }

    static void allCodecs() throws Exception {
        List<String> expected = new ArrayList<>();
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            try (KafkaProducer<String, String> producer = writing(codec)) {
                for (int i = 0; i < 100; i++) {
                    expected.add((codec + " " + i + " ").repeat(10));
                    ProducerRecord<String, String> made = new ProducerRecord<>(topics.get(1), 0, "" + i, expected.get(expected.size() - 1));
                    made.headers().add("codec", codec.getBytes());
                    producer.send(made);
                }
            }
        }
        try (KafkaConsumer<String, String> consumer = reading(null)) {
            consumer.assign(List.of(new TopicPartition(topics.get(1), 0)));
            List<ConsumerRecord<String, String>> records = read(consumer, 500);
            expect(records.stream().map(ConsumerRecord::value).toList(), expected);
            expect(new String(records.get(499).headers().lastHeader("codec").value()), "zstd");
        }
    }

    static void regularExpression() throws Exception {
        try (KafkaProducer<String, String> producer = writing("none")) {
            for (int i : List.of(0, 2)) producer.send(new ProducerRecord<>(topics.get(i), "x")).get();
        }
        try (KafkaConsumer<String, String> consumer = reading(prefix + "-regex")) {
            consumer.subscribe(Pattern.compile(prefix + "-[ac]"));
            expect(read(consumer, 2).stream().map(ConsumerRecord::topic).sorted().toList(), List.of(topics.get(0), topics.get(2)));
        }
    }

    /** Reads and commits on a thread of its own until it is stopped. */
    static class Member {
        final Queue<ConsumerRecord<String, String>> records = new ConcurrentLinkedQueue<>();
        volatile int assigned;
        volatile boolean isStopping;
        final Thread thread = new Thread(() -> {
            try (KafkaConsumer<String, String> consumer = reading(group)) {
                consumer.subscribe(List.of(topics.get(0)));
                while (!isStopping) {
                    ConsumerRecords<String, String> polled = consumer.poll(Duration.ofMillis(100));
                    // Commit before counting records as read, because a rebalance may start at any time.
                    if (!polled.isEmpty()) consumer.commitSync();
                    polled.forEach(records::add);
                    assigned = consumer.assignment().size();
                }
            }
        });

        Member() {
            thread.start();
        }

        void stop() throws Exception {
            isStopping = true;
            thread.join();
        }
    }

    static void rebalance() throws Exception {
        Member first = new Member();
        until("the first record", () -> first.records.size() == 1);
        Member second = new Member();
        until("a share for each", () -> first.assigned == 2 && second.assigned == 2);
        try (KafkaProducer<String, String> producer = writing("none")) {
            for (int i = 0; i < 80; i++) producer.send(new ProducerRecord<>(topics.get(0), i % 4, null, "" + i));
        }
        until("all records", () -> first.records.size() == 41 && second.records.size() == 40);
        expect(admin.describeConsumerGroups(List.of(group)).all().get().get(group).members().size(), 2);
        second.stop();
        first.stop();
    }

    static long committed() throws Exception {
        return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().values().stream()
            .mapToLong(OffsetAndMetadata::offset).sum();
    }

    static void groupOffsets() throws Exception {
        expect(admin.listConsumerGroups().all().get().stream().anyMatch(one -> one.groupId().equals(group)), true);
        expect(committed(), 81L);
        Map<TopicPartition, OffsetAndMetadata> back = new HashMap<>();
        for (int i = 0; i < 4; i++) back.put(new TopicPartition(topics.get(0), i), new OffsetAndMetadata(5));
        admin.alterConsumerGroupOffsets(group, back).all().get();
        expect(committed(), 20L);
        admin.deleteConsumerGroups(List.of(group)).all().get();
    }

    static void offsets() throws Exception {
        TopicPartition partition = new TopicPartition(topics.get(1), 0);
        expect(admin.listOffsets(Map.of(partition, OffsetSpec.latest())).all().get().get(partition).offset(), 500L);
        try (KafkaConsumer<String, String> consumer = reading(null)) {
            expect(consumer.offsetsForTimes(Map.of(partition, 1L)).get(partition).offset(), 0L);
            expect(consumer.offsetsForTimes(Map.of(partition, Long.MAX_VALUE)).get(partition), null);
        }
    }

    static void configs() throws Exception {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, topics.get(1));
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        AlterConfigOp longer = new AlterConfigOp(new ConfigEntry("retention.ms", "5000000"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(topic, List.of(longer))).all().get();
        until("the change", () -> {
            Config described = admin.describeConfigs(List.of(topic)).all().get().get(topic);
            return described.get("retention.ms").value().equals("5000000");
        });
        expect(admin.describeConfigs(List.of(broker)).all().get().get(broker).get("node.id").value(), "1");
    }

    static void acls() throws Exception {
        try {
            admin.describeAcls(AclBindingFilter.ANY).values().get();
        } catch (ExecutionException error) {
            if (!(error.getCause() instanceof SecurityDisabledException)) throw error;
        }
    }

    static void delete() throws Exception {
        admin.deleteRecords(Map.of(new TopicPartition(topics.get(1), 0), RecordsToDelete.beforeOffset(100))).all().get();
        admin.deleteTopics(topics).all().get();
        until("the end of the topics", () -> Collections.disjoint(admin.listTopics().names().get(), topics));
    }

    public static void main(String[] words) {
        bootstrap = words[0];
        prefix = words[1];
        topics = List.of(prefix + "-a", prefix + "-b", prefix + "-c");
        group = prefix + "-group";
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
        step("compacted", () -> compacted(List.of(words).subList(2, words.length)));
        step("make_topics", JavaTour::makeTopics);
        step("list_everything", JavaTour::listEverything);
        step("describe", JavaTour::describe);
        step("all_codecs", JavaTour::allCodecs);
        step("regular_expression", JavaTour::regularExpression);
        step("rebalance", JavaTour::rebalance);
        step("group_offsets", JavaTour::groupOffsets);
        step("offsets", JavaTour::offsets);
        step("configs", JavaTour::configs);
        step("acls", JavaTour::acls);
        step("delete", JavaTour::delete);
        admin.close();
    }
}
