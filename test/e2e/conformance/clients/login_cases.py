"""
Runs the authentication cases (a JSON list in the first argument) concurrently. For each case, prints a line of JSON with the
first outcome that the client reports: the record that it read back, or an error.
"""
import json
import queue
import sys
import threading

TIMEOUT_S = 90


def first_outcome(login, use):
    """`use` writes and reads with the given method; `report` reports errors that a library only passes to a callback or logs."""
    outcomes = queue.Queue()

    def work():
        try:
            outcomes.put(use(login, outcomes.put))
        except Exception as error:
            outcomes.put(f"{type(error).__name__}: {error}")

    threading.Thread(target=work, name=login["name"], daemon=True).start()
    return outcomes


def try_all(use):
    logins = json.loads(sys.argv[1])
    pending = [(login["name"], first_outcome(login, use)) for login in logins]
    for name, outcomes in pending:
        try:
            outcome = outcomes.get(timeout=TIMEOUT_S)
        except queue.Empty:
            outcome = "no outcome was reported"
        print(json.dumps({"name": name, "outcome": outcome}), flush=True)
