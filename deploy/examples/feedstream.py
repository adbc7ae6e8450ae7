"""Implements the client side of Bindery's feed protocol (feed.proto), as every feeder must.

Items are kept until they are acknowledged. After a failure they are resent with the same sequence numbers, to the next node if
necessary. The caller's thread numbers the items, one thread talks to a node, and one handles timeouts and heartbeats. They
synchronize on `Stream.changed`.
"""
from __future__ import annotations

import json
import os
import subprocess
import sys
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from dataclasses import asdict, dataclass
from itertools import islice
from pathlib import Path
from typing import Any, NamedTuple

import grpc

from bindery.v1 import feed_pb2 as pb  # protoc --python_out=. bindery/v1/feed.proto

BATCH_ITEMS_MAX = 1_000
BATCH_OCTETS_MAX = 96 << 10  # the API accepts 128 KiB, or 256 KiB for a single item
ANSWER_SECONDS_MAX = 20.0  # response timeout; the next node is then tried
PAUSE_SECONDS_MAX = 2.0
CHANNEL = [("grpc.keepalive_time_ms", 15_000), ("grpc.keepalive_timeout_ms", 5_000), ("grpc.http2.max_pings_without_data", 0)]
CODE = grpc.StatusCode
# Errors that a retry does not fix. FAILED_PRECONDITION means that this feeder is fenced: another process now uses its name.
# The exception is when the held epoch is ours: then one of our own earlier Open requests arrived late.
FINAL = {CODE.FAILED_PRECONDITION, CODE.INVALID_ARGUMENT, CODE.UNIMPLEMENTED, CODE.NOT_FOUND, CODE.PERMISSION_DENIED}
TOO_LARGE = "bindery-message-octets-max"  # this trailer marks RESOURCE_EXHAUSTED for an oversized message; do not retry
SAME_NODE = {CODE.ABORTED, CODE.RESOURCE_EXHAUSTED}  # a sequence gap or overload: the node is healthy, so retry there


class Ended(Exception):
    """The feeder must stop because of a permanent error."""


class Unreadable(Exception):
    """A TLS file cannot be read at the moment."""


class Anew(Exception):
    """A full resync is needed, for example because the cluster lost acknowledged items. Call `begin_anew` first."""


