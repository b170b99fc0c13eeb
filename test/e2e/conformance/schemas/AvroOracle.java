// Reads one case per line as JSON, and prints what Apache Avro makes of it. See avro.test.ts.
import com.fasterxml.jackson.databind.*;
import java.io.*;
import java.nio.charset.StandardCharsets;
import org.apache.avro.*;
import org.apache.avro.generic.*;
import org.apache.avro.io.*;
import org.apache.avro.util.RandomData;

class AvroOracle {
  public static void main(String[] args) throws Exception {
    var mapper = new ObjectMapper();
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var out = new PrintStream(new BufferedOutputStream(System.out), false, StandardCharsets.UTF_8);
    for (String line; (line = in.readLine()) != null; ) {
      JsonNode given = mapper.readTree(line);
      Schema reader = new Schema.Parser().parse(given.get("reader").asText());
      Schema writer = new Schema.Parser().parse(given.get("writer").asText());
      var result = mapper.createObjectNode();
      var verdict = SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType();
      result.put("isCompatible", verdict == SchemaCompatibility.SchemaCompatibilityType.COMPATIBLE);
      result.put("text", writer.toString());

      var data = new GenericData();
      var input = DecoderFactory.get().binaryDecoder(given.get("payload").binaryValue(), null);
      Object record = new GenericDatumReader<>(writer, writer, data).read(null, input);
      result.put("json", input.isEnd() ? json(writer, record) : "\"trailing bytes\"");

      // The blocking encoder writes arrays and maps with their sizes in bytes, which kts's encoder never does.
      var bytes = new ByteArrayOutputStream();
      write(writer, record, EncoderFactory.get().blockingBinaryEncoder(bytes, null));
      result.put("blocked", bytes.toByteArray());

      // RandomData knows neither recursion nor every logical type, so those schemas get no record of Avro's own.
      if (given.get("wantsRandom").asBoolean()) {
        Object random = new RandomData(writer, 1, given.get("seed").asLong()).iterator().next();
        bytes.reset();
        write(writer, random, EncoderFactory.get().binaryEncoder(bytes, null));
        result.put("randomPayload", bytes.toByteArray());
        result.put("randomJson", json(writer, random));
      }
      out.println(mapper.writeValueAsString(result));
    }
    out.flush();
  }

  static String json(Schema schema, Object record) throws IOException {
    var bytes = new ByteArrayOutputStream();
    write(schema, record, EncoderFactory.get().jsonEncoder(schema, bytes));
    return bytes.toString(StandardCharsets.UTF_8);
  }

  static void write(Schema schema, Object record, Encoder encoder) throws IOException {
    new GenericDatumWriter<>(schema, new GenericData()).write(record, encoder);
    encoder.flush();
  }
}
