"""Sends new clients to a real Kea, and lets their relays query the nodes."""
import collections
import re
import select
import socket
import struct
import threading
import time

import bindery
import clients
import exchanges
import kea
import relay

# The relays come up one after another. Relay 0 has the leases that Kea starts with.
RELAYS, SECONDS = 100, 40
# When a relay queries, counted from its last grant. As in RFC 5460, the pause doubles.
QUERY_SECONDS = (1, 2, 4, 8, 16, 32, 64)
GRANT_SECONDS_MAX = 30
# The ordinary load of a warm run, in clients a second.
WARM_UP_RATE, WARM_UP_SECONDS = 30, 300
CLIENT_NUMBER = re.compile(re.escape(relay.option(relay.CLIENT_ID, clients.client_id(0))[:-4]) + b"(....)", re.DOTALL)


class Storm:
    """New clients that arrive at a fixed rate, whatever Kea does. A client without a reply repeats its Solicit."""

    def __init__(self, per_second, seconds=SECONDS, first_client=0):
        self.per_second, self.seconds, self.per_relay = per_second, seconds, per_second * seconds // RELAYS
        self.first_client, self.is_stopped = first_client, False
        self.begun, self.granted = 0, {}  # the time of the first Solicit, and of each client's reply

    def clients_of(self, number):
        return range(number * self.per_relay, (number + 1) * self.per_relay)

    def send(self, on_relay_done=lambda number: None, on_grant=lambda client, now: None):
        """Sends all clients. Calls `on_relay_done` with a relay's number when all its clients have their reply."""
        numbers = range(self.per_relay, (RELAYS + 1) * self.per_relay)
        messages = {client: exchanges.solicit(self.first_client + client, client // self.per_relay) for client in numbers}
        waiting, replies, started = collections.deque(), collections.Counter(), 0
        with socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as port:
            port.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 << 20)
            port.bind(("::1", kea.RELAY_PORT))
            port.connect(("::1", kea.SERVER_PORT))
            self.begun = begun = now = time.monotonic()
            while messages and not self.is_stopped and now < begun + self.seconds + GRANT_SECONDS_MAX:
                due = list(numbers[started:int((now - begun) * self.per_second) + 1])
                started += len(due)
                while waiting and waiting[0][0] < now:
                    due.append(waiting.popleft()[1])
                for client in due:
                    if client in messages:
                        port.send(messages[client])
                        waiting.append((now + exchanges.RESEND_SECONDS, client))
                is_readable = select.select([port], [], [], 0.002)[0]
                now = time.monotonic()
                if is_readable and messages.pop(client := exchanges.client_of(port.recv(2048)) - self.first_client, None):
                    self.granted[client] = now
                    on_grant(client, now)
                    replies[client // self.per_relay] += 1
                    if replies[client // self.per_relay] == self.per_relay:
                        on_relay_done(client // self.per_relay)

    def figures(self):
        """A saturated Kea sends the cluster less than the storm's rate, which makes the other figures meaningless."""
        count, times = RELAYS * self.per_relay, self.granted.values()
        in_time = sum(at <= self.begun + self.seconds + exchanges.RESEND_SECONDS for at in times)
        return {"grants_per_second": round(len(times) / (max(times) - min(times))), "share_served_by_kea": round(in_time / count, 4),
                "never_granted": count - len(times)}


def clients_at(node, number):
    """Returns the clients of a relay for which a node has both leases, or None if the node does not answer."""
    source = (f"127.1.{number // 250}.{1 + number % 250}", 0)
    found = set()
    try:
        with socket.create_connection(("127.0.0.1", bindery.port(node, 1)), relay.ANSWER_SECONDS_MAX, source) as connection:
            connection.sendall(relay.by_relay(clients.relay_id(number)))
            connection.shutdown(socket.SHUT_WR)
            with connection.makefile("rb") as stream:
                data = stream.read()
    except OSError:
        return None
    at, message = 0, b""
    while at + 2 <= len(data):
        message = data[at + 2:at + 2 + struct.unpack_from("!H", data, at)[0]]
        at += 2 + len(message)
        if relay.has_error(message):
            return None
        if len(relay.leases_in([message])) == clients.LEASES_PER_CLIENT:
            found.add(int.from_bytes(CLIENT_NUMBER.search(message)[1], "big"))
    return found if message and (not found or message[0] == relay.DONE) else None


class Relays:
    """Has each relay query one node once its clients have their leases, and again until the answer has them all."""

    def __init__(self, storm, nodes):
        self.storm, self.nodes = storm, nodes
        self.answers, self.refusals, self.threads = [], [], []

    def start(self, number):
        self.threads.append(threading.Thread(target=self.recover, args=(self.nodes[number % len(self.nodes)], number), daemon=True))
        self.threads[-1].start()

    def recover(self, node, number):
        begun = time.monotonic()
        for seconds in QUERY_SECONDS:
            time.sleep(max(0, begun + seconds - time.monotonic()))
            answer = clients_at(node, number)
            (self.refusals if answer is None else self.answers).append(number)
            if answer and answer.issuperset(self.storm.clients_of(number)):
                return

    def figures(self):
        """Waits for the relays, and then checks that every node has every grant."""
        for thread in self.threads:
            thread.join()
        missing = set()
        for number in range(1, RELAYS + 1):
            for node in self.nodes:
                missing |= (self.storm.granted.keys() & self.storm.clients_of(number)) - (clients_at(node, number) or set())
        return {"queries": len(self.answers) + len(self.refusals), "refused": len(self.refusals), "never_answered": len(missing)}
