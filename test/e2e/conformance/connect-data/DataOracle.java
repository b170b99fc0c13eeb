import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.*;
import java.math.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.*;
import org.apache.kafka.connect.header.*;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

/** Runs a converter, transform or predicate on each case, one line of JSON each. wire.ts describes the format. */
public class DataOracle {
  static final ObjectMapper JSON = JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  public static void main(String[] args) throws Exception {
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var out = new PrintWriter(System.out);
    for (String line; (line = in.readLine()) != null; ) {
      JsonNode each = JSON.readTree(line);
      Map<String, Object> result = new HashMap<>();
      try {
        result.put("result", run(each));
      } catch (RuntimeException e) {
        result.put("error", e.toString());
      }
      out.println(JSON.writeValueAsString(result));
    }
    out.flush();
  }

  @SuppressWarnings("unchecked")
  static Object run(JsonNode each) throws Exception {
    String action = each.get("action").asText();
    if (action.equals("version")) return Runtime.version().feature();
    Object plugin = Class.forName(each.get("className").asText()).getConstructor().newInstance();
    if (action.equals("keys")) {
      return ((org.apache.kafka.common.config.ConfigDef) plugin.getClass().getMethod("config").invoke(plugin)).names();
    }
    Map<String, Object> config = JSON.convertValue(each.get("config"), Map.class);
    if (plugin instanceof HeaderConverter converter) {
      config.put("converter.type", "header");
      converter.configure(config);
      if (action.equals("decode")) {
        SchemaAndValue read = converter.toConnectHeader("t", "h", each.get("bytes").binaryValue());
        return read == null ? typed(null, null) : typed(read.schema(), read.value());
      }
      SchemaAndValue given = readTyped(each.get("value"));
      byte[] bytes = converter.fromConnectHeader("t", "h", given.schema(), given.value());
      return bytes == null ? null : new String(bytes, StandardCharsets.ISO_8859_1);
    }
    SinkRecord record = readRecord(each.get("record"));
    if (plugin instanceof Predicate<?> predicate) {
      predicate.configure(config);
      return ((Predicate<SinkRecord>) predicate).test(record);
    }
    var transform = (Transformation<SinkRecord>) plugin;
    transform.configure(config);
    return record(transform.apply(record));
  }

  static SinkRecord readRecord(JsonNode json) {
    SchemaAndValue key = readTyped(json.get("key")), value = readTyped(json.get("value"));
    Headers headers = new ConnectHeaders();
    for (JsonNode header : json.get("headers")) headers.add(header.get(0).asText(), readTyped(header.get(1)));
    JsonNode partition = json.get("partition"), time = json.get("timestampMs");
    return new SinkRecord(json.get("topic").asText(), partition.asInt(), key.schema(), key.value(), value.schema(),
        value.value(), 42, time.isNull() ? null : time.asLong(), null, headers) {
      // Debezium's transforms are meant for source records, which may have no partition.
      @Override
      public SinkRecord newRecord(String topic, Integer partition, Schema keySchema, Object key, Schema valueSchema,
          Object value, Long timestamp, Iterable<Header> headers) {
        return super.newRecord(topic, partition == null ? -1 : partition, keySchema, key, valueSchema, value, timestamp, headers);
      }
    };
  }

  static SchemaAndValue readTyped(JsonNode json) {
    Schema schema = json.get("schema").isNull() ? null : readSchema(json.get("schema"));
    return new SchemaAndValue(schema, readValue(schema, json.get("value")));
  }

  static Schema readSchema(JsonNode json) {
    Schema.Type type = Schema.Type.valueOf(json.get("type").asText().toUpperCase());
    SchemaBuilder builder = switch (type) {
      case ARRAY -> SchemaBuilder.array(readSchema(json.get("items")));
      case MAP -> SchemaBuilder.map(readSchema(json.get("keys")), readSchema(json.get("values")));
      default -> SchemaBuilder.type(type);
    };
    for (JsonNode field : json.path("fields")) builder.field(field.get(0).asText(), readSchema(field.get(1)));
    if (json.get("optional").asBoolean()) builder.optional();
    if (json.has("name")) builder.name(json.get("name").asText());
    if (json.has("version")) builder.version(json.get("version").asInt());
    if (json.has("doc")) builder.doc(json.get("doc").asText());
    for (JsonNode pair : json.path("parameters")) builder.parameter(pair.get(0).asText(), pair.get(1).asText());
    if (json.has("default")) builder.defaultValue(readValue(builder, json.get("default")));
    return builder.build();
  }

