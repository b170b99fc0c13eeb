"""
Tries each way to log in (a list in JSON, the first argument), all at the same time. For each one a line of JSON says what
its user is told first: the record that came back, or an error.
"""
import json
import queue
import sys
import threading

PATIENCE_S = 90


def told_first(way, use):
    """`use` writes and reads with the given method; `tell` reports errors that a library only passes to a callback or logs."""
    told = queue.Queue()

    def work():
        try:
            told.put(use(way, told.put))
        except Exception as error:
            told.put(f"{type(error).__name__}: {error}")

    threading.Thread(target=work, name=way["name"], daemon=True).start()
    return told


def try_all(use):
    ways = json.loads(sys.argv[1])
    answers = [(way["name"], told_first(way, use)) for way in ways]
    for name, told in answers:
        try:
            outcome = told.get(timeout=PATIENCE_S)
        except queue.Empty:
            outcome = "nothing was said"
        print(json.dumps({"name": name, "outcome": outcome}), flush=True)
