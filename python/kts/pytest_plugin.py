"""The fixtures that pytest finds once the wheel is installed."""

import pytest

from . import Broker, Cluster


@pytest.fixture(scope="session")
def kts_config():
    """The broker keys for kts_broker and kts_fresh_broker. Override this fixture in conftest.py to set some."""
    return {}


@pytest.fixture(scope="session")
def kts_broker(kts_config):
    """A broker that all tests of the session share."""
    with Broker(kts_config) as broker:
        yield broker


@pytest.fixture
def kts_fresh_broker(kts_config):
    """An empty broker for one test."""
    with Broker(kts_config) as broker:
        yield broker


@pytest.fixture(scope="session")
def kts_cluster_options():
    """The options of kts_cluster. Override this fixture in conftest.py to add topics, security or a registry."""
    return {"brokers": 3}


@pytest.fixture(scope="session")
def _kts_session_cluster(kts_cluster_options):
    with Cluster(**kts_cluster_options) as cluster:
        yield cluster


@pytest.fixture
def kts_cluster(_kts_session_cluster):
    """A cluster with failures on demand. It is reset after each test, which fails if one of its faults matched nothing."""
    yield _kts_session_cluster
    _kts_session_cluster.reset()