def say(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


@dataclass
class State:
    """The state that survives a restart. The event at input `offset` is item `sequence` + 1, and only events follow it.
    So after a crash, the next process gives the same numbers to the events that were already sent."""

    path: Path
    epoch: int = 0
    sequence: int = 0
    offset: int = 0
    incarnation: str = ""
    resync: bool = True  # a full resync is needed, or was in progress

    @staticmethod
    def load(path: Path) -> State:
        return State(path, **json.loads(path.read_text())) if path.exists() else State(path)

    def save(self) -> None:
        fresh = self.path.with_name(self.path.name + ".new")
        with open(fresh, "w") as out:
            json.dump({name: value for name, value in asdict(self).items() if name != "path"}, out)
            out.flush()
            os.fsync(out.fileno())
        os.replace(fresh, self.path)
        folder = os.open(self.path.absolute().parent, os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)

    def next_epoch(self) -> None:
        """Starts a new epoch when the feeder cannot resume. Sequence numbers restart at 1, and a running sync is aborted."""
        self.epoch = max(self.epoch + 1, time.time_ns() // 1_000_000)
        self.sequence, self.incarnation, self.resync = 0, "", True
        self.save()


class Held(NamedTuple):
    """An unacknowledged item."""

    sequence: int
    item: pb.Item
    octets: int
    after: int | None  # the input offset after this event; None if the item is not an event


def credentials(ca: Path, cert: Path, key: Path) -> grpc.ChannelCredentials:
    """Loads the mutual TLS credentials from the PEM files that `bindery cert client` creates."""
    return grpc.ssl_channel_credentials(ca.read_bytes(), key.read_bytes(), cert.read_bytes())


class Call:
    """One call of Feed.Stream."""

    def __init__(self, node: str) -> None:
        self.node = node
        self.sent = 0  # how many of the held items this call has sent, oldest first
        self.opened = self.over = False
        self.responses: Any = None
        self.due_since = time.monotonic()  # when the wait for a response began


class Stream:
    """Sends items to one node at a time, with a bounded window of unacknowledged items."""

    def __init__(self, nodes: list[str], source: str, feeder: str, state: State, window_items: int, window_octets: int,
                 alive: str | None, alive_seconds: float, security: Callable[[], grpc.ChannelCredentials] | None = None,
                 is_service: bool = False) -> None:
        self.is_service = is_service  # runs unattended, so it waits for a refused certificate to be renewed
        self.security = security  # invoked for each call, to pick up renewed files; None disables TLS
        self.nodes, self.source, self.feeder, self.state = nodes, source, feeder, state
        self.window_items, self.window_octets = window_items, window_octets
        self.alive, self.alive_seconds, self.alive_due, self.alive_waits = alive, alive_seconds, 0.0, False
        self.changed = threading.Condition()
        self.held: deque[Held] = deque()
        self.octets = self.most_items = self.most_octets = 0
        self.acked = max(0, state.sequence - 1)  # the last may be an alive item that was numbered and never sent
        self.highest = 0  # the highest sequence that this process may have sent in this epoch
        self.next = 0  # the sequence of the next item; 0 until a session was opened under this epoch
        self.counts = {"items": 0, "rejected": 0, "stale": 0, "seen_before": 0, "sessions": 0}
        self.call: Call | None = None
        self.failure: Exception | None = None
        self.closed = False
        self.saved_at = 0.0
        self.talker = threading.Thread(target=self._talk, daemon=True)
        self.talker.start()
        threading.Thread(target=self._look_after_time, daemon=True).start()

    # ---- methods for the caller; put, flush and check raise Anew or Ended

    def put(self, item: pb.Item, after: int | None = None) -> None:
        """Numbers an item. Waits while the window is full, so that the input is read no faster than the cluster commits."""
        octets, since, told = item.ByteSize(), time.monotonic(), False
        with self.changed:
            while self.failure is None and not self._has_room(octets):
                self.changed.wait(1)
                if not told and self.held and time.monotonic() - since > 1:
                    say(f"window full, waiting for the cluster; unacknowledged items: {len(self.held)}, bytes: {self.octets}")
                    told = True
            self.check()
            self._append(item, octets, after)

    def flush(self) -> None:
        """Waits until everything is acknowledged."""
        with self.changed:
            while self.failure is None and (self.held or not self.next):
                self.changed.wait()
            self.check()
            self.state.save()

    def check(self) -> None:
        if self.failure is not None:
            raise self.failure

    def begin_anew(self) -> list[tuple[pb.Item, int]]:
        """Continues with a higher epoch. Returns the unacknowledged events, which the caller must send again."""
        with self.changed:
            events = [(held.item, held.after) for held in self.held if held.after is not None]
            self.held.clear()
            self.octets = self.acked = self.highest = self.next = 0
            self.state.next_epoch()
            self.failure = None
            if self.call is not None:
                self._drop(self.call)
            self.changed.notify_all()
            return events

    def resynced(self) -> None:
        """Records that the resync is finished. Only events and alive items follow."""
        with self.changed:
            self.state.resync = False
            self.state.save()

    def close(self) -> None:
        with self.changed:
            self.closed = True
            self.changed.notify_all()
        self.talker.join(5)

    def _has_room(self, octets: int) -> bool:
        fits = len(self.held) < self.window_items and self.octets + octets <= self.window_octets
        return self.next > 0 and not self.alive_waits and (fits or not self.held)

    def _append(self, item: pb.Item, octets: int, after: int | None) -> None:
        self.held.append(Held(self.next, item, octets, after))
        self.next += 1
        self.octets += octets
        self.most_items, self.most_octets = max(self.most_items, len(self.held)), max(self.most_octets, self.octets)
        self.changed.notify_all()

    @staticmethod
    def _drop(call: Call) -> None:
        call.over = True  # ignore any further responses
        if call.responses is not None:
            call.responses.cancel()

    # ---- the thread that talks to a node

    def _talk(self) -> None:
        at = failures = 0
        while True:
            with self.changed:
                while self.failure is not None and not self.closed:
                    self.changed.wait()  # for begin_anew
                if self.closed:
                    return
                call = self.call = Call(self.nodes[at % len(self.nodes)])
            status, text = CODE.UNAVAILABLE, "the node closed the stream"
            failure: Exception | None = None
            try:
                self._converse(call)
            except (Anew, Ended) as found:
                status, text, failure = CODE.CANCELLED, str(found), found
            except Unreadable as found:
                text = str(found)
            except grpc.RpcError as error:
                status, text = error.code(), error.details()
                is_too_large = any(name == TOO_LARGE for name, _ in error.trailing_metadata() or ())
                # If the certificate was accepted before, it has probably expired. The next call reloads the files.
                is_wrong_certificate = status == CODE.UNAUTHENTICATED and not (self.is_service or self.counts["sessions"])
                if is_too_large or is_wrong_certificate or status in FINAL and not str(text).endswith(f"held epoch {self.state.epoch}"):
                    failure = Ended(f"{status.name}: {text}")
            if self.closed:
                return
            say(f"lost connection to {call.node}: {status.name}: {text}")
            with self.changed:
                self.failure = failure
                self.changed.notify_all()
            at += status not in SAME_NODE
            failures = 0 if call.opened else failures + 1
            # Try each node once with a short delay, then back off exponentially.
            time.sleep(min(PAUSE_SECONDS_MAX, 0.05 * 2 ** min(10, failures // len(self.nodes))))

    def _channel(self, node: str) -> grpc.Channel:
        if self.security is None:
            return grpc.insecure_channel(node, CHANNEL)
        try:
            credentials = self.security()
        except OSError as unreadable:
            raise Unreadable(f"cannot read a TLS file: {unreadable}") from unreadable
        return grpc.secure_channel(node, credentials, CHANNEL)

    def _converse(self, call: Call) -> None:
        with self._channel(call.node) as channel:
            method = channel.stream_stream("/bindery.v1.Feed/Stream", request_serializer=pb.FeedRequest.SerializeToString,
                                           response_deserializer=pb.FeedResponse.FromString)
            call.responses = method(self._requests(call))
            try:
                for response in call.responses:
                    with self.changed:
                        if call.over:
                            return
                        if response.HasField("opened"):
                            self._opened(call, response.opened)
                        else:
                            self._acked(call, response.ack)
                        call.due_since = time.monotonic()
                        self.changed.notify_all()
            finally:
                with self.changed:
                    call.over = True
                    self.changed.notify_all()
                call.responses.cancel()

    def _requests(self, call: Call) -> Iterator[pb.FeedRequest]:
        """Yields the requests to send. gRPC takes the next one only after flow control has accepted the previous one."""
        mode = pb.Open.LONG_RUNNING if self.is_service or self.alive else pb.Open.ONE_TIME
        yield pb.FeedRequest(open=pb.Open(source=self.source, feeder=self.feeder, epoch=self.state.epoch, mode=mode))
        while True:
            with self.changed:
                while not (call.over or self.closed or (call.opened and call.sent < len(self.held))):
                    self.changed.wait()
                if call.over or self.closed:
                    return
                batch = pb.Batch(first_sequence=self.held[call.sent].sequence, source_clock_millis=time.time_ns() // 1_000_000)
                octets = 0
                for held in islice(self.held, call.sent, call.sent + BATCH_ITEMS_MAX):
                    octets += held.octets + 5
                    if batch.items and octets > BATCH_OCTETS_MAX:
                        break
                    batch.items.append(held.item)
                if call.sent == 0:
                    call.due_since = time.monotonic()
                call.sent += len(batch.items)
                self.highest = max(self.highest, batch.first_sequence + len(batch.items) - 1)
            yield pb.FeedRequest(batch=batch)

    def _opened(self, call: Call, opened: pb.Opened) -> None:
        last, incarnation = opened.last_sequence, opened.incarnation.hex()
        say(f"session opened at {call.node}: epoch {self.state.epoch}, session {opened.session}, last sequence {last}")
        self.counts["sessions"] += 1
        if self.state.incarnation not in ("", incarnation) or last < self.acked:
            raise Anew(f"the cluster was restored: incarnation {incarnation}, was {self.state.incarnation}; sequence {last}, was {self.acked}")
        if not self.next:
            self.state.incarnation, self.highest = incarnation, last
            # Continue from the saved state, even if the cluster has more. It skips the items that it already has.
            self.next = min(last, self.state.sequence) + 1
            if self.next == self.state.sequence:
                self._append(pb.Item(alive=pb.Alive()), 2, None)
        elif last > self.highest:
            raise Ended(f"another process is feeding as {self.source}/{self.feeder} with epoch {self.state.epoch}")
        call.opened = True  # this call has sent nothing yet, so it starts with the oldest unacknowledged item

    def _acked(self, call: Call, ack: pb.Ack) -> None:
        while self.held and self.held[0].sequence <= ack.through_sequence:
            done = self.held.popleft()
            call.sent -= 1
            self.octets -= done.octets
            self.counts["items"] += 1
            self.state.sequence = self.acked = done.sequence
            if done.after is not None:
                self.state.offset = done.after
        for result in ack.results:
            self.counts[pb.ItemResult.Outcome.Name(result.outcome).lower()] += 1
            if result.outcome == pb.ItemResult.REJECTED:
                say(f"the cluster rejected item {result.sequence}: {pb.RejectReason.Name(result.reason)}: {result.message}")
        if time.monotonic() - self.saved_at > 1:  # the interval does not affect correctness; see State
            self.state.save()
            self.saved_at = time.monotonic()

    # ---- the thread for timeouts and heartbeats

    def _look_after_time(self) -> None:
        while not self.closed:
            time.sleep(0.2)
            with self.changed:
                call = self.call
                is_due = call is not None and not call.over and (not call.opened or call.sent > 0)
                if is_due and time.monotonic() - call.due_since > ANSWER_SECONDS_MAX:
                    say(f"timeout waiting for a response from {call.node}")
                    self._drop(call)
            if self.alive and time.monotonic() >= self.alive_due and self.next > 0:
                self._tell_alive(self.alive)

    def _is_idle(self) -> bool:
        return self.failure is None and self.next > 0 and not self.held

    def _tell_alive(self, command: str) -> None:
        self.alive_due = time.monotonic() + min(5.0, self.alive_seconds)
        try:
            if subprocess.run(command, shell=True, timeout=10, stdout=subprocess.DEVNULL).returncode != 0:
                return
        except subprocess.TimeoutExpired:
            return
        with self.changed:
            self.alive_waits = True  # blocks put, so that the alive item goes between two events
            if self.changed.wait_for(self._is_idle, timeout=5):
                self.state.sequence = self.next  # save first, so that no event reuses this number after a crash
                self.state.save()
                self._append(pb.Item(alive=pb.Alive()), 2, None)
                say("alive")
                self.alive_due = time.monotonic() + self.alive_seconds
            self.alive_waits = False
            self.changed.notify_all()
