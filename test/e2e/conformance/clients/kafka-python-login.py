"""Authentication methods with kafka-python: pure Python over Python's own TLS."""
import logging
import os
import sys

from kafka import KafkaConsumer, KafkaProducer
from kafka.net.sasl.oauth import AbstractTokenProvider

from ways import PATIENCE_S, try_all


class Token(AbstractTokenProvider):
    def __init__(self, token):
        super().__init__()
        self._token = token

    def token(self):
        return self._token


class FailedConnections(logging.Handler):
    """kafka-python retries indefinitely, and logs why each attempt failed."""

    def __init__(self, name, tell):
        super().__init__(logging.WARNING)
        self.name, self._tell = name, tell

    def emit(self, record):
        if record.threadName in (self.name, f"kafka-io-{self.name}") and record.msg.startswith("Bootstrap connection"):
            self._tell(record.getMessage())


def settings_of(way):
    settings = {
        "bootstrap_servers": way["bootstrap"],
        "client_id": way["name"],
        "security_protocol": "SASL_SSL" if "mechanism" in way else "SSL",
        "ssl_cafile": way["authority"],
    }
    if "certificate" in way:
        settings |= {"ssl_certfile": way["certificate"], "ssl_keyfile": way["key"]}
    if "mechanism" in way:
        settings["sasl_mechanism"] = way["mechanism"]
    if "token" in way:
        settings["sasl_oauth_token_provider"] = Token(way["token"])
    elif "user" in way:
        settings |= {"sasl_plain_username": way["user"], "sasl_plain_password": way["password"]}
    return settings


def use(way, tell):
    logging.getLogger("kafka").addHandler(FailedConnections(way["name"], tell))
    settings = settings_of(way)
    if "write" in way["does"]:
        producer = KafkaProducer(**settings)
        producer.send(way["topic"], way["group"].encode()).get(timeout=PATIENCE_S)
    consumer = KafkaConsumer(way["topic"], group_id=way["group"], auto_offset_reset="earliest", **settings)
    for record in consumer:
        if record.value == way["group"].encode():
            return "read its own record"


try_all(use)
sys.stdout.flush()
# Its threads would keep retrying.
os._exit(0)
