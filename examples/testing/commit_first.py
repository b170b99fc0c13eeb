"""Writes an invoice for each order. Without --fixed, it commits the orders first, and a crash loses their invoices."""

import os
import sys

from confluent_kafka import Consumer, KafkaException, Producer

is_fixed = "--fixed" in sys.argv
servers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "log_level": 2}
producer = Producer({**servers, "enable.idempotence": True})
consumer = Consumer({**servers, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def commit():
    try:
        consumer.commit(asynchronous=False)
    except KafkaException as error:
        # After a rebalance, the partition's next owner repeats these orders.
        print(f"the commit failed: {error}", file=sys.stderr)


def exit_on_failure(error, _record):
    if error is not None:
        sys.exit(f"an invoice was not written: {error}")


while True:
    orders = [order for order in consumer.consume(100, 0.1) if order.error() is None]
    if not orders:
        continue
    if not is_fixed:
        commit()
    for order in orders:
        producer.produce("invoices", b"invoice for " + order.value(), order.key(), on_delivery=exit_on_failure)
    producer.flush()
    if is_fixed:
        commit()
