"""Typical operations with kafka-python. Version 3 changed the names and results of its admin methods."""
from threading import Thread

import kafka
from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition
from kafka.admin import (
    ACLFilter,
    ACLOperation,
    ACLPermissionType,
    ACLResourcePatternType,
    ConfigResource,
    ConfigResourceType,
    NewPartitions,
    NewTopic,
    ResourcePatternFilter,
    ResourceType,
)
from kafka.errors import SecurityDisabledError
from steps import BOOTSTRAP, COMPACTED, PREFIX, expect, print_record, step, until

IS_OLD = int(kafka.__version__.split(".")[0]) < 3
# Version 3 forgets an assignment that arrives after its poll has timed out, and a subscriber's second join begins 100 ms after
# the first: the member then never gets partitions. A member that expects records therefore waits for them in one poll.
FIRST_POLL_MS = 30_000
POLL_MS = 1000
# Version 2 gives up on a broker that has not responded to its version probe within two seconds.
CONNECTION = {"bootstrap_servers": BOOTSTRAP, **({"api_version_auto_timeout_ms": 30_000} if IS_OLD else {})}
TOPICS = [f"{PREFIX}-{name}" for name in ("a", "b", "c")]
GROUP = f"{PREFIX}-group"
admin = KafkaAdminClient(**CONNECTION)


def make_topics():
    admin.create_topics([NewTopic(name, 2, 1, topic_configs={"retention.ms": "86400000"}) for name in TOPICS])
    admin.create_partitions({TOPICS[0]: NewPartitions(4)})


def list_everything():
    consumer = KafkaConsumer(**CONNECTION)

    def are_listed():
        consumer.topics()
        return [len(consumer.partitions_for_topic(name) or ()) for name in TOPICS] == [4, 2, 2]

    until(are_listed)
    consumer.close()
    expect([name for name in TOPICS if name not in admin.list_topics()], [])


def describe():
    described = {topic["name" if "name" in topic else "topic"]: topic for topic in admin.describe_topics(TOPICS)}
    expect([len(described[name]["partitions"]) for name in TOPICS], [4, 2, 2])
    expect(len(admin.describe_cluster()["brokers"]), 1)


def reading(group, *topics):
    return KafkaConsumer(
        *topics, **CONNECTION, group_id=group, auto_offset_reset="earliest", enable_auto_commit=False
    )


class Member(Thread):
    """Reads and commits until it is stopped: a member that joins waits for the others, which must poll meanwhile."""

    def __init__(self, consumer, first_poll_ms=FIRST_POLL_MS):
        super().__init__(daemon=True)
        self.consumer, self.records, self.assigned, self.stopping = consumer, [], 0, False
        self.first_poll_ms = first_poll_ms
        self.start()

    def run(self):
        while not self.stopping:
            polled = self.consumer.poll(POLL_MS if self.records else self.first_poll_ms)
            self.assigned = len(self.consumer.assignment())
            # Commit before counting records as read, because a rebalance may start at any time.
            if polled and self.consumer.config["group_id"]:
                self.consumer.commit()
            for records in polled.values():
                self.records.extend(records)
        self.consumer.close()

    def stop(self):
        self.stopping = True
        self.join(20)


def read(consumer, count):
    member = Member(consumer)

    def is_read():
        return len(member.records) >= count

    until(is_read)
    member.stop()
    return member.records


def compacted():
    isolation = {} if IS_OLD else {"isolation_level": "read_committed"}
    consumer = KafkaConsumer(
        **CONNECTION, **isolation, auto_offset_reset="earliest", fetch_max_wait_ms=50, consumer_timeout_ms=FIRST_POLL_MS
    )
    consumer.assign([TopicPartition(topic, 0) for topic in COMPACTED])
    has_ended = any(print_record(record.topic, record.offset, record.key) for record in consumer)
    consumer.close()
    expect(has_ended, True)


