"""Sends many leasequeries for one client each, over UDP or pipelined over TCP, and checks every reply.

Queries are built before the clock starts, and replies are checked after it stops, so that the client needs little CPU time.
"""
import random
import socket
import struct
import threading

import clients
import relay

IN_FLIGHT = 32
REPLY_SECONDS_MAX = 30
BY_ADDRESS, BY_REMOTE_ID = b"\x01", b"\x05"
REPLY = 15
OPTION_REQUEST, BASE_TIME = 6, 100


class Queries:
    """Queries for random clients of the first relay. The transaction-id of a query is its index."""

    def __init__(self, count: int, client_count: int) -> None:
        self.clients = random.Random(1).choices(range(client_count), k=count)
        self.addresses: list[bytes] = [clients.address(0, client).packed for client in self.clients]

    @staticmethod
    def message(index: int, query_type: bytes, key: bytes) -> bytes:
        options: bytes = relay.option(relay.CLIENT_ID, relay.RELAY_ID) + relay.option(relay.QUERY, query_type + bytes(16) + key)
        return struct.pack("!I", relay.LEASEQUERY << 24 | index) + options

    def check(self, replies: list[bytes]) -> None:
        """Exits unless each query has exactly one reply, with the right client and its address."""
        if sorted(int.from_bytes(reply[1:4]) for reply in replies) != list(range(len(self.clients))):
            raise SystemExit(f"Error: {len(replies)} replies to {len(self.clients)} queries (expected one for each transaction-id)")
        for reply in replies:
            index = int.from_bytes(reply[1:4])
            data = dict(relay.options(dict(relay.options(reply[4:])).get(relay.CLIENT_DATA, b"")))
            found = reply[0], data.get(relay.CLIENT_ID), data.get(relay.ADDRESS, b"")[:16]
            if relay.has_error(reply) or found != (REPLY, clients.client_id(self.clients[index]), self.addresses[index]):
                raise SystemExit(f"Error: wrong reply {reply.hex()} (expected the lease of client {self.clients[index]})")


class UdpQueries(Queries):
    """Queries by address, as a CMTS sends them after a reboot."""

    def __init__(self, count: int, client_count: int, in_flight: int = IN_FLIGHT) -> None:
        super().__init__(count, client_count)
        self.in_flight = in_flight
        self.messages = [self.message(index, BY_ADDRESS, relay.option(relay.ADDRESS, address + bytes(8)))
                         for index, address in enumerate(self.addresses)]

    def send(self, port: int, own_port: int) -> list[bytes]:
        """Sends the next query for each reply, and returns the replies. A lost datagram is an error."""
        replies = []
        with socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as connection:
            # Python's own timeout would poll before each call.
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", REPLY_SECONDS_MAX, 0))
            connection.bind(("::1", own_port))
            connection.connect(("::1", port))
            try:
                for index, message in enumerate(self.messages):
                    if index >= self.in_flight:
                        replies.append(connection.recv(2048))
                    connection.send(message)
                while len(replies) < len(self.messages):
                    replies.append(connection.recv(2048))
            except OSError as error:
                raise SystemExit(f"Error: UDP port {port} sent {len(replies)} replies (expected {len(self.messages)}): {error}") from None
        return replies


class TcpQueries(Queries):
    """Queries by remote-ID on one connection, as an access node sends them for its lines."""

    def __init__(self, count: int, client_count: int, with_base_time: bool = False) -> None:
        super().__init__(count, client_count)
        request = relay.option(OPTION_REQUEST, struct.pack("!H", BASE_TIME)) if with_base_time else b""
        messages = [self.message(index, BY_REMOTE_ID, relay.option(clients.REMOTE_ID, clients.remote_id(client)) + request)
                    for index, client in enumerate(self.clients)]
        self.frames = b"".join(struct.pack("!H", len(message)) + message for message in messages)

    def send(self, port: int) -> list[bytes]:
        """Sends all queries without waiting. Returns the messages of their answers, except each successful DONE."""
        replies, ended = [], 0
        with socket.create_connection(("127.0.0.1", port), REPLY_SECONDS_MAX) as connection, connection.makefile("rb") as stream:
            threading.Thread(target=connection.sendall, args=(self.frames,), daemon=True).start()
            while ended < len(self.clients):
                message = relay.read(stream, int.from_bytes(relay.read(stream, 2)))
                if message[0] == relay.DONE and (len(message) == 4 or not relay.has_error(message)):
                    ended += 1
                else:
                    replies.append(message)
        return replies
