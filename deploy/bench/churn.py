"""Simulates a DHCPv6 server whose clients arrive at a steady rate, stay for a few minutes and never return.

No DUID, address or prefix is used twice, so no row is overwritten by a later client. Needs python3-grpcio.
"""
import re
import sys
from typing import Any

import clients
from etcd import embedded
from heartbeats import ALIVE, BEGIN_SYNC, END_SYNC, Feeder, number

SOURCE = "churn"
LINKS = 8
# Each client renews twice. A quarter of the clients move to another relay with the second renewal. Half of them then release
# their leases, and the other leases expire. The times are seconds since the client's first grant.
RENEWALS, RELEASE, VALID_SECONDS = (60, 120), 180, 120
EXPIRY = RENEWALS[-1] + VALID_SECONDS
MOVE_ONE_IN, RELEASE_ONE_IN = 4, 2
# The feeder misses these releases, so that each resync has leases to sweep.
MISS_ONE_IN = 100
COVERAGE_SECONDS = 5
BATCH_ITEMS = 400
# Field numbers and values of feed.proto.
EXCHANGE, COVERAGE = 1, 5
PUT, END = 1, 2
ADDRESS, PREFIX = 1, 2
RELEASED = 1
# An Ack with only a sequence number and a revision accepts every item. In a resync, it also lists the unchanged leases as STALE.
VARINT = rb"[\x80-\xff]*[\x00-\x7f]"
FEED_ACK = rb"\x12%b\x08%b\x10%b" % (VARINT, VARINT, VARINT)
RESYNC_ACK = FEED_ACK + rb"(\x1a%b\x08%b\x10\x02\x2a\x02\x00\x01)*" % (VARINT, VARINT)


def moves(client: int) -> bool:
    # Clients take the links in turn, so this and releases() count rounds, to treat all links alike.
    return client // LINKS // RELEASE_ONE_IN % MOVE_ONE_IN == 0


def releases(client: int) -> bool:
    return client // LINKS % RELEASE_ONE_IN == 0


def exchange(client: int, age: int, now: int, operation: int = PUT, is_copy: bool = False) -> bytes:
    """Returns the item for a client's exchange at the Unix time `now`, which is `age` seconds after its first grant."""
    link = client % LINKS
    relay = link + LINKS if moves(client) and age >= RENEWALS[-1] else link
    hop = embedded(2, clients.link(link).packed) + embedded(3, clients.peer(client).packed)
    hop += embedded(4, clients.relay_options(relay, client))
    details = number(6, VALID_SECONDS) + number(7, VALID_SECONDS) if operation == PUT else number(10, RELEASED)
    common = number(1, operation) + number(5, 1) + details
    address = common + number(2, ADDRESS) + embedded(3, clients.address(link, client).packed)
    prefix = common + number(2, PREFIX) + embedded(3, clients.prefix(link, client).packed) + number(4, 56)
    return bytes(embedded(EXCHANGE, embedded(1, clients.client_id(client)) + number(2, now) + embedded(5, hop)
                          + embedded(8, address) + embedded(8, prefix) + number(9, is_copy)))


class Churn:
    """Feeds the exchanges of one second at a time. Seconds count from `start`, a Unix time. Exits if the node refuses an item."""

    def __init__(self, channel: Any, rate: int, start: int) -> None:
        self.channel = channel
        self.rate = rate
        self.start = start
        self.feeder: Feeder | None = None
        self.covered_since = start

    def arrivals(self, second: int) -> range:
        return range(second * self.rate, (second + 1) * self.rate) if second >= 0 else range(0)

    def feed(self, second: int) -> None:
        now = self.start + second
        items = [exchange(client, age, now) for age in (0, *RENEWALS) for client in self.arrivals(second - age)]
        items += [exchange(client, RELEASE, now, END)
                  for client in self.arrivals(second - RELEASE) if releases(client) and client % MISS_ONE_IN]
        if second % COVERAGE_SECONDS == 0:
            items += [embedded(ALIVE, b""), embedded(COVERAGE, number(1, self.covered_since) + number(2, now))]
        self.send(items, FEED_ACK)

    def restart_feeder(self, second: int) -> None:
        """Opens a session in a new epoch, and resyncs the leases that were live before this second. That leaves a gap in the history."""
        if self.feeder:
            self.feeder.close()
        self.feeder = Feeder(self.channel, SOURCE, 0, epoch=second + 1)
        self.covered_since = self.start + second
        items = [embedded(BEGIN_SYNC, b"")]
        for age in range(EXPIRY):
            arrival = second - 1 - age
            renewal = max(at for at in (0, *RENEWALS) if at <= age)
            items += [exchange(client, renewal, self.start + arrival + renewal, is_copy=True)
                      for client in self.arrivals(arrival) if age < RELEASE or not releases(client)]
        self.send([*items, embedded(END_SYNC, b"")], RESYNC_ACK)

    def send(self, items: list[bytes], expected_ack: bytes) -> None:
        assert self.feeder, "restart_feeder opens the first session"
        for first in range(0, len(items), BATCH_ITEMS):
            response = self.feeder.send_items(items[first:first + BATCH_ITEMS])
            if not re.fullmatch(expected_ack, response):
                sys.exit(f"Error: the node did not accept every item (expected no rejection and no warning): {response[:300]!r}")

    def stored_leases(self, retain_ended: int) -> int:
        """Returns the number of leases that are live, or have ended within the retention, once the churn is steady."""
        mean_stay = RELEASE / RELEASE_ONE_IN + EXPIRY * (1 - 1 / RELEASE_ONE_IN)
        return round(int(clients.LEASES_PER_CLIENT) * self.rate * (mean_stay + retain_ended))

    def history_records(self, retain_history: int) -> int:
        """Returns the number of releases, expiries and moves within the retention."""
        return round(self.rate * (1 + 1 / MOVE_ONE_IN) * retain_history)
