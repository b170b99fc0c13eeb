"""Typical operations with confluent-kafka, the Python binding of librdkafka, which also underlies clients for Go, .NET and Node."""
from confluent_kafka import OFFSET_BEGINNING, Consumer, ConsumerGroupTopicPartitions, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import (
    AclBindingFilter,
    AclOperation,
    AclPermissionType,
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewPartitions,
    NewTopic,
    OffsetSpec,
    ResourcePatternType,
    ResourceType,
)
from steps import BOOTSTRAP, COMPACTED, PREFIX, expect, print_record, step, until

TOPICS = [f"{PREFIX}-{name}" for name in ("a", "b", "c")]
GROUP = f"{PREFIX}-group"
admin = AdminClient({"bootstrap.servers": BOOTSTRAP})


def done(futures):
    return {key: future.result(30) for key, future in futures.items()}


def make_topics():
    done(admin.create_topics([NewTopic(name, 2, 1, config={"retention.ms": "86400000"}) for name in TOPICS]))
    done(admin.create_partitions([NewPartitions(TOPICS[0], 4)]))


def list_everything():
    def are_listed():
        topics = admin.list_topics(timeout=10).topics
        return [len(topics[name].partitions) if name in topics else 0 for name in TOPICS] == [4, 2, 2]

    until(are_listed)
    expect(len(admin.list_topics(timeout=10).brokers), 1)
    expect(len(admin.list_topics(TOPICS[1], timeout=10).topics), 1)


def describe():
    cluster = admin.describe_cluster().result(10)
    expect(len(cluster.nodes), 1)


def reading(group, **settings):
    return Consumer({
        "bootstrap.servers": BOOTSTRAP,
        "group.id": group,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        **settings,
    })


def read(consumers, count):
    """Polls the consumers in turn until enough records have arrived, and returns them by consumer."""
    found = [[] for _ in consumers]

    def poll():
        for consumer, own in zip(consumers, found):
            message = consumer.poll(0.05)
            if message is None:
                continue
            if message.error():
                raise KafkaException(message.error())
            own.append(message)

    def is_read():
        return sum(map(len, found)) >= count

    until(is_read, poll)
    return found


def compacted():
    consumer = reading(f"{PREFIX}-compacted", **{"isolation.level": "read_committed", "fetch.wait.max.ms": 50})
    consumer.assign([TopicPartition(topic, 0, 0) for topic in COMPACTED])
    while True:
        [[message]] = read([consumer], 1)
        if print_record(message.topic(), message.offset(), message.key()):
            break
    consumer.close()


def all_codecs():
    codecs = ("none", "gzip", "snappy", "lz4", "zstd")
    for codec in codecs:
        producer = Producer({"bootstrap.servers": BOOTSTRAP, "compression.type": codec, "linger.ms": 20})
        for i in range(100):
            producer.produce(TOPICS[1], f"{codec} {i} " * 10, str(i), 0, headers={"codec": codec})
        expect(producer.flush(20), 0)
    consumer = reading(f"{PREFIX}-codecs")
    consumer.assign([TopicPartition(TOPICS[1], 0, OFFSET_BEGINNING)])
    [messages] = read([consumer], 500)
    consumer.close()
    expected = [(f"{codec} {i} " * 10, codec) for codec in codecs for i in range(100)]
    expect([(m.value().decode(), m.headers()[0][1].decode()) for m in messages], expected)


def regular_expression():
    producer = Producer({"bootstrap.servers": BOOTSTRAP, "enable.idempotence": True})
    for name in (TOPICS[0], TOPICS[2]):
        producer.produce(name, "x")
    producer.flush(20)
    consumer = reading(f"{PREFIX}-regex")
    consumer.subscribe([f"^{PREFIX}-[ac]$"])
    [messages] = read([consumer], 2)
    consumer.close()
    expect(sorted(m.topic() for m in messages), [TOPICS[0], TOPICS[2]])


def rebalance():
    first, second = reading(GROUP), reading(GROUP)
    first.subscribe([TOPICS[0]])
    read([first], 1)
    first.commit(asynchronous=False)
    second.subscribe([TOPICS[0]])

    def is_shared():
        return [len(first.assignment()), len(second.assignment())] == [2, 2]

    until(is_shared, lambda: (first.poll(0.05), second.poll(0.05)))
    producer = Producer({"bootstrap.servers": BOOTSTRAP})
    for i in range(80):
        producer.produce(TOPICS[0], str(i), partition=i % 4)
    producer.flush(20)
    found = read([first, second], 80)
    expect([len(own) for own in found], [40, 40])
    first.commit(asynchronous=False)
    second.commit(asynchronous=False)
    expect(admin.describe_consumer_groups([GROUP])[GROUP].result(10).state.name, "STABLE")
    second.close()
    first.close()


def group_offsets():
    groups = admin.list_consumer_groups().result(10)
    if GROUP not in [group.group_id for group in groups.valid]:
        raise AssertionError(f"{GROUP} is not listed")
    asked = admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(GROUP)])[GROUP].result(10)
    expect(sum(p.offset for p in asked.topic_partitions), 81)
    back = ConsumerGroupTopicPartitions(GROUP, [TopicPartition(TOPICS[0], p, 5) for p in range(4)])
    admin.alter_consumer_group_offsets([back])[GROUP].result(10)
    asked = admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(GROUP)])[GROUP].result(10)
    expect([p.offset for p in asked.topic_partitions], [5, 5, 5, 5])
    admin.delete_consumer_groups([GROUP])[GROUP].result(10)


def offsets():
    latest = done(admin.list_offsets({TopicPartition(TOPICS[1], 0): OffsetSpec.latest()}))
    expect([answer.offset for answer in latest.values()], [500])
    consumer = reading(f"{PREFIX}-none")
    expect(consumer.get_watermark_offsets(TopicPartition(TOPICS[1], 0), timeout=10), (0, 500))
    [found] = consumer.offsets_for_times([TopicPartition(TOPICS[1], 0, 1)], timeout=10)
    expect(found.offset, 0)
    consumer.close()


def configs():
    resource = ConfigResource(ConfigResource.Type.TOPIC, TOPICS[1])
    entry = ConfigEntry("retention.ms", "5000000", incremental_operation=AlterConfigOpType.SET)
    done(admin.incremental_alter_configs([ConfigResource(ConfigResource.Type.TOPIC, TOPICS[1], incremental_configs=[entry])]))

    def is_changed():
        [described] = done(admin.describe_configs([resource])).values()
        return described["retention.ms"].value == "5000000"

    until(is_changed)
    broker = ConfigResource(ConfigResource.Type.BROKER, "1")
    [described] = done(admin.describe_configs([broker])).values()
    expect(described["node.id"].value, "1")


def acls():
    every = AclBindingFilter(
        ResourceType.ANY, None, ResourcePatternType.ANY, None, None, AclOperation.ANY, AclPermissionType.ANY
    )
    try:
        admin.describe_acls(every).result(10)
    except KafkaException as error:
        expect(error.args[0].name(), "SECURITY_DISABLED")


def delete():
    done(admin.delete_records([TopicPartition(TOPICS[1], 0, 100)]))
    done(admin.delete_topics(TOPICS))

    def are_gone():
        return not set(TOPICS) & set(admin.list_topics(timeout=10).topics)

    until(are_gone)


for work in (
    compacted, make_topics, list_everything, describe, all_codecs, regular_expression, rebalance, group_offsets, offsets, configs,
    acls, delete,
):
    step(work.__name__, work)
