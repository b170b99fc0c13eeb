"""Authentication methods with confluent-kafka: librdkafka over OpenSSL."""
import os
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer

from login_cases import TIMEOUT_S, try_all


def settings_of(login, report):
    settings = {
        "bootstrap.servers": login["bootstrap"],
        "security.protocol": "SASL_SSL" if "mechanism" in login else "SSL",
        "ssl.ca.location": login["authority"],
        "error_cb": lambda error: report(f"{error.name()}: {error.str()}"),
        "log_level": 0,
    }
    if "certificate" in login:
        settings |= {"ssl.certificate.location": login["certificate"], "ssl.key.location": login["key"]}
    if "mechanism" in login:
        settings["sasl.mechanism"] = login["mechanism"]
    if "token" in login:
        settings["oauth_cb"] = lambda _: (login["token"], time.time() + 3600)
    elif "user" in login:
        settings |= {"sasl.username": login["user"], "sasl.password": login["password"]}
    return settings


def write(login, settings, report):
    producer = Producer(settings)
    delivered = lambda error, _: error and report(f"{error.name()}: {error.str()}")
    producer.produce(login["topic"], login["group"].encode(), on_delivery=delivered)
    if producer.flush(TIMEOUT_S) > 0:
        raise TimeoutError("the record was not delivered")


def use(login, report):
    settings = settings_of(login, report)
    if "write" in login["does"]:
        write(login, settings, report)
    consumer = Consumer(settings | {"group.id": login["group"], "auto.offset.reset": "earliest"})
    consumer.subscribe([login["topic"]])
    while True:
        message = consumer.poll(1)
        if message is None:
            continue
        if message.error():
            raise KafkaException(message.error())
        if message.value() == login["group"].encode():
            return "read its own record"


try_all(use)
sys.stdout.flush()
# Its threads would keep retrying.
os._exit(0)
