"""Typical operations with aiokafka."""
import asyncio

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.admin import AIOKafkaAdminClient, NewPartitions, NewTopic, RecordsToDelete
from aiokafka.admin.config_resource import ConfigResource, ConfigResourceType
from steps import BOOTSTRAP, COMPACTED, TIMEOUT_S, PREFIX, expect, print_record, report

TOPICS = [f"{PREFIX}-{name}" for name in ("a", "b", "c")]
GROUP = f"{PREFIX}-group"


async def until(is_done):
    """Polls for a condition, because Kafka's brokers learn of new topics with a delay."""
    async with asyncio.timeout(TIMEOUT_S):
        while not await is_done():
            await asyncio.sleep(0.05)


async def make_topics(admin):
    created = await admin.create_topics([NewTopic(name, 2, 1, topic_configs={"retention.ms": "86400000"}) for name in TOPICS])
    expect([error[1] for error in created.topic_errors], [0, 0, 0])
    await admin.create_partitions({TOPICS[0]: NewPartitions(4)})


async def list_everything(admin):
    async def are_listed():
        described = {topic["topic"]: topic for topic in await admin.describe_topics()}
        return [len(described[name]["partitions"]) if name in described else 0 for name in TOPICS] == [4, 2, 2]

    await until(are_listed)
    expect([name for name in TOPICS if name not in await admin.list_topics()], [])


async def describe(admin):
    expect(len((await admin.describe_cluster())["brokers"]), 1)


def reading(group, *topics, **settings):
    return AIOKafkaConsumer(
        *topics,
        bootstrap_servers=BOOTSTRAP,
        group_id=group,
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        metadata_max_age_ms=1000,
        **settings,
    )


async def read(consumer, count):
    async with asyncio.timeout(TIMEOUT_S):
        return [await consumer.getone() for _ in range(count)]


async def compacted(_admin):
    consumer = reading(None, *COMPACTED, isolation_level="read_committed", fetch_max_wait_ms=50)
    async with consumer, asyncio.timeout(TIMEOUT_S):
        async for record in consumer:
            if print_record(record.topic, record.offset, record.key):
                break


async def all_codecs(_admin):
    codecs = (None, "gzip", "snappy", "lz4", "zstd")
    for codec in codecs:
        async with AIOKafkaProducer(bootstrap_servers=BOOTSTRAP, compression_type=codec, enable_idempotence=True) as producer:
            sent = [
                await producer.send(TOPICS[1], f"{codec} {i} ".encode() * 10, str(i).encode(), 0, headers=[("codec", b"x")])
                for i in range(100)
            ]
            await asyncio.gather(*sent)
    async with reading(None) as consumer:
        consumer.assign([TopicPartition(TOPICS[1], 0)])
        await consumer.seek_to_beginning()
        records = await read(consumer, 500)
    expected = [(f"{codec} {i} " * 10, (("codec", b"x"),)) for codec in codecs for i in range(100)]
    expect([(record.value.decode(), record.headers) for record in records], expected)


async def regular_expression(_admin):
    async with AIOKafkaProducer(bootstrap_servers=BOOTSTRAP) as producer:
        for name in (TOPICS[0], TOPICS[2]):
            await producer.send_and_wait(name, b"x")
    consumer = reading(f"{PREFIX}-regex")
    consumer.subscribe(pattern=f"^{PREFIX}-[ac]$")
    async with consumer:
        records = await read(consumer, 2)
    expect(sorted(record.topic for record in records), [TOPICS[0], TOPICS[2]])


async def rebalance(_admin):
    first, second = reading(GROUP, TOPICS[0]), reading(GROUP, TOPICS[0])
    async with first:
        await read(first, 1)
        await first.commit()
        async with second:
            async def is_shared():
                return [len(first.assignment()), len(second.assignment())] == [2, 2]

            await until(is_shared)
            async with AIOKafkaProducer(bootstrap_servers=BOOTSTRAP) as producer:
                for i in range(80):
                    await producer.send(TOPICS[0], str(i).encode(), partition=i % 4)
            await asyncio.gather(read(first, 40), read(second, 40))
            await first.commit()
            await second.commit()


async def group_offsets(admin):
    if GROUP not in [group[0] for group in await admin.list_consumer_groups()]:
        raise AssertionError(f"{GROUP} is not listed")
    committed = await admin.list_consumer_group_offsets(GROUP)
    expect(sum(entry.offset for entry in committed.values()), 81)
    [described] = await admin.describe_consumer_groups([GROUP])
    expect(described.groups[0][2], "Empty")


async def offsets(_admin):
    partition = TopicPartition(TOPICS[1], 0)
    async with reading(None) as consumer:
        expect(await consumer.beginning_offsets([partition]), {partition: 0})
        expect(await consumer.end_offsets([partition]), {partition: 500})
        expect((await consumer.offsets_for_times({partition: 1}))[partition].offset, 0)


async def configs(admin):
    topic = ConfigResourceType.TOPIC
    await admin.alter_configs([ConfigResource(topic, TOPICS[1], {"retention.ms": "5000000"})])

    async def is_changed():
        [described] = await admin.describe_configs([ConfigResource(topic, TOPICS[1])])
        return {entry[0]: entry[1] for entry in described.resources[0][4]}["retention.ms"] == "5000000"

    await until(is_changed)
    await admin.describe_configs([ConfigResource(ConfigResourceType.BROKER, "1")])


async def delete(admin):
    await admin.delete_records({TopicPartition(TOPICS[1], 0): RecordsToDelete(100)})
    await admin.delete_topics(TOPICS)

    async def are_gone():
        return not set(TOPICS) & set(await admin.list_topics())

    await until(are_gone)


async def tour():
    admin = AIOKafkaAdminClient(bootstrap_servers=BOOTSTRAP)
    await admin.start()
    works = (
        compacted, make_topics, list_everything, describe, all_codecs, regular_expression, rebalance, group_offsets, offsets,
        configs, delete,
    )
    for work in works:
        try:
            await work(admin)
            report(work.__name__)
        except Exception as error:
            report(work.__name__, error)
    await admin.close()


asyncio.run(tour())
