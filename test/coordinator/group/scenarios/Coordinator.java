import java.io.*;
import java.lang.reflect.Constructor;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.security.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.security.auth.*;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.*;
import org.apache.kafka.coordinator.common.runtime.*;
import org.apache.kafka.coordinator.group.*;
import org.apache.kafka.coordinator.group.metrics.*;
import org.apache.kafka.image.*;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.share.persister.NoOpStatePersister;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.apache.kafka.server.util.timer.TimerTask;
import org.apache.kafka.server.util.timer.TimerTaskEntry;
import org.apache.kafka.storage.internals.log.*;

/** Kafka's group coordinator with an in-memory log and a manual clock, driven by kafka-coordinator.ts. */
public class Coordinator implements PartitionWriter, CoordinatorLoader<CoordinatorRecord>, CoordinatorEventProcessor, Time, org.apache.kafka.server.util.timer.Timer {
    static final TopicPartition PARTITION = new TopicPartition("__consumer_offsets", 0);
    static final HexFormat HEX = HexFormat.of();
    static String requestId = "";

    public static void main(String[] args) throws Exception {
        Security.insertProviderAt(new Draws(), 1);
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        PrintStream out = new PrintStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16));
        // Kafka's log output may lack a final newline, which would corrupt the next response line.
        System.setOut(System.err);
        Coordinator scenario = null;
        for (String line; (line = lines.readLine()) != null; ) {
            String[] words = line.split(" ");
            if (words[0].equals("scenario")) {
                scenario = new Coordinator(words);
                continue;
            }
            scenario.step(words);
            for (String text : scenario.output) out.println(text);
            scenario.output.clear();
            out.println("done");
            if (!lines.ready()) out.flush();
        }
    }

    final List<String> output = new ArrayList<>();
    final List<MemoryRecords> log = new ArrayList<>();
    final Deque<CoordinatorEvent> events = new ArrayDeque<>();
    final Deque<Runnable> background = new ArrayDeque<>();
    final PriorityQueue<Due> timers = new PriorityQueue<>();
    final Map<String, Properties> configs = new HashMap<>();
    final GroupCoordinatorConfig config;
    final GroupConfigManager groupConfigs;
    PartitionWriter.Listener listener;
    GroupCoordinatorService service;
    MetadataImage image = MetadataImage.EMPTY;
    long nowMs = 1_700_000_000_000L;
    long endOffset = 0;
    long highWatermark = 0;
    int epoch = 0;
    boolean isWaitedFor = false;

    Coordinator(String[] words) throws Exception {
        Properties properties = new Properties();
        for (int i = 1; i < words.length; i++) properties.setProperty(words[i].split("=")[0], words[i].split("=")[1]);
        kafka.server.KafkaConfig node = kafka.server.KafkaConfig.fromProps(properties, false);
        config = node.groupCoordinatorConfig();
        groupConfigs = new GroupConfigManager(config, node.shareGroupConfig());
        start();
    }

    void start() throws Exception {
        Metrics metrics = new Metrics();
        var coordinatorMetrics = new GroupCoordinatorMetrics(new com.yammer.metrics.core.MetricsRegistry(), metrics);
        var runtime = new CoordinatorRuntime.Builder<GroupCoordinatorShard, CoordinatorRecord>()
            .withTime(this).withTimer(this).withLogPrefix("").withLogContext(new LogContext()).withEventProcessor(this)
            .withPartitionWriter(this).withLoader(this)
            .withCoordinatorShardBuilderSupplier(() -> new GroupCoordinatorShard.Builder(config, groupConfigs).withAuthorizerPlugin(Optional.empty()))
            .withWriteTimeout(Duration.ofMillis(config.offsetCommitTimeoutMs()))
            .withCoordinatorRuntimeMetrics(new GroupCoordinatorRuntimeMetrics(metrics)).withCoordinatorMetrics(coordinatorMetrics)
            .withSerializer(new GroupCoordinatorRecordSerde()).withAppendLingerMs(OptionalInt.of(0))
            .withExecutorService(new Background()).withCachedBufferMaxBytesSupplier(() -> 1 << 20).build();
        Constructor<?> constructor = GroupCoordinatorService.class.getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        Map<Class<?>, Object> parts = new HashMap<>();
        for (Object part : List.of(new LogContext(), config, runtime, coordinatorMetrics, groupConfigs)) parts.put(part.getClass(), part);
        Object[] arguments = Arrays.stream(constructor.getParameterTypes()).map(type -> {
            if (parts.containsKey(type)) return parts.get(type);
            if (type == org.apache.kafka.server.share.persister.Persister.class) return new NoOpStatePersister();
            if (type == PartitionMetadataClient.class) return null;
            if (type == Optional.class) return Optional.empty();
            return this;
        }).toArray();
        service = (GroupCoordinatorService) constructor.newInstance(arguments);
        service.startup(() -> 1);
        service.onMetadataUpdate(new MetadataDelta.Builder().setImage(image).build(), image);
        service.onElection(0, epoch++);
        work();
    }

    void step(String[] words) throws Exception {
        switch (words[0]) {
            case "request" -> {
                advance(1);
                requestId = words[1];
                send(words[1], ApiKeys.forId(Integer.parseInt(words[2])), Short.parseShort(words[3]), words[4], words.length > 5 ? words[5] : "");
            }
            case "advance" -> advance(Long.parseLong(words[1]));
            case "metadata" -> change(words);
            case "failover" -> {
                service.onResignation(0, OptionalInt.empty());
                work();
                timers.clear();
                start();
            }
            default -> throw new IllegalArgumentException(words[0]);
        }
        work();
    }

    void change(String[] words) {
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        for (int i = 1; i < words.length; i++) {
            byte[] bytes = HEX.parseHex(words[i]);
            ApiMessage message = MetadataRecordSerde.INSTANCE.read(new ByteBufferAccessor(ByteBuffer.wrap(bytes)), bytes.length).message();
            delta.replay(message);
            if (message instanceof ConfigRecord change) {
                Properties kts = configs.computeIfAbsent(change.resourceName(), key -> new Properties());
                if (change.value() == null) kts.remove(change.name());
                else kts.setProperty(change.name(), change.value());
                service.updateGroupConfig(change.resourceName(), kts);
            }
        }
        image = delta.apply(new MetadataProvenance(image.provenance().lastContainedOffset() + 1, 1, 1, true));
        // The coordinator waits for its kts events when topics are deleted.
        isWaitedFor = true;
        service.onMetadataUpdate(delta, image);
        isWaitedFor = false;
    }

    void send(String id, ApiKeys key, short version, String clientId, String body) throws Exception {
        RequestHeader header = new RequestHeader(key, version, clientId, 0);
        RequestContext context = new RequestContext(header, "1", InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), KafkaPrincipal.ANONYMOUS,
            ListenerName.forSecurityProtocol(SecurityProtocol.PLAINTEXT), SecurityProtocol.PLAINTEXT, ClientInformation.EMPTY, false);
        AbstractRequest request = AbstractRequest.parseRequest(key, version, new ByteBufferAccessor(ByteBuffer.wrap(HEX.parseHex(body)))).request;
        handle(context, request, version).whenComplete((response, error) -> {
            Throwable cause = error instanceof CompletionException ? error.getCause() : error;
            ApiMessage data = cause == null ? response : request.getErrorResponse(0, cause).data();
            output.add("response " + id + " " + HEX.formatHex(bytesOf(MessageUtil.toByteBufferAccessor(data, version).buffer())));
        });
    }

    /** Handles the request like KafkaApis, without authorization. */
    CompletableFuture<? extends ApiMessage> handle(RequestContext context, AbstractRequest request, short version) {
        ApiMessage data = request.data();
        BufferSupplier buffers = BufferSupplier.NO_CACHING;
        if (data instanceof JoinGroupRequestData join) return service.joinGroup(context, join, buffers).thenApply(response -> new JoinGroupResponse(response, version).data());
        if (data instanceof SyncGroupRequestData sync) return service.syncGroup(context, sync, buffers);
        if (data instanceof HeartbeatRequestData heartbeat) return service.heartbeat(context, heartbeat);
        if (data instanceof LeaveGroupRequestData leave) return service.leaveGroup(context, leave);
        if (data instanceof OffsetCommitRequestData commit) return commit(context, commit, version);
        if (data instanceof OffsetDeleteRequestData delete) return service.deleteOffsets(context, delete, buffers);
        if (data instanceof OffsetFetchRequestData fetch) {
            var group = fetch.groups().get(0);
            return service.fetchOffsets(context, group, fetch.requireStable())
                .exceptionally(error -> OffsetFetchResponse.groupError(group, Errors.forException(error), version))
                .thenApply(response -> new OffsetFetchResponseData().setGroups(List.of(response)));
        }
        if (data instanceof ConsumerGroupHeartbeatRequestData heartbeat) return service.consumerGroupHeartbeat(context, heartbeat);
        if (data instanceof StreamsGroupHeartbeatRequestData heartbeat) return service.streamsGroupHeartbeat(context, heartbeat).thenApply(result -> result.data());
        if (data instanceof ShareGroupHeartbeatRequestData heartbeat) return service.shareGroupHeartbeat(context, heartbeat);
        if (data instanceof ConsumerGroupDescribeRequestData describe)
            return service.consumerGroupDescribe(context, describe.groupIds()).thenApply(groups -> new ConsumerGroupDescribeResponseData().setGroups(groups));
        if (data instanceof DescribeGroupsRequestData describe)
            return service.describeGroups(context, describe.groups()).thenApply(groups -> new DescribeGroupsResponseData().setGroups(groups));
        if (data instanceof ListGroupsRequestData list) return service.listGroups(context, list);
        if (data instanceof DeleteGroupsRequestData delete)
            return service.deleteGroups(context, delete.groupsNames(), buffers).thenApply(results -> new DeleteGroupsResponseData().setResults(results));
        throw new IllegalArgumentException(data.toString());
    }

    /** Topics reach the coordinator with both name and id. Unknown topics do not reach it. */
    CompletableFuture<OffsetCommitResponseData> commit(RequestContext context, OffsetCommitRequestData commit, short version) {
        var topic = commit.topics().get(0);
        TopicImage known = version >= 10 ? image.topics().getTopic(topic.topicId()) : image.topics().getTopic(topic.name());
        int partition = topic.partitions().get(0).partitionIndex();
        if (known == null || !known.partitions().containsKey(partition)) {
            Errors error = known == null && version >= 10 ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            var refused = new OffsetCommitResponseData.OffsetCommitResponsePartition().setPartitionIndex(partition).setErrorCode(error.code());
            return CompletableFuture.completedFuture(new OffsetCommitResponseData().setTopics(List.of(
                new OffsetCommitResponseData.OffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId()).setPartitions(List.of(refused)))));
        }
        topic.setName(known.name()).setTopicId(known.id());
        return service.commitOffsets(context, commit, BufferSupplier.NO_CACHING);
    }

    // Events, timers and the log: everything runs sequentially, and appends are committed immediately.

    void work() {
        for (;;) {
            if (endOffset > highWatermark) {
                highWatermark = endOffset;
                listener.onHighWatermarkUpdated(PARTITION, highWatermark);
            }
            CoordinatorEvent event = events.poll();
            Runnable task = event == null ? background.poll() : null;
            if (event == null && task == null) return;
            if (task != null) task.run();
            else try {
                event.run();
            } catch (Throwable error) {
                event.complete(error);
            }
        }
    }

    void advance(long ms) {
        long end = nowMs + ms;
        while (!timers.isEmpty() && timers.peek().entry.expirationMs <= end) {
            Due due = timers.poll();
            if (due.entry.cancelled()) continue;
            nowMs = Math.max(nowMs, due.entry.expirationMs);
            due.entry.timerTask.run();
            work();
        }
        nowMs = end;
    }

    record Due(TimerTaskEntry entry, long number) implements Comparable<Due> {
        public int compareTo(Due other) {
            int order = Long.compare(entry.expirationMs, other.entry.expirationMs);
            return order == 0 ? Long.compare(number, other.number) : order;
        }
    }

    static long scheduled = 0;

    public void add(TimerTask task) { timers.add(new Due(new TimerTaskEntry(task, nowMs + Math.max(0, task.delayMs)), scheduled++)); }
    public boolean advanceClock(long timeoutMs) { return false; }
    public int size() { return timers.size(); }
    public void close() {}
    public long milliseconds() { return nowMs; }
    public long nanoseconds() { return nowMs * 1_000_000; }
    public void sleep(long ms) { throw new IllegalStateException(); }
    public void enqueueLast(CoordinatorEvent event) {
        events.addLast(event);
        if (!isWaitedFor) return;
        isWaitedFor = false;
        work();
        isWaitedFor = true;
    }
    public void enqueueFirst(CoordinatorEvent event) { events.addFirst(event); }
    public void registerListener(TopicPartition partition, PartitionWriter.Listener added) { listener = added; }
    public void deregisterListener(TopicPartition partition, PartitionWriter.Listener removed) {}
    public LogConfig config(TopicPartition partition) { return new LogConfig(Map.of()); }
    public CompletableFuture<Void> deleteRecords(TopicPartition partition, long offset) { return CompletableFuture.completedFuture(null); }
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(TopicPartition partition, String id, long producerId, short producerEpoch, int version) {
        return CompletableFuture.completedFuture(VerificationGuard.SENTINEL);
    }

    public long append(TopicPartition partition, VerificationGuard guard, MemoryRecords records, short transactionVersion) {
        MemoryRecords copy = MemoryRecords.readableRecords(ByteBuffer.wrap(bytesOf(records.buffer())));
        for (MutableRecordBatch batch : copy.batches()) {
            endOffset += batch.lastOffset() - batch.baseOffset() + 1;
            batch.setLastOffset(endOffset - 1);
        }
        log.add(copy);
        output.add("batch " + HEX.formatHex(bytesOf(copy.buffer())));
        return endOffset;
    }

    public CompletableFuture<LoadSummary> load(TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> playback) {
        GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
        for (MemoryRecords records : log) for (RecordBatch batch : records.batches()) for (org.apache.kafka.common.record.internal.Record record : batch)
            playback.replay(record.offset(), batch.producerId(), batch.producerEpoch(), serde.deserialize(record.key(), record.value()));
        if (endOffset > 0) playback.updateLastWrittenOffset(endOffset);
        if (endOffset > 0) playback.updateLastCommittedOffset(endOffset);
        return CompletableFuture.completedFuture(new LoadSummary(nowMs, nowMs, 0, 0, 0));
    }

    static byte[] bytesOf(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    class Background extends AbstractExecutorService {
        public void execute(Runnable task) { background.addLast(task); }
        public void shutdown() {}
        public List<Runnable> shutdownNow() { return List.of(); }
        public boolean isShutdown() { return false; }
        public boolean isTerminated() { return false; }
        public boolean awaitTermination(long timeout, TimeUnit unit) { return true; }
    }

    /** Members get the same ids as in kts-coordinator.ts. */
    static class Draws extends Provider {
        Draws() {
            super("Draws", "1", "");
            putService(new Service(this, "SecureRandom", "Draws", Draw.class.getName(), null, null) {
                public Object newInstance(Object parameter) { return new Draw(); }
            });
        }
    }

    public static class Draw extends SecureRandomSpi {
        protected void engineSetSeed(byte[] seed) {}
        protected byte[] engineGenerateSeed(int size) { return new byte[size]; }
        protected void engineNextBytes(byte[] bytes) {
            try {
                byte[] digest = MessageDigest.getInstance("SHA-256").digest(requestId.getBytes());
                // Avoid five consecutive 1 bits, which may encode a dash in the id: Kafka would generate new ids forever.
                for (int i = 0; i < bytes.length; i++) bytes[i] = (byte) (digest[i] & 0xdb);
            } catch (GeneralSecurityException error) {
                throw new IllegalStateException(error);
            }
        }
    }
}
