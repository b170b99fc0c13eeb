"""Authentication methods with kafka-python: pure Python over Python's own TLS."""
import logging
import os
import sys

from kafka import KafkaConsumer, KafkaProducer
from kafka.net.sasl.oauth import AbstractTokenProvider

from login_cases import TIMEOUT_S, try_all


class Token(AbstractTokenProvider):
    def __init__(self, token):
        super().__init__()
        self._token = token

    def token(self):
        return self._token


class FailedConnections(logging.Handler):
    """kafka-python retries indefinitely, and logs why each attempt failed."""

    def __init__(self, name, report):
        super().__init__(logging.WARNING)
        self.name, self._tell = name, report

    def emit(self, record):
        if record.threadName in (self.name, f"kafka-io-{self.name}") and record.msg.startswith("Bootstrap connection"):
            self._tell(record.getMessage())


def settings_of(login):
    settings = {
        "bootstrap_servers": login["bootstrap"],
        "client_id": login["name"],
        "security_protocol": "SASL_SSL" if "mechanism" in login else "SSL",
        "ssl_cafile": login["authority"],
    }
    if "certificate" in login:
        settings |= {"ssl_certfile": login["certificate"], "ssl_keyfile": login["key"]}
    if "mechanism" in login:
        settings["sasl_mechanism"] = login["mechanism"]
    if "token" in login:
        settings["sasl_oauth_token_provider"] = Token(login["token"])
    elif "user" in login:
        settings |= {"sasl_plain_username": login["user"], "sasl_plain_password": login["password"]}
    return settings


def use(login, report):
    logging.getLogger("kafka").addHandler(FailedConnections(login["name"], report))
    settings = settings_of(login)
    if "write" in login["does"]:
        producer = KafkaProducer(**settings)
        producer.send(login["topic"], login["group"].encode()).get(timeout=TIMEOUT_S)
    consumer = KafkaConsumer(login["topic"], group_id=login["group"], auto_offset_reset="earliest", **settings)
    for record in consumer:
        if record.value == login["group"].encode():
            return "read its own record"


try_all(use)
sys.stdout.flush()
# Its threads would keep retrying.
os._exit(0)
