package adapter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.metadata.MetadataRecordSerde;

/** Replays a node's metadata log with Kafka's classes, up to the offset that the node reports as applied. */
final class MetadataLog {
  private final KtsNode node;
  private MetadataImage image = MetadataImage.EMPTY;

  MetadataLog(KtsNode node) {
    this.node = node;
  }

  long endOffset() {
    return batches().stream().mapToLong(RecordBatch::nextOffset).max().orElse(0);
  }

  synchronized MetadataImage image() {
    if (!node.isRunning() || endOffset() - 1 <= image.offset()) return image;
    var metric = node.isBroker()
        ? "kafka_server_broker_metadata_metrics_last_applied_record_offset"
        : "kafka_controller_kafkacontroller_lastappliedrecordoffset";
    long appliedOffset = node.metrics.value(metric).orElse(-1L);
    var delta = new MetadataDelta.Builder().setImage(image).build();
    long offset = image.offset();
    for (var batch : batches()) {
      if (batch.lastOffset() <= offset || batch.lastOffset() > appliedOffset) continue;
      if (batch.baseOffset() != offset + 1) throw new Unsupported("needs metadata from a snapshot");
      offset = batch.lastOffset();
      if (!batch.isControlBatch()) replay(batch, delta);
    }
    image = delta.apply(new MetadataProvenance(offset, 0, 0, true));
    return image;
  }

  /** The dynamic configs of one resource. */
  Map<String, String> configs(ConfigResource.Type type, String name) {
    return image().configs().configMapForResource(new ConfigResource(type, name));
  }

  private static void replay(RecordBatch batch, MetadataDelta delta) {
    for (var record : batch) {
      var input = new ByteBufferAccessor(record.value());
      var message = MetadataRecordSerde.INSTANCE.read(input, record.valueSize()).message();
      if (!message.getClass().getSimpleName().endsWith("TransactionRecord")) delta.replay(message);
    }
  }

  private List<RecordBatch> batches() {
    var batches = new ArrayList<RecordBatch>();
    try (var files = Files.list(Path.of(node.config.metadataLogDir(), "__cluster_metadata-0"))) {
      for (var segment : files.filter(file -> file.toString().endsWith(".log")).sorted().toList()) {
        MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment))).batches().forEach(batches::add);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return batches;
  }
}
