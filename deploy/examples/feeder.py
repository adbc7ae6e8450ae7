#!/usr/bin/env python3
"""Example feeder: sends a DHCPv6 server's lease events, one JSON object per line, to Bindery. See README.md."""
from __future__ import annotations

import argparse
import json
import os
import queue
import sys
import threading
import time
from collections import deque
from functools import partial
from ipaddress import IPv6Address, IPv6Network
from pathlib import Path
from typing import Any

from bindery.v1 import feed_pb2 as pb

from feedstream import Anew, Ended, State, Stream, credentials, say

ITEM_OCTETS_MAX = 255 << 10  # a batch with a single item may be 256 KiB, including the batch's own fields
PUTS = ("grant", "renew")
ENDS = {"release": pb.RELEASED, "decline": pb.DECLINED, "expire": pb.EXPIRED, "remove": pb.REMOVED}
SEENS = ("confirm", "moved")  # the client was seen, but its leases did not change
UNREADABLE = (ValueError, KeyError, TypeError, AttributeError)


def lease(told: dict[str, Any], event: str) -> pb.LeaseUpdate:
    update = pb.LeaseUpdate(iaid=told.get("iaid", 0))
    if "prefix" in told:
        prefix = IPv6Network(told["prefix"])
        update.kind, update.address, update.prefix_length = pb.PREFIX, prefix.network_address.packed, prefix.prefixlen
    else:
        update.kind, update.address, update.prefix_length = pb.ADDRESS, IPv6Address(told["address"]).packed, 128
    if event in PUTS:
        update.operation, update.preferred, update.valid = pb.LeaseUpdate.PUT, told["preferred"], told["valid"]
    elif event in ENDS:
        update.operation, update.end_reason = pb.LeaseUpdate.END, ENDS[event]
    else:
        update.operation = pb.LeaseUpdate.SEEN
    return update


def exchange(told: dict[str, Any], copy: bool = False) -> pb.Item:
    """Converts one input line to an item. Raises one of UNREADABLE if that fails; the cluster validates the rest."""
    event = told["event"]
    if event not in (*PUTS, *ENDS, *SEENS):
        raise ValueError(f"unknown event {event!r} (expected {', '.join((*PUTS, *ENDS, *SEENS))} or resync)")
    made = pb.Exchange(client=bytes.fromhex(told.get("client", "")), cltt=told["cltt"], copy=copy, link=told.get("link", ""),
                       options=bytes.fromhex(told.get("options", "")))
    if "subnet" in told:
        made.subnet_id = told["subnet"]
    for hop in told.get("relays", ()):  # outermost relay (nearest to the server) first
        made.relays.add(hop_count=hop.get("hop", 0), link_address=IPv6Address(hop["link"]).packed,
                        peer_address=IPv6Address(hop["peer"]).packed, options=bytes.fromhex(hop.get("options", "")))
    made.leases.extend(lease(one, event) for one in told.get("leases", ()))
    item = pb.Item(exchange=made)
    if item.ByteSize() > ITEM_OCTETS_MAX:
        raise ValueError(f"the item has {item.ByteSize()} bytes (expected at most {ITEM_OCTETS_MAX})")
    return item


