"""Implements a minimal bulk leasequery requestor that shares no code with Bindery."""
import socket
import struct
import time

import bindery

ANSWER_SECONDS_MAX = 60
CLIENTS_PER_RELAY_MAX, RELAYS_IN_TURN = 50_000, 4
RELAY_ID = bytes.fromhex("00030001020000000000")
LINK = bytes.fromhex("20010db8000000000000000000000001")
CLIENT_ID, ADDRESS, PREFIX, QUERY, CLIENT_DATA, ORIGIN_RELAY_ID = 1, 5, 26, 44, 45, 53
STATUS, LEASEQUERY, DONE = 13, 14, 16
BY_RELAY, BY_LINK = b"\x03", b"\x04"


def option(code, data):
    return struct.pack("!HH", code, len(data)) + data


def options(data):
    at = 0
    while at < len(data):
        code, size = struct.unpack_from("!HH", data, at)
        yield code, data[at + 4:at + 4 + size]
        at += 4 + size


def frame(query):
    message = bytes([LEASEQUERY, 0, 0, 1]) + option(CLIENT_ID, RELAY_ID) + option(QUERY, query)
    return struct.pack("!H", len(message)) + message


def by_relay(relay_id):
    return frame(BY_RELAY + bytes(16) + option(ORIGIN_RELAY_ID, relay_id))


def read(stream, size):
    data = stream.read(size)
    if len(data) < size:
        raise SystemExit("Error: a connection ended in mid-answer")
    return data


def has_error(message):
    """Returns whether a message carries a status other than Success."""
    return any(code == STATUS and data[:2] != bytes(2) for code, data in options(message[4:]))


def answer(server, query, source=None, linger_seconds=0):
    """The messages that a server answers a query with, DONE the last, and the seconds from connect to it."""
    messages = []
    begun = time.monotonic()
    with socket.create_connection(server, ANSWER_SECONDS_MAX, source) as connection:
        connection.sendall(query)
        with connection.makefile("rb") as stream:
            while not messages or messages[-1][0] != DONE:
                message = read(stream, struct.unpack("!H", read(stream, 2))[0])
                if not messages and has_error(message):
                    raise SystemExit(f"Error: {server[0]}:{server[1]} refuses the query: {message!r}")
                messages.append(message)
        seconds = time.monotonic() - begun
        time.sleep(linger_seconds)
    return messages, seconds


def leases_in(messages):
    """The address or prefix of each lease, as they came."""
    return [lease[:16] if code == ADDRESS else lease[8:]
            for message in messages for outer, data in options(message[4:]) if outer == CLIENT_DATA
            for code, lease in options(data) if code in (ADDRESS, PREFIX)]


def leases_of_relay(node, source="127.0.0.1"):
    """Asks a node for all bindings of the first relay; the leases as they came, and the seconds from connect to DONE."""
    messages, seconds = answer(("127.0.0.1", bindery.port(node, 1)), by_relay(RELAY_ID), (source, 0))
    return leases_in(messages), seconds


class Question:
    """All bindings of a relay, asked for again and again by a client that costs next to nothing: it knows from the first answer how long the others are, and looks at their end alone."""

    def __init__(self, server, relay_id=RELAY_ID, linger_seconds=0):
        """Each connection stays open for `linger_seconds` after its answer. That time is not measured."""
        self.linger_seconds = linger_seconds
        self.server, self.query = server, by_relay(relay_id)
        messages, _ = answer(server, self.query, linger_seconds=linger_seconds)
        self.leases = len(leases_in(messages))
        self.octets = sum(2 + len(message) for message in messages)
        self.end = messages[-1]
        self.buffer = bytearray(1 << 20)

    def ask(self):
        """Seconds from connect to the first octet, and to the last."""
        first, left, size = None, self.octets, 0
        begun = time.perf_counter()
        with socket.create_connection(self.server, ANSWER_SECONDS_MAX) as connection:
            connection.sendall(self.query)
            while left > 0:
                size = connection.recv_into(self.buffer)
                first = first or time.perf_counter() - begun
                left -= size
                if size == 0:
                    break
            seconds = time.perf_counter() - begun
            time.sleep(self.linger_seconds)
        # The last piece may be shorter than DONE, which is then in two.
        if left != 0 or not self.end.endswith(self.buffer[max(0, size - len(self.end)):size]):
            raise SystemExit(f"Error: an answer of {self.server[0]}:{self.server[1]} was {-left} octets longer than the first one, of {self.octets}, or ended otherwise")
        return first, seconds


def stall(node, source):
    """Asks a node for all bindings of the link around everything, and reads none; the open connection."""
    connection = socket.socket()
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 16 << 10)
    connection.bind((source, 0))
    connection.connect(("127.0.0.1", bindery.port(node, 1)))
    connection.sendall(frame(BY_LINK + LINK))
    return connection
