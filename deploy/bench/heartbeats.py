"""Keeps sources alive through the feed API, with heartbeats that report their servers' clocks. Needs python3-grpcio."""
import concurrent.futures
import importlib
import itertools
import queue
import threading
import time
from collections.abc import Callable
from typing import Any

from etcd import embedded, varint

INTERVAL_SECONDS = 0.1
STREAM_SECONDS_MAX = 3600
# Each feeder has its own connection, because a node limits the streams of one.
CHANNEL_OPTIONS = [("grpc.use_local_subchannel_pool", 1)]
# Field numbers and values of feed.proto.
OPEN, BATCH = 1, 2
BEGIN_SYNC, END_SYNC, ALIVE = 2, 3, 4
LONG_RUNNING = 2


def number(field: int, value: int) -> bytes:
    return bytes(varint(field << 3) + varint(value))


class Feeder:
    """Holds one feed stream, and waits for the acknowledgement of each batch."""

    def __init__(self, channel: Any, source: str, seconds_ahead: int, epoch: int = 1) -> None:
        self.seconds_ahead = seconds_ahead
        self.sequence = 1
        self.requests: queue.Queue[bytes] = queue.Queue()
        self.responses = channel.stream_stream("/bindery.v1.Feed/Stream")(iter(self.requests.get, b""), timeout=STREAM_SECONDS_MAX)
        self.call(OPEN, embedded(1, source.encode()) + embedded(2, b"heartbeats") + number(3, epoch) + number(4, LONG_RUNNING))

    def call(self, kind: int, body: bytes) -> bytes:
        self.requests.put(embedded(kind, body))
        return bytes(next(self.responses))

    def send(self, *kinds: int) -> None:
        """Sends one empty item of each kind."""
        self.send_items([embedded(kind, b"") for kind in kinds])

    def send_items(self, items: list[bytes]) -> bytes:
        """Sends encoded items as one batch, and returns the encoded response."""
        batch = b"".join(embedded(2, item) for item in items)
        response = self.call(BATCH, number(1, self.sequence) + batch + number(3, int(1000 * (time.time() + self.seconds_ahead))))
        self.sequence += len(items)
        return response

    def close(self) -> None:
        self.requests.put(b"")


def open_plain_channel(server: str) -> Any:
    # The module has no type hints.
    return importlib.import_module("grpc").insecure_channel(server, CHANNEL_OPTIONS)


class Heartbeats:
    """Sends ten heartbeats a second. The sources take turns, so the number of log entries does not depend on theirs."""

    def __init__(self, server: str, existing_source: str, open_channel: Callable[[str], Any] = open_plain_channel) -> None:
        self.server = server
        self.open_channel = open_channel
        self.channels: list[Any] = []
        self.feeders = [self.connect(existing_source, 0)]
        self.stopped = threading.Event()
        self.result = concurrent.futures.ThreadPoolExecutor(1).submit(self.run)

    def connect(self, source: str, seconds_ahead: int) -> Feeder:
        self.channels.append(self.open_channel(self.server))
        return Feeder(self.channels[-1], source, seconds_ahead)

    def add_source(self, seconds_ahead: int = 0) -> None:
        """Adds a source that has finished a resync without leases."""
        feeder = self.connect(f"server-{len(self.feeders)}", seconds_ahead)
        feeder.send(BEGIN_SYNC, END_SYNC, ALIVE)
        self.feeders.append(feeder)

    def run(self) -> None:
        turns = itertools.count()
        while not self.stopped.wait(INTERVAL_SECONDS):
            self.feeders[next(turns) % len(self.feeders)].send(ALIVE)

    def stop(self) -> None:
        """Closes the streams. Raises the error of a failed heartbeat."""
        self.stopped.set()
        try:
            self.result.result(timeout=60)
        finally:
            for channel in self.channels:
                channel.close()
