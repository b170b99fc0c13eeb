"""Failures on demand with confluent-kafka. The kts wheel provides the fixture kts_cluster."""

import json
import urllib.request

import kts
import pytest
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer


def send(cluster, values, config=None):
    producer = Producer({**cluster.client_config(), **(config or {})})
    for value in values:
        producer.produce("orders", value)
    assert producer.flush(60) == 0


def values_in(cluster):
    return [record["value"] for record in cluster.read("orders")]


def test_orders_survive_a_failover(kts_cluster):
    kts_cluster.create_topics(["orders"])
    send(kts_cluster, ["tea"])
    kts_cluster.kill_broker(kts_cluster.leader_of("orders"))
    send(kts_cluster, ["cake"])
    assert values_in(kts_cluster) == ["tea", "cake"]


@pytest.mark.parametrize(("is_idempotent", "expected"), [(False, ["tea", "tea"]), (True, ["tea"])])
def test_only_an_idempotent_producer_survives_a_lost_response(kts_cluster, is_idempotent, expected):
    kts_cluster.create_topics(["orders"])
    with kts_cluster.add_fault(api="Produce", topic="orders", lose_response=True, times=1):
        send(kts_cluster, ["tea"], {"enable.idempotence": is_idempotent})
    assert values_in(kts_cluster) == expected


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_a_rebalance_revokes_partitions_and_an_eviction_loses_them(kts_cluster, protocol):
    kts_cluster.create_topics(["orders"])
    heartbeat = {"heartbeat.interval.ms": 100} if protocol == "classic" else {}
    consumer = Consumer({**kts_cluster.client_config(), "group.id": "kitchen", "group.protocol": protocol, **heartbeat})
    events = []
    callbacks = {f"on_{name}": lambda *_, name=name: events.append(name) for name in ("assign", "revoke", "lost")}
    consumer.subscribe(["orders"], **callbacks)

    def poll_until_assigned():
        events.clear()
        for _ in range(600):
            consumer.poll(0.1)
            if events[-1:] == ["assign"] and consumer.assignment():
                return events[0]
        raise TimeoutError(events)

    assert poll_until_assigned() == "assign"
    kts_cluster.rebalance("kitchen", wait=False)
    assert poll_until_assigned() == "revoke"
    kts_cluster.evict_member("kitchen")
    assert poll_until_assigned() == "lost"
    consumer.close()


def test_a_transaction_that_timed_out_cannot_commit(kts_cluster):
    kts_cluster.create_topics(["orders"])
    producer = Producer({**kts_cluster.client_config(), "transactional.id": "shop"})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("orders", "tea")
    producer.flush(60)
    kts_cluster.time_out_transaction("shop")
    with pytest.raises(KafkaException):
        producer.commit_transaction(60)
    assert values_in(kts_cluster) == []


def test_a_fault_that_matches_nothing_fails_the_test(kts_cluster):
    with pytest.raises(kts.ControlError, match="matched no request"), kts_cluster.add_fault(api="Produce", delay_ms=10):
        pass


def test_acls_and_the_registry():
    acls = [{"user": "shop", "topic": "orders", "operations": ["Describe"]}]
    options = {"tls": "mutual", "sasl": "scram-sha-512", "users": ["shop"], "acls": acls, "schema_registry": True}
    with kts.Cluster(topics={"orders": {"records": [{"key": b"a", "value": {"item": "tea"}}]}}, **options) as cluster:
        errors = []
        producer = Producer(cluster.client_config("shop"))
        producer.produce("orders", "cake", on_delivery=lambda error, _: errors.append(error.code()))
        producer.flush(60)
        assert errors == [KafkaError.TOPIC_AUTHORIZATION_FAILED]
        assert values_in(cluster) == ['{"item":"tea"}']
        with urllib.request.urlopen(f"{cluster.schema_registry_url}/subjects") as response:
            assert json.load(response) == []
