"""The rows that Bindery keeps of its clients, as keys of an etcd: as many, each as long, and changed in transactions that keep the indexes right.

Bindery's own are described in store/src/main/java/bindery/store/row/Schema.java. With 20,000 clients of `bindery bench feed` its rows in `binding` had 14 and 290 octets, those in
`relay` 27 and 209, in `remote` 30 and 0, in `client` 17 and 0, in `lease` 20 and 16 and in `expiry` 23 and 0. A key here has one octet more, since etcd has no column families.
"""
import struct

import clients
import etcd

IN_FLIGHT = 64
# What a row has before and behind the relay's data, whose length varies; etcd does not look into values.
STREAM_HEAD, RELAY_HEAD, BOOKKEEPING = 116, 50, 69
CREATED, MODIFIED = b"\x10\x01\x28", b"\x10\x02\x30"


def is_at(key, target, revision):
    """The condition that a key was created, or modified, at a revision; 0 is that of a key that is not there."""
    return etcd.embedded(1, etcd.embedded(3, key) + target + etcd.varint(revision))


def puts(key, value):
    return etcd.embedded(2, etcd.embedded(2, etcd.put(key, value)))


def revision(reply):
    """At which the keys of a transaction were written; None if its conditions did not hold."""
    end = 2 + reply[1]
    at, values = 2, {}
    while at < end:
        field, value, shift = reply[at] >> 3, 0, 0
        at += 1
        while True:
            octet = reply[at]
            value |= (octet & 0x7F) << shift
            at, shift = at + 1, shift + 7
            if octet < 0x80:
                break
        values[field] = value
    return values[3] if reply[end:end + 2] == b"\x10\x01" else None


class Rows:
    """The rows of clients behind one relay in an etcd, and at which revision each binding was written last, as a feeder would remember."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.written = {}

    def write(self, numbers, per_transaction):
        """Writes the exchanges of clients, none of them twice; the seconds from the first transaction, all of which are made by then, to the last reply.

        New ones get all rows on the condition that there is no such binding. Of others the binding and the relay's index are written again, on the condition that nobody
        has done so meanwhile. The lease rows of a renewal are as they were, and so is its expiry row: like Bindery's it says when to look, and not when the lease ends.
        """
        groups = [numbers[at:at + per_transaction] for at in range(0, len(numbers), per_transaction)]
        requests = [b"".join(map(self.condition, group)) + b"".join(map(self.changes, group)) for group in groups]
        seconds, replies = self.cluster.send("Txn", requests, IN_FLIGHT)
        for group, reply in zip(groups, replies):
            at = revision(reply)
            if at is None:
                raise SystemExit(f"Error: etcd refused the rows of client {group[0]} and those with it: they are not as they were written")
            self.written.update(dict.fromkeys(group, at))
        return seconds

    def condition(self, client):
        return is_at(binding(client), MODIFIED if client in self.written else CREATED, self.written.get(client, 0))

    def changes(self, client):
        relay = clients.relay_id(0)
        stream = bytes(STREAM_HEAD + RELAY_HEAD) + clients.relay_options(0, client)
        rows = (puts(binding(client), stream + bytes(BOOKKEEPING) + clients.remote_id(client))
                + puts(b"r" + struct.pack("!HB", 0, len(relay)) + relay + binding(client)[1:], stream))
        if client in self.written:
            return rows
        remote, duid = clients.remote_id(client), clients.client_id(client)
        owner = b"\x01\x01" + binding(client)[1:]
        return (rows + puts(b"o" + struct.pack("!HH", 0, len(remote)) + remote + binding(client)[1:], b"")
                + puts(b"c" + struct.pack("!HB", 0, len(duid)) + duid + bytes(4), b"")
                + puts(b"e" + struct.pack("!QB", 0x32C55126, 1) + binding(client)[1:], b"")
                + puts(b"l" + struct.pack("!HBB", 0, 1, 128) + clients.address(0, client).packed, owner)
                + puts(b"l" + struct.pack("!HBB", 0, 2, 56) + clients.prefix(0, client).packed, owner))


def binding(client):
    return b"b" + struct.pack("!I", 1) + clients.client_id(client)