  static Object readValue(Schema schema, JsonNode json) {
    if (json.isNull()) return null;
    if (json.isBoolean()) return json.asBoolean();
    if (json.has("array")) {
      List<Object> list = new ArrayList<>();
      for (JsonNode item : json.get("array")) list.add(readValue(schema == null ? null : schema.valueSchema(), item));
      return list;
    }
    if (json.has("map")) {
      Map<Object, Object> map = new LinkedHashMap<>();
      for (JsonNode pair : json.get("map")) {
        map.put(readValue(schema == null ? null : schema.keySchema(), pair.get(0)),
            readValue(schema == null ? null : schema.valueSchema(), pair.get(1)));
      }
      return map;
    }
    if (json.has("struct")) {
      Struct struct = new Struct(schema);
      for (Field field : schema.fields()) {
        Object value = readValue(field.schema(), json.get("struct").get(field.index()));
        if (value != null) struct.put(field, value);
      }
      return struct;
    }
    String[] parts = json.asText().split(":", 2);
    String text = parts[1];
    return switch (parts[0].equals("int") || parts[0].equals("float") ? schema == null ? parts[0] : schema.type().getName() : parts[0]) {
      case "int8" -> Byte.valueOf(text);
      case "int16" -> Short.valueOf(text);
      case "int32" -> Integer.valueOf(text);
      case "int", "int64" -> Long.valueOf(text);
      case "float32" -> (Object) (float) Double.longBitsToDouble(Long.parseUnsignedLong(text, 16));
      case "float", "float64" -> (Object) Double.longBitsToDouble(Long.parseUnsignedLong(text, 16));
      case "bytes" -> Base64.getDecoder().decode(text);
      case "date" -> new java.util.Date(Long.parseLong(text));
      case "decimal" -> new BigDecimal(new BigInteger(text.split("/")[0]), Integer.parseInt(text.split("/")[1]));
      default -> text;
    };
  }

  static Object record(ConnectRecord<?> record) {
    if (record == null) return null;
    List<Object> headers = new ArrayList<>();
    for (Header header : record.headers()) headers.add(List.of(header.key(), typed(header.schema(), header.value())));
    return object("topic", record.topic(), "partition", record.kafkaPartition(), "timestampMs", record.timestamp(),
        "key", typed(record.keySchema(), record.key()), "value", typed(record.valueSchema(), record.value()), "headers", headers);
  }

  static Map<String, Object> object(Object... pairs) {
    Map<String, Object> map = new HashMap<>();
    for (int i = 0; i < pairs.length; i += 2) map.put((String) pairs[i], pairs[i + 1]);
    return map;
  }

  static Object typed(Schema schema, Object value) {
    return object("schema", schema == null ? null : schema(schema), "value", value(value, schema != null));
  }

  static Object schema(Schema schema) {
    Map<String, Object> json = object("type", schema.type().getName(), "optional", schema.isOptional(), "name", schema.name(),
        "version", schema.version(), "doc", schema.doc(), "default", value(schema.defaultValue(), true));
    if (schema.parameters() != null) {
      json.put("parameters", schema.parameters().entrySet().stream().map(e -> List.of(e.getKey(), e.getValue())).toList());
    }
    switch (schema.type()) {
      case ARRAY -> json.put("items", schema(schema.valueSchema()));
      case MAP -> json.putAll(object("keys", schema(schema.keySchema()), "values", schema(schema.valueSchema())));
      case STRUCT -> json.put("fields", schema.fields().stream().map(f -> List.of(f.name(), schema(f.schema()))).toList());
      default -> {}
    }
    json.values().removeIf(Objects::isNull);
    return json;
  }

  static Object value(Object value, boolean hasSchema) {
    if (value == null || value instanceof Boolean) return value;
    if (value instanceof String) return "string:" + value;
    if (value instanceof byte[] bytes) return "bytes:" + Base64.getEncoder().encodeToString(bytes);
    if (value instanceof java.util.Date date) return "date:" + date.getTime();
    if (value instanceof BigDecimal decimal) return "decimal:" + decimal.unscaledValue() + "/" + decimal.scale();
    if (value instanceof Float number) return value(hasSchema ? number.doubleValue() : shortest(number), true);
    if (value instanceof Double number) return "float:" + Long.toHexString(Double.doubleToLongBits(number));
    if (value instanceof Number) return "int:" + value;
    if (value instanceof List<?> list) return object("array", list.stream().map(item -> value(item, hasSchema)).toList());
    if (value instanceof Struct struct) {
      return object("struct", struct.schema().fields().stream().map(f -> value(struct.getWithoutDefault(f.name()), true)).toList());
    }
    return object("map", ((Map<?, ?>) value).entrySet().stream()
        .map(e -> Arrays.asList(value(e.getKey(), hasSchema), value(e.getValue(), hasSchema))).toList());
  }

  /** Without a schema, kts keeps a float as the double that prints the same. Float.toString is not minimal before Java 19. */
  static double shortest(float number) {
    if (!Float.isFinite(number) || number == 0) return number;
    for (int digits = 2; ; digits++) {
      String text = new BigDecimal(number).round(new MathContext(digits, RoundingMode.HALF_EVEN)).toString();
      if (Float.parseFloat(text) == number) return Double.parseDouble(text);
    }
  }
}
