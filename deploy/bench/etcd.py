"""Runs three etcd nodes with fsync on this machine, and sends them requests. Needs Debian's etcd-server and python3-grpcio."""
import functools
import os
import shutil
import subprocess
import threading
import time
import urllib.request

CLIENT_PORT = 11370
PEER_PORT = 11380
NODES = range(3)
VALUE_OCTETS = 250
START_SECONDS_MAX = 60
REPLY_SECONDS_MAX = 60


def missing():
    """What has to be installed first; None if nothing has."""
    if shutil.which("etcd") is None:
        return "etcd (apt-get install etcd-server)"
    try:
        import grpc  # noqa: F401
    except ImportError:
        return "Python's gRPC (apt-get install python3-grpcio)"
    return None


def version():
    return subprocess.run(["etcd", "--version"], capture_output=True, text=True).stdout.splitlines()[0]


def varint(number):
    octets = bytearray()
    while number > 0x7F:
        octets.append(number & 0x7F | 0x80)
        number >>= 7
    octets.append(number)
    return bytes(octets)


def embedded(field, octets):
    """A field of protobuf whose value has a length."""
    return varint(field << 3 | 2) + varint(len(octets)) + octets


def put(key, value):
    return embedded(1, key) + embedded(2, value)


class Etcd:
    """The three nodes, their data under one folder."""

    def __init__(self, folder, *options):
        os.makedirs(folder)
        self.folder, self.options, self.nodes = folder, options, []
        # Of each load, what the client took of one processor: near 1 it would be the client that is measured.
        self.client_shares = []
        self.start()

    def start(self):
        peers = ",".join(f"e{i}=http://127.0.0.1:{PEER_PORT + i}" for i in NODES)
        for i in NODES:
            client, peer = f"http://127.0.0.1:{CLIENT_PORT + i}", f"http://127.0.0.1:{PEER_PORT + i}"
            with open(os.path.join(self.folder, f"e{i}.log"), "a") as log:
                self.nodes.append(subprocess.Popen(
                    ["etcd", "--name", f"e{i}", "--data-dir", os.path.join(self.folder, f"e{i}"), "--listen-client-urls", client,
                     "--advertise-client-urls", client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                     "--initial-cluster", peers, "--quota-backend-bytes", str(8 << 30), "--log-level", "error", *self.options],
                    stdout=log, stderr=log))
        try:
            self.await_leader()
        except BaseException:
            self.stop()
            raise

    def leader(self):
        for i in NODES:
            with urllib.request.urlopen(f"http://127.0.0.1:{CLIENT_PORT + i}/metrics", timeout=REPLY_SECONDS_MAX) as page:
                if b"\netcd_server_is_leader 1\n" in page.read():
                    return i
        raise SystemExit("Error: no etcd node is the leader (expected one); run the benchmark again")

    def calls(self, method, nodes=NODES):
        import grpc
        return [grpc.insecure_channel(f"127.0.0.1:{CLIENT_PORT + i}").unary_unary("/etcdserverpb.KV/" + method) for i in nodes]

    def await_leader(self):
        import grpc
        until = time.monotonic() + START_SECONDS_MAX
        while time.monotonic() < until:
            try:
                for call in self.calls("Put"):
                    call(put(b"ready", b""), timeout=2)
                return
            except grpc.RpcError:
                time.sleep(0.2)
        raise SystemExit(f"Error: etcd took no put within {START_SECONDS_MAX} s")

    def keys_per_second(self, count, in_flight, first=0, nodes=NODES):
        """Puts so many keys from number `first` on, each by a call of its own, and waits for the last."""
        value = os.urandom(VALUE_OCTETS)
        requests = [put(b"key-%012d" % number, value) for number in range(first, first + count)]
        return count / self.send("Put", requests, in_flight, nodes)[0]

    def send(self, method, requests, in_flight, nodes=NODES):
        """Sends requests to the nodes in turn, and waits for the last reply; the seconds that took, and the replies in their order."""
        calls = self.calls(method, nodes)
        slots, failures, replies = threading.Semaphore(in_flight), [], [b""] * len(requests)

        def over(number, future):
            if future.exception() is not None:
                failures.append(future.exception())
            else:
                replies[number] = future.result()
            slots.release()

        begun, processor = time.monotonic(), time.process_time()
        for number, request in enumerate(requests):
            slots.acquire()
            calls[number % len(calls)].future(request, timeout=REPLY_SECONDS_MAX).add_done_callback(functools.partial(over, number))
        for _ in range(in_flight):
            slots.acquire()
        seconds = time.monotonic() - begun
        self.client_shares.append((time.process_time() - processor) / seconds)
        if failures:
            raise SystemExit(f"Error: {len(failures)} of {len(requests)} requests to etcd failed, the first: {failures[0]}")
        return seconds, replies

    def stop(self):
        for node in self.nodes:
            node.terminate()
        for node in self.nodes:
            node.wait(timeout=60)
        self.nodes = []

    def restart(self):
        """Ends all nodes and starts them again with what they hold."""
        self.stop()
        self.start()
