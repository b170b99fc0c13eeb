"""Authentication methods with confluent-kafka: librdkafka over OpenSSL."""
import os
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer

from ways import PATIENCE_S, try_all


def settings_of(way, tell):
    settings = {
        "bootstrap.servers": way["bootstrap"],
        "security.protocol": "SASL_SSL" if "mechanism" in way else "SSL",
        "ssl.ca.location": way["authority"],
        "error_cb": lambda error: tell(f"{error.name()}: {error.str()}"),
        "log_level": 0,
    }
    if "certificate" in way:
        settings |= {"ssl.certificate.location": way["certificate"], "ssl.key.location": way["key"]}
    if "mechanism" in way:
        settings["sasl.mechanism"] = way["mechanism"]
    if "token" in way:
        settings["oauth_cb"] = lambda _: (way["token"], time.time() + 3600)
    elif "user" in way:
        settings |= {"sasl.username": way["user"], "sasl.password": way["password"]}
    return settings


def write(way, settings, tell):
    producer = Producer(settings)
    delivered = lambda error, _: error and tell(f"{error.name()}: {error.str()}")
    producer.produce(way["topic"], way["group"].encode(), on_delivery=delivered)
    if producer.flush(PATIENCE_S) > 0:
        raise TimeoutError("the record was not delivered")


def use(way, tell):
    settings = settings_of(way, tell)
    if "write" in way["does"]:
        write(way, settings, tell)
    consumer = Consumer(settings | {"group.id": way["group"], "auto.offset.reset": "earliest"})
    consumer.subscribe([way["topic"]])
    while True:
        message = consumer.poll(1)
        if message is None:
            continue
        if message.error():
            raise KafkaException(message.error())
        if message.value() == way["group"].encode():
            return "read its own record"


try_all(use)
sys.stdout.flush()
# Its threads would keep retrying.
os._exit(0)
