"""Measures how long a grant takes from Kea's reply until a node answers with it, for a sample of the clients."""

import collections
import math
import socket
import struct
import threading
import time
from typing import BinaryIO

import bindery
import clients
import relay

# Each query costs the nodes CPU time that the feed would lack, so the probe asks for few clients.
SAMPLE = 50
QUERIES_MAX = 4
PAUSE_SECONDS = 0.1
LATE_SECONDS_MAX = 120
BY_CLIENT = b"\x02"
# The last byte of the transaction ID, in a frame and in a message.
ID_IN_FRAME, ID_IN_MESSAGE = 5, 3


class Probe:
    """Asks one node ten times a second for the oldest sampled grants that it has not found yet.

    A delay includes the wait for the next query, which is 50 ms on average. The probe runs on its own thread until `figures` is called.
    """

    def __init__(self, node: int) -> None:
        self.address = ("127.0.0.1", bindery.port(node, 1))
        self.waiting: collections.deque[tuple[int, float]] = collections.deque()
        self.delays: list[float] = []
        self.deadline = math.inf
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def on_grant(self, client: int, now: float) -> None:
        if client % SAMPLE == 0:
            self.waiting.append((client, now))

    def is_done(self) -> bool:
        return self.deadline < math.inf and (not self.waiting or time.monotonic() > self.deadline)

    def run(self) -> None:
        while not self.is_done():
            try:
                with socket.create_connection(self.address, relay.ANSWER_SECONDS_MAX) as connection, connection.makefile("rb") as stream:
                    while not self.is_done():
                        if self.ask(connection, stream) < QUERIES_MAX:
                            time.sleep(PAUSE_SECONDS)
            except (OSError, EOFError):
                time.sleep(PAUSE_SECONDS)  # a node closes the connection after it has terminated a query

    def ask(self, connection: socket.socket, stream: BinaryIO) -> int:
        """Queries the oldest waiting clients at once, and returns how many the node has."""
        asked = [self.waiting[index] for index in range(min(QUERIES_MAX, len(self.waiting)))]
        frames = [bytearray(relay.frame(BY_CLIENT + bytes(16) + relay.option(relay.CLIENT_ID, clients.client_id(client))))
                  for client, _ in asked]
        for index, frame in enumerate(frames):
            frame[ID_IN_FRAME] = index
        connection.sendall(b"".join(frames))
        found, unfinished = 0, len(asked)
        while unfinished:
            message = read(stream, struct.unpack("!H", read(stream, 2))[0])
            leases = len(relay.leases_in([message]))
            unfinished -= not leases  # DONE follows a reply with leases
            if leases == clients.LEASES_PER_CLIENT:
                grant = asked[message[ID_IN_MESSAGE]]
                self.delays.append(time.monotonic() - grant[1])
                self.waiting.remove(grant)
                found += 1
        return found

    def figures(self) -> dict[str, float]:
        """Waits until the node has every sampled grant. One that it never gets counts as late."""
        self.deadline = time.monotonic() + LATE_SECONDS_MAX
        self.thread.join()
        delays = sorted(self.delays + [time.monotonic() - granted for _, granted in self.waiting])
        if not delays:
            raise SystemExit("Error: Kea has served none of the sampled clients")
        return {"share_within_1_second": round(sum(delay <= 1 for delay in delays) / len(delays), 4),
                "delay_median_seconds": round(delays[len(delays) // 2], 2), "delay_max_seconds": round(delays[-1], 2)}


def read(stream: BinaryIO, size: int) -> bytes:
    data = stream.read(size)
    if len(data) < size:
        raise EOFError
    return data
