"""Simulates many relays that each query one node for all their bindings, and sums up what they experienced."""
import collections
import socket
import statistics
import threading
import time

import bindery
import clients
import relay

PROBE_SECONDS = 0.5

Query = collections.namedtuple("Query", "node outcome first_byte_seconds")
ANSWERED, REFUSED, CLOSED, INCOMPLETE, NOT_LISTENING = "answered", "refused", "closed", "incomplete", "not listening"


def query(node, number, expected_clients):
    """Queries a node as relay `number`, from a loopback address of its own. Reads message boundaries only, to cost little CPU."""
    source = (f"127.1.{number // 250}.{1 + number % 250}", 0)
    begun = time.monotonic()
    first, data, at, messages = None, bytearray(), 0, 0
    try:
        with socket.create_connection(("127.0.0.1", bindery.port(node, 1)), relay.ANSWER_SECONDS_MAX, source) as connection:
            connection.sendall(relay.by_relay(clients.relay_id(number)))
            while chunk := connection.recv(1 << 20):
                first = first or time.monotonic() - begun
                data += chunk
                while at + 2 <= len(data) and (end := at + 2 + (data[at] << 8 | data[at + 1])) <= len(data):
                    is_done = data[at + 2] == relay.DONE
                    if (is_done or messages == 0) and relay.has_error(data[at + 2:end]):
                        return Query(node, REFUSED, first)
                    if is_done:
                        return Query(node, ANSWERED if messages == expected_clients else INCOMPLETE, first)
                    at, messages = end, messages + 1
    except ConnectionRefusedError:
        return Query(node, NOT_LISTENING, None)
    except OSError:
        pass
    return Query(node, CLOSED, first)


def wave(relays, seconds, expected_clients, killed=None):
    """Has the relays connect evenly over that time, to the nodes in turn. Returns the last query of each, and how many moved on.

    A relay tries the next node only if its own is the killed one and did not answer.
    """
    queries, moved = [], []

    def recover(number):
        node = bindery.NODES[number % len(bindery.NODES)]
        done = query(node, number, expected_clients)
        if node == killed and done.outcome in (NOT_LISTENING, CLOSED):
            moved.append(number)
            others = [other for other in bindery.NODES if other != killed]
            done = query(others[len(moved) % len(others)], number, expected_clients)
        queries.append(done)

    threads = [threading.Thread(target=recover, args=(number,), daemon=True) for number in range(relays)]
    begun = time.monotonic()
    for number, thread in enumerate(threads):
        time.sleep(max(0, begun + seconds * number / relays - time.monotonic()))
        thread.start()
    for thread in threads:
        thread.join()
    return queries, len(moved)


class Probes:
    """Queries each node twice a second while it reports ready, as long as the `with` block lasts."""

    def __init__(self, expected_clients, nodes=bindery.NODES):
        self.queries = []
        self.stopped = threading.Event()
        self.threads = [threading.Thread(target=self.probe, args=(node, expected_clients), daemon=True) for node in nodes]

    def probe(self, node, expected_clients):
        while not self.stopped.wait(PROBE_SECONDS):
            if bindery.is_ready(bindery.port(node, 4)):
                self.queries.append(query(node, 0, expected_clients))

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *error):
        self.stopped.set()
        for thread in self.threads:
            thread.join()


def summary(queries):
    """Returns the counts by outcome, and the seconds from connect to the first byte."""
    waits = sorted(done.first_byte_seconds for done in queries if done.first_byte_seconds is not None) or [float("nan")]
    failed = collections.Counter(done.outcome for done in queries if done.outcome != ANSWERED)
    return {"queries": len(queries), "failed": sum(failed.values()), **{f"failed_{why.replace(' ', '_')}": count for why, count in failed.items()},
            "first_byte_median_seconds": round(statistics.median(waits), 3), "first_byte_p99_seconds": round(waits[len(waits) * 99 // 100], 3),
            "first_byte_max_seconds": round(waits[-1], 3)}