def all_codecs():
    codecs = (None, "gzip", "snappy", "lz4", "zstd")
    for codec in codecs:
        producer = KafkaProducer(**CONNECTION, compression_type=codec, linger_ms=20, acks="all")
        for i in range(100):
            headers = [("codec", str(codec).encode())]
            producer.send(TOPICS[1], f"{codec} {i} ".encode() * 10, str(i).encode(), headers, partition=0)
        producer.close()
    consumer = reading(None)
    consumer.assign([TopicPartition(TOPICS[1], 0)])
    consumer.seek_to_beginning()
    records = read(consumer, 500)
    expected = [(f"{codec} {i} " * 10, str(codec)) for codec in codecs for i in range(100)]
    expect([(record.value.decode(), record.headers[0][1].decode()) for record in records], expected)


def regular_expression():
    producer = KafkaProducer(**CONNECTION)
    for name in (TOPICS[0], TOPICS[2]):
        producer.send(name, b"x").get(20)
    producer.close()
    consumer = reading(f"{PREFIX}-regex")
    consumer.subscribe(pattern=f"^{PREFIX}-[ac]$")
    records = read(consumer, 2)
    expect(sorted(record.topic for record in records), [TOPICS[0], TOPICS[2]])


def rebalance():
    first = Member(reading(GROUP, TOPICS[0]))

    def has_begun():
        return len(first.records) == 1

    until(has_begun)
    second = Member(reading(GROUP, TOPICS[0]), POLL_MS)

    def is_shared():
        return [first.assigned, second.assigned] == [2, 2]

    until(is_shared)
    producer = KafkaProducer(**CONNECTION)
    for i in range(80):
        producer.send(TOPICS[0], str(i).encode(), partition=i % 4)
    producer.close()

    def is_read():
        return [len(first.records), len(second.records)] == [41, 40]

    until(is_read)
    if IS_OLD:
        state = admin.describe_consumer_groups([GROUP])[0].state
    else:
        state = admin.describe_groups([GROUP])[GROUP]["group_state"]
    expect(str(state), "Stable")
    second.stop()
    first.stop()


def group_offsets():
    if IS_OLD:
        listed = [group for group, _protocol in admin.list_consumer_groups()]
        committed = admin.list_consumer_group_offsets(GROUP)
    else:
        listed = [group["group_id"] for group in admin.list_groups()]
        committed = admin.list_group_offsets(GROUP)[GROUP]
    if GROUP not in listed:
        raise AssertionError(f"{GROUP} is not listed")
    expect(sum(entry.offset for entry in committed.values()), 81)
    if IS_OLD:
        [(_group, error)] = admin.delete_consumer_groups([GROUP])
        expect(error.errno, 0)
    else:
        expect(admin.delete_groups([GROUP]), {GROUP: "OK"})


def offsets():
    consumer = reading(None)
    partition = TopicPartition(TOPICS[1], 0)
    expect(consumer.beginning_offsets([partition]), {partition: 0})
    expect(consumer.end_offsets([partition]), {partition: 500})
    expect(consumer.offsets_for_times({partition: 1})[partition].offset, 0)
    consumer.close()


def configs():
    admin.alter_configs([ConfigResource(ConfigResourceType.TOPIC, TOPICS[1], {"retention.ms": "5000000"})])

    def is_changed():
        described = admin.describe_configs([ConfigResource(ConfigResourceType.TOPIC, TOPICS[1])])
        if IS_OLD:
            values = {entry[0]: entry[1] for entry in described[0].resources[0][4]}
        else:
            values = {name: entry["value"] for name, entry in described["topic"][TOPICS[1]].items()}
        return values["retention.ms"] == "5000000"

    until(is_changed)
    admin.describe_configs([ConfigResource(ConfigResourceType.BROKER, "1")])


def acls():
    every = ACLFilter(
        None, None, ACLOperation.ANY, ACLPermissionType.ANY, ResourcePatternFilter(ResourceType.ANY, None, ACLResourcePatternType.ANY)
    )
    try:
        admin.describe_acls(every)
    except SecurityDisabledError:
        pass


def delete():
    if not IS_OLD:
        admin.delete_records({TopicPartition(TOPICS[1], 0): 100})
    admin.delete_topics(TOPICS)

    def are_gone():
        return not set(TOPICS) & set(admin.list_topics())

    until(are_gone)


for work in (
    compacted, make_topics, list_everything, describe, all_codecs, regular_expression, rebalance, group_offsets, offsets, configs,
    acls, delete,
):
    step(work.__name__, work)
admin.close()
