import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Prints definitions from Kafka's jars as JSON: `configs`, `errors`, `messages`. Run by scripts/kafka-facts.ts. */
public class KafkaFacts {
    public static void main(String[] args) throws Exception {
        switch (args[0]) {
            case "errors" -> System.out.println(lines(errors()));
            case "messages" -> System.out.println(lines(messages()));
            default -> System.out.println(object(configs()));
        }
    }

    /** The message and record definitions in the jars. */
    static List<String> messages() throws Exception {
        List<String> rows = new ArrayList<>();
        for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!new File(path).getName().startsWith("kafka-")) continue;
            try (ZipFile jar = new ZipFile(path)) {
                for (ZipEntry entry : Collections.list(jar.entries())) {
                    if (!entry.getName().matches("(common/)?(message|metadata)/\\w+\\.json")) continue;
                    String text = new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
                    rows.add(json(new TreeMap<>(Map.of("jar", new File(path).getName(), "text", text))));
                }
            }
        }
        return rows;
    }

    static List<String> errors() {
        List<String> rows = new ArrayList<>();
        for (Errors error : Errors.values()) {
            Exception exception = error.exception();
            Map<String, Object> row = new java.util.LinkedHashMap<>();
            row.put("code", error.code());
            row.put("name", error.name());
            row.put("retriable", exception instanceof RetriableException);
            row.put("exception", exception == null ? null : exception.getClass().getSimpleName());
            rows.add(json(row));
        }
        return rows;
    }

    static Map<String, String> configs() throws Exception {
        Map<String, String> out = new java.util.LinkedHashMap<>();
        out.put("broker", keys(AbstractKafkaConfig.CONFIG_DEF));
        out.put("topic", keys((ConfigDef) hidden(LogConfig.class, "CONFIG")));
        out.put("group", keys((ConfigDef) hidden(GroupConfig.class, "CONFIG_DEF", "CONFIG")));
        out.put("clientMetrics", keys(ClientMetricsConfigs.configDef()));
        out.put("producer", keys(ProducerConfig.configDef()));
        out.put("consumer", keys(ConsumerConfig.configDef()));
        out.put("admin", keys(AdminClientConfig.configDef()));
        out.put("topicSynonyms", json(topicSynonyms()));
        out.put("groupSynonyms", json(groupSynonyms()));
        out.put("updateModes", json(new TreeMap<>(updateModes())));
        return out;
    }

    /** The first of these static fields that exists; releases name them differently. */
    static Object hidden(Class<?> owner, String... names) throws Exception {
        for (String name : names) {
            try {
                var field = owner.getDeclaredField(name);
                field.setAccessible(true);
                return field.get(null);
            } catch (NoSuchFieldException e) {
                continue;
            }
        }
        throw new IllegalStateException("None of " + List.of(names) + " is in " + owner);
    }

    static String keys(ConfigDef definition) {
        List<String> rows = new ArrayList<>();
        for (ConfigDef.ConfigKey key : definition.configKeys().values()) {
            Map<String, Object> row = new java.util.LinkedHashMap<>();
            row.put("name", key.name);
            row.put("type", key.type.name());
            row.put("default", key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : "<required>");
            row.put("importance", key.importance.name());
            row.put("internal", key.internalConfig);
            row.put("validator", key.validator == null ? null : key.validator.toString());
            rows.add(json(row));
        }
        return lines(rows);
    }

    static Map<String, Object> topicSynonyms() throws Exception {
        Map<String, Object> out = new TreeMap<>();
        for (var entry : ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.entrySet()) {
            List<Object> synonyms = new ArrayList<>();
            for (var synonym : entry.getValue()) {
                // The converter maps a string to a string, so its result for 1 is the factor.
                String factor = synonym.converter().apply("1");
                synonyms.add(List.of(synonym.name(), factor));
            }
            out.put(entry.getKey(), synonyms);
        }
        return out;
    }

    static Map<String, Object> groupSynonyms() throws Exception {
        Map<String, Object> out = new TreeMap<>();
        Map<?, ?> synonyms = (Map<?, ?>) hidden(GroupConfig.class, "ALL_GROUP_CONFIG_SYNONYMS");
        synonyms.forEach((name, synonym) -> out.put((String) name, ((Optional<?>) synonym).orElse(null)));
        return out;
    }

    @SuppressWarnings("unchecked")
    static Map<String, String> updateModes() throws Exception {
        for (String owner : List.of("org.apache.kafka.server.config.DynamicBrokerConfig", "kafka.server.DynamicBrokerConfig")) {
            try {
                return (Map<String, String>) Class.forName(owner).getMethod("dynamicConfigUpdateModes").invoke(null);
            } catch (ClassNotFoundException | NoSuchMethodException e) {
                continue;
            }
        }
        throw new IllegalStateException("No class lists which keys can change at run time");
    }

    // JSON, without a library.

    static String lines(List<String> rows) {
        return "[\n" + String.join(",\n", rows) + "\n]";
    }

    static String object(Map<String, String> values) {
        List<String> fields = new ArrayList<>();
        values.forEach((name, value) -> fields.add("\"" + name + "\": " + value));
        return "{\n" + String.join(",\n", fields) + "\n}";
    }

    static String json(Object value) {
        if (value == null || value instanceof Number || value instanceof Boolean) return String.valueOf(value);
        if (value instanceof Collection<?> list) {
            return "[" + String.join(",", list.stream().map(KafkaFacts::json).toList()) + "]";
        }
        if (value instanceof Map<?, ?> map) {
            return "{" + String.join(",", map.entrySet().stream().map(e -> json(e.getKey()) + ":" + json(e.getValue())).toList()) + "}";
        }
        String text = value.toString().replace("\\", "\\\\").replace("\"", "\\\"");
        return "\"" + text.replace("\n", "\\n").replace("\r", "\\r").replace("\t", "\\t") + "\"";
    }
}
