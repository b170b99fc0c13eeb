"""Prints one line per step: `ok NAME`, or `failed NAME: why`. The test counts the lines."""
import sys
import time
import traceback

BOOTSTRAP, PREFIX = sys.argv[1], sys.argv[2]
COMPACTED = sys.argv[3:]
TIMEOUT_S = 30


def report(name, error=None):
    if error is None:
        print(f"ok {name}", flush=True)
        return
    traceback.print_exception(type(error), error, error.__traceback__)
    print(f"failed {name}: {type(error).__name__} {' '.join(str(error).split())[:300]}", flush=True)


def step(name, work):
    try:
        work()
        report(name)
    except Exception as error:
        report(name, error)


def until(is_done, pause=lambda: time.sleep(0.05)):
    """Polls for a condition, because Kafka's brokers learn of new topics with a delay."""
    end = time.monotonic() + TIMEOUT_S
    while not is_done():
        if time.monotonic() > end:
            raise TimeoutError(f"{is_done.__name__} did not come about")
        pause()


def print_record(topic, offset, key):
    """Prints a record of a compacted topic for the test to compare. Returns whether it is the last one."""
    print(f"record {topic} {offset}", flush=True)
    return key == b"end"


def expect(actual, expected):
    if actual != expected:
        raise AssertionError(f"{actual!r} instead of {expected!r}")