class Feeder:
    """Sends a server's events as they happen, and all its leases whenever the cluster needs a full resync."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.unreadable = 0
        state = State.load(options.state)
        self.anew = state.resync or options.events == "-"  # a pipe cannot be replayed
        if self.anew:
            state.next_epoch()
        self.offset = 0 if options.events == "-" else state.offset
        files = (options.ca, options.cert, options.key)
        self.stream = Stream(options.node, options.source, options.feeder, state, options.window_items, options.window_octets,
                             options.alive, options.alive_every, partial(credentials, *files) if options.ca else None,
                             is_service=options.follow)
        self.pending: deque[tuple[pb.Item, int]] = deque()  # events that are not numbered yet
        self.lines: queue.Queue[tuple[str, int] | None] = queue.Queue(1)  # None marks the end of the input

    def run(self) -> int:
        threading.Thread(target=self.read, daemon=True).start()
        due, ended = self.anew, False
        while True:
            try:
                if due:
                    self.resync()
                    due = False
                while self.pending:
                    self.stream.put(*self.pending[0])
                    self.pending.popleft()
                if ended:
                    self.stream.flush()
                    break
                ended = not self.next_event()
            except Anew as reason:
                say(f"starting a full resync: {reason}")
                self.pending.extendleft(reversed(self.stream.begin_anew()))
                due = True
        self.stream.close()
        counts = self.stream.counts | {"unreadable": self.unreadable}
        print(json.dumps(counts | {"most_items": self.stream.most_items, "most_octets": self.stream.most_octets}))
        return 8 if counts["rejected"] or self.unreadable else 0

    def read(self) -> None:
        """Queues each complete input line, with the offset after it."""
        offset = self.offset
        with sys.stdin.buffer if self.options.events == "-" else open(self.options.events, "rb") as events:
            if offset:
                events.seek(offset)
            while True:
                line = events.readline()
                if line.endswith(b"\n"):
                    offset += len(line)
                    self.lines.put((line.decode(errors="replace"), offset))
                elif self.options.follow:
                    events.seek(offset)  # the last line is incomplete and still being written
                    time.sleep(0.1)
                else:
                    self.lines.put(None)
                    return

    def next_event(self) -> bool:
        """Waits briefly for the next event and queues it. Returns False at the end of the input."""
        try:
            next_line = self.lines.get(timeout=0.2)
        except queue.Empty:
            self.stream.check()
            return True
        if next_line is None:
            return False
        line, after = next_line
        try:
            told = json.loads(line)
            if told["event"] == "resync":
                raise Anew("the DHCPv6 server requested it")
            self.pending.append((exchange(told), after))
        except UNREADABLE as fault:
            self.unread(line, fault)
        return True

    def resync(self) -> None:
        """Sends every lease that the server holds, so that the cluster removes all others from this source."""
        stream, told = self.stream, 0
        unreadable, rejected = self.unreadable, stream.counts["rejected"]
        stream.put(pb.Item(begin_sync=pb.BeginSync()))
        with open(self.options.held, encoding="utf-8", errors="replace") as lines:
            for line in lines:
                try:
                    grant = json.loads(line)
                    live = [one for one in grant["leases"] if one["valid"] == 0xFFFFFFFF or grant["cltt"] + one["valid"] > time.time()]
                    item = exchange(grant | {"event": "grant", "leases": live}, copy=True)  # a copy with an equal CLT changes nothing
                except UNREADABLE as fault:
                    self.unread(line, fault)
                    continue
                if live:
                    stream.put(item)
                    told += 1
        stream.flush()
        # If any lease was unreadable or rejected, mark the resync as incomplete. The cluster then removes nothing.
        incomplete = self.unreadable > unreadable or stream.counts["rejected"] > rejected
        stream.put(pb.Item(end_sync=pb.EndSync(incomplete=incomplete)))
        stream.flush()
        stream.resynced()
        say(f"resync {'incomplete' if incomplete else 'complete'}; bindings sent: {told}")

    def unread(self, line: str, fault: Exception) -> None:
        self.unreadable += 1
        say(f"skipping an unreadable line: {type(fault).__name__}: {fault}: {line.strip()[:200]}")


def main() -> int:
    parser = argparse.ArgumentParser(description="Sends a DHCPv6 server's lease events, one JSON object per line, to Bindery.")
    option = parser.add_argument
    option("--node", action="append", required=True, metavar="HOST:PORT", help="API address of a node, such as 127.0.0.1:15472 for bindery dev; repeat for failover")
    option("--source", required=True, help="name of the DHCPv6 server, or of the HA pair that shares its leases")
    option("--feeder", default="example", help="name of this feeder, unique within the source")
    option("--state", type=Path, required=True, help="file in which the feeder saves its epoch and input position")
    option("--held", type=Path, required=True, help="file with all of the server's leases, as grant events; read at each full resync")
    option("--events", default="-", help="file that the server appends its events to; - is standard input")
    option("--follow", action="store_true", help="wait for new events at the end of the --events file")
    option("--alive", metavar="COMMAND", help="health check that exits with 0 while the DHCPv6 server is serving clients")
    option("--alive-every", type=float, default=300, metavar="SECONDS", help="heartbeat interval; use a third of the cluster's source-silent-after")
    option("--ca", type=Path, metavar="FILE", help="the cluster's CA certificate (PEM); enables TLS, with --cert and --key")
    option("--cert", type=Path, metavar="FILE", help="the feeder's certificate (PEM), created by bindery cert client")
    option("--key", type=Path, metavar="FILE", help="the feeder's private key (PEM)")
    option("--window-items", type=int, default=4_096, help="maximum number of unacknowledged items")
    option("--window-octets", type=int, default=1 << 20, help="maximum total size of unacknowledged items, in bytes")
    options = parser.parse_args()
    if not options.state.absolute().parent.is_dir():
        parser.error(f"--state: directory {options.state.absolute().parent} does not exist; create it first")
    files = {"--ca": options.ca, "--cert": options.cert, "--key": options.key}
    missing = [name for name, file in files.items() if file is None]
    if 0 < len(missing) < len(files):
        parser.error(f"missing {' and '.join(missing)} (expected --ca, --cert and --key together)")
    for name, file in files.items():
        if file is not None and not os.access(file, os.R_OK):
            parser.error(f"{name}: cannot read {file} (expected a PEM file created by bindery cert)")
    try:
        return Feeder(options).run()
    except Ended as ended:
        say(f"exiting: {ended}")
        return 5
    except KeyboardInterrupt:
        say("interrupted")  # the next start resumes from the state file, as after a crash
        return 130


if __name__ == "__main__":
    code = main()
    sys.stdout.flush()
    os._exit(code)  # Python cannot exit normally while a thread is blocked on input
