"""Simulates a relay whose clients each request an address and a prefix. A new client starts as soon as another gets its reply."""
import socket
import struct
import time

import clients
from relay import option

SOLICIT, RELAY_FORW = 1, 12
CLIENT_ID, IA_NA, ELAPSED_TIME, RELAY_MESSAGE, RAPID_COMMIT, IA_PD = 1, 3, 8, 9, 14, 25
# Where the last octets of the peer-address are in a RELAY-REPL, which say the client's number.
NUMBER_AT = 26
RESEND_SECONDS, GRANT_SECONDS_MAX = 1, 300


def solicit(client, relay=0):
    """A Solicit with rapid commit, so that one message is answered by a grant, inside what its relay makes of it."""
    iaid = struct.pack("!III", 1, 0, 0)
    message = (struct.pack("!I", SOLICIT << 24 | client & 0xFFFFFF) + option(CLIENT_ID, clients.client_id(client)) + option(ELAPSED_TIME, bytes(2))
               + option(RAPID_COMMIT, b"") + option(IA_NA, iaid) + option(IA_PD, iaid))
    return (bytes([RELAY_FORW, 0]) + clients.link(relay).packed + clients.peer(client).packed + clients.relay_options(relay, client)
            + option(RELAY_MESSAGE, message))


def client_of(reply):
    return struct.unpack_from("!Q", reply, NUMBER_AT)[0] - 1


def grants_per_second(server_port, own_port, first, count, in_flight):
    """Has clients from number `first` on granted what they ask for; the rate, and how many messages were sent again.

    All messages are made before the clock starts.
    """
    messages = {first + at: solicit(first + at) for at in range(count)}
    waiting, again, at = {}, 0, first
    with socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as relay:
        relay.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 << 20)
        relay.bind(("::1", own_port))
        relay.connect(("::1", server_port))
        relay.settimeout(RESEND_SECONDS)
        begun = time.monotonic()
        while messages:
            while at < first + count and len(waiting) < in_flight:
                relay.send(messages[at])
                waiting[at] = True
                at += 1
            try:
                reply = relay.recv(2048)
            except TimeoutError:
                if time.monotonic() - begun > GRANT_SECONDS_MAX:
                    raise SystemExit(f"Error: {len(messages)} of {count} clients were granted nothing within {GRANT_SECONDS_MAX} s") from None
                again += len(waiting)
                for client in waiting:
                    relay.send(messages[client])
                continue
            client = client_of(reply)
            if waiting.pop(client, False):
                del messages[client]
        return count / (time.monotonic() - begun), again
