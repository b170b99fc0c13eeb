"""Runs a Kafka-compatible cluster as a child process, with failures on demand.

with kts.Cluster(brokers=3, topics=["orders"]) as cluster:
    producer = Producer(cluster.client_config())
    cluster.kill_broker(cluster.leader_of("orders"))
"""

from ._control import ControlError, Fault
from ._process import Broker, BrokerError, Cluster, executable

__all__ = ["Broker", "BrokerError", "Cluster", "ControlError", "Fault", "executable"]
