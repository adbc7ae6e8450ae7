"""Starts, controls and measures a cluster of the packaged program on this machine."""
import glob
import json
import os
import platform
import re
import signal
import socket
import statistics
import struct
import subprocess
import sys
import time
import urllib.request

import nodes

HERE = os.path.dirname(os.path.abspath(__file__))
BASE_PORT = 16470
NODES = (1, 2, 3)
COMMAND_SECONDS_MAX = 1800
READY_SECONDS_MAX = 900
# Fed before anything is measured: 400,000 leases.
WARM_CLIENTS = 200_000
# IPv6, and TCP with timestamps.
HEADER_BYTES = 72
# The loads stand for routers and feeders on other hosts, whose users a node does not check.
ADMIT_ALL_USERS = {"BINDERY_INSECURE": "true"}


def port(node, role, base=BASE_PORT):
    return base + 10 * (node - 1) + role


def install(folder, package=None):
    """Unpacks a tar, the one that was built if none is named, to a new folder; returns its command."""
    if package is None:
        built = glob.glob(os.path.join(HERE, "..", "target", "bindery-*.tar.gz"))
        if not built:
            sys.exit("Error: no package (expected deploy/target/bindery-*.tar.gz: run mvn -DskipTests package)")
        package = max(built)
    os.makedirs(folder)
    program = os.path.join(folder, "bin", "bindery")
    if subprocess.run(["tar", "-xzf", package, "-C", folder, "--strip-components=1"]).returncode != 0 or not os.path.exists(program):
        sys.exit(f"Error: {package} is no package of Bindery (expected a bindery-VERSION.tar.gz, as mvn package makes it)")
    # Else the first command has it done beside what is measured. Early versions have no archive.
    if os.path.exists(os.path.join(folder, "lib", "classes.txt")):
        subprocess.run([program, "--archive-classes"], check=True)
    return program


def await_condition(holds, what):
    """Waits until a condition holds, with a look every 20 ms; ends the program if it never does."""
    until = time.monotonic() + READY_SECONDS_MAX
    while not holds():
        if time.monotonic() > until:
            sys.exit(f"Error: waited {READY_SECONDS_MAX} s for {what}")
        time.sleep(0.02)


def start_until(command, log, holds, environment=None):
    """Starts a process that goes on, and waits until the condition holds; returns the process, which the caller ends, and the seconds."""
    started = time.monotonic()
    with open(log, "a") as said:
        process = subprocess.Popen(command, stdout=said, stderr=said, env={**os.environ, **(environment or {})})
    try:
        await_condition(lambda: holds() or process.poll() is not None, f"{' '.join(command)}; its log: {log}")
    except BaseException:
        process.terminate()
        raise
    if process.poll() is not None:
        sys.exit(f"Error: {' '.join(command)} ended with {process.returncode}; its log: {log}")
    return process, time.monotonic() - started


class Cluster:
    """A `bindery dev` under a folder, of the program that was built unless another is named."""

    def __init__(self, folder, program=None, base_port=BASE_PORT, size=len(NODES)):
        self.nodes = NODES[:size]
        self.folder = folder
        self.base_port = base_port
        self.program = program or install(os.path.join(folder, "bindery"))
        self.home = os.path.join(folder, "cluster")
        os.makedirs(self.home)
        self.log = open(os.path.join(folder, "dev.log"), "w")
        # The nodes that were started again, the latest of each.
        self.again = {}
        self.dev = subprocess.Popen(
            [self.program, "dev", "--nodes", str(size), "--dir", self.home, "--base-port", str(base_port)],
            stdout=self.log, stderr=self.log, env={**os.environ, **ADMIT_ALL_USERS})
        try:
            for node in self.nodes:
                self.await_serving(node)
        except BaseException:
            self.stop()
            raise

    def port(self, node, role):
        return port(node, role, self.base_port)

    def await_serving(self, node):
        await_condition(lambda: self.dev.poll() is not None or is_ready(self.port(node, 4)), f"n{node}; its log: {self.log_of(node)}")
        if self.dev.poll() is not None:
            sys.exit(f"Error: bindery dev exited with {self.dev.returncode}; its log: {self.log.name}")

    def settle(self):
        """Waits until no node flushes or compacts what it was fed, so that queries are measured in an idle cluster; at most 3 minutes."""
        quiet = 0
        for _ in range(180):
            busy = sum(self.metrics(node, "bindery_store_compactions_running", "bindery_store_compaction_pending_bytes") for node in self.nodes)
            quiet = 0 if busy else quiet + 1
            if quiet == 5:
                return
            time.sleep(1)

    def servers(self):
        """Returns the arguments that give a command the API addresses of all nodes."""
        return [argument for node in self.nodes for argument in ("--server", f"127.0.0.1:{self.port(node, 2)}")]

    def flush(self):
        """Makes each node flush its memtables. No command does this, so it needs python3-grpcio."""
        import grpc
        for node in self.nodes:
            with grpc.insecure_channel(f"127.0.0.1:{self.port(node, 2)}") as channel:
                channel.unary_unary("/bindery.v1.Admin/Flush")(b"", timeout=COMMAND_SECONDS_MAX)

    def command(self, *arguments):
        """Runs a command to its end; returns what it prints."""
        done = subprocess.run([self.program, *arguments], capture_output=True, text=True, timeout=COMMAND_SECONDS_MAX)
        if done.returncode != 0:
            sys.exit(f"Error: bindery {' '.join(arguments)} ended with {done.returncode}\n{done.stderr}")
        return done.stdout

    def run(self, *arguments):
        """Runs a command that prints one JSON object a line; returns them."""
        return [json.loads(line) for line in self.command(*arguments).splitlines() if line.startswith("{")]

    def metrics(self, node, *names):
        """The sum of all samples whose names begin so."""
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port(node, 4)}/metrics", timeout=10) as page:
            return sum(float(line.rsplit(None, 1)[1]) for line in page.read().decode().splitlines() if line.startswith(names))

    def log_of(self, node):
        return os.path.join(self.home, f"n{node}", "log")

    def rows(self, node):
        """The folder that its rows are in."""
        return os.path.join(self.home, f"n{node}", "data", "store")

    def rows_octets(self, node):
        return sum(os.path.getsize(os.path.join(folder, name)) for folder, _, names in os.walk(self.rows(node)) for name in names)

    def pid(self, node):
        if node in self.again:
            return self.again[node].pid
        with open(os.path.join(self.home, f"n{node}", "pid")) as file:
            return int(file.read())

    def cpu_seconds(self):
        """User and system time of all nodes."""
        return nodes.processor_seconds(map(self.pid, self.nodes))

    def raft_bytes(self, node):
        """Returns the bytes that a node's Raft port has received on its open connections, with the headers of IPv6 packets."""
        sockets = subprocess.check_output(["ss", "-tinH", f"sport = :{self.port(node, 3)}"], text=True, timeout=60)
        payload, packets = (sum(map(int, re.findall(rf"\b{name}:(\d+)", sockets))) for name in ("bytes_received", "segs_in"))
        return payload + HEADER_BYTES * packets

    def resident_mib(self, node):
        with open(f"/proc/{self.pid(node)}/status") as file:
            values = dict(line.split(":", 1) for line in file if line.startswith(("VmRSS", "VmHWM")))
        return {name: int(value.split()[0]) // 1024 for name, value in values.items()}

    def restart_until_ready(self, node, while_down=lambda: None):
        """Kills a node and starts it again; the seconds from its start until it says that it is ready. Nobody has asked it by then."""
        self.end(node, signal.SIGKILL)
        while_down()
        return self.start_until(node, lambda: is_ready(self.port(node, 4)))

    def end(self, node, by_signal):
        """Sends a signal to a node, and waits until it has ended."""
        ending = self.pid(node)
        os.kill(ending, by_signal)
        if node in self.again:
            self.again[node].wait(timeout=READY_SECONDS_MAX)
        await_condition(lambda: not os.path.exists(f"/proc/{ending}"), f"the end of n{node}")

    def start_until(self, node, holds, environment=None):
        """Starts a node that has ended; the seconds until the condition holds."""
        home = os.path.join(self.home, f"n{node}")
        self.again[node], seconds = start_until(
            [self.program, "node", "--config", os.path.join(home, "bindery.yaml")], self.log_of(node), holds,
            {**ADMIT_ALL_USERS, **(environment or {})})
        return seconds

    def stop(self):
        for process in [*self.again.values(), self.dev]:
            process.terminate()
        for process in [*self.again.values(), self.dev]:
            process.wait(timeout=60)
        self.log.close()


def permit_new_cluster(data):
    """Writes the file of `bindery node --init`. Version 1.0.0 and older lack that option, and ignore the file."""
    os.makedirs(data, exist_ok=True)
    open(os.path.join(data, "init"), "w").close()


def is_ready(health_port):
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{health_port}/readyz", timeout=1):
            return True
    except OSError:
        return False


def ask(to_port):
    """The REPLY to a query for the first client of `bindery bench feed`; empty if none comes."""
    client = bytes.fromhex("000300010211") + struct.pack(">I", 0)
    own = bytes.fromhex("0003000102005e10000a")
    body = b"\x02" + bytes(16) + struct.pack(">HH", 1, len(client)) + client
    message = b"\x0e\x00\x00\x07" + struct.pack(">HH", 1, len(own)) + own + struct.pack(">HH", 44, len(body)) + body
    try:
        with socket.create_connection(("127.0.0.1", to_port), timeout=2) as connection:
            connection.settimeout(10)
            connection.sendall(struct.pack(">H", len(message)) + message)
            size = connection.recv(2, socket.MSG_WAITALL)
            if len(size) < 2:
                return b""
            return connection.recv(struct.unpack(">H", size)[0], socket.MSG_WAITALL)
    except OSError:
        return b""


def answered(to_port):
    """Whether a query by client, for one that is held, gets a REPLY without a status."""
    reply = ask(to_port)
    at = 4
    while at + 4 <= len(reply):
        code, length = struct.unpack_from(">HH", reply, at)
        if code == 13:
            return False
        at += 4 + length
    return len(reply) > 4


def leader(cluster):
    """Reads the nodes' metrics, which need no certificate."""
    for node in cluster.nodes:
        if cluster.metrics(node, "bindery_raft_is_leader"):
            return node
    sys.exit("Error: no node is the leader (expected one); run the benchmark again")


def follower(cluster):
    return leader(cluster) % len(NODES) + 1


class Feeding:
    """Feeds a cluster, with its own program unless another is named, and measures what each feed costs the nodes."""

    def __init__(self, cluster, program=None):
        self.cluster = cluster
        self.program = program or cluster.program
        self.servers = cluster.servers()

    def run(self, *arguments):
        """The figure of `bindery bench feed`, with microseconds of CPU a lease and node."""
        before = self.cluster.cpu_seconds()
        # Renewals that meet in one second are stale, and told as such: no failure here.
        done = subprocess.run([self.program, "bench", "feed", *arguments, *self.servers], capture_output=True, text=True,
                              timeout=COMMAND_SECONDS_MAX)
        if not done.stdout.startswith("{"):
            sys.exit(f"Error: bindery bench feed {' '.join(arguments)} ended with {done.returncode}\n{done.stderr}")
        figure = json.loads(done.stdout.splitlines()[0])
        figure["cpu_microseconds"] = (self.cluster.cpu_seconds() - before) * 1e6 / figure["leases"] / len(NODES)
        return figure

    def several(self, runs, arguments_of):
        figures = [self.run(*arguments_of(number)) for number in range(runs)]
        return [f["leases_per_second"] for f in figures], statistics.median(f["cpu_microseconds"] for f in figures)


def machine():
    with open("/proc/cpuinfo") as file:
        model = next((line.split(":", 1)[1].strip() for line in file if line.startswith("model name")), platform.machine())
    with open("/proc/meminfo") as file:
        memory = int(file.readline().split()[1]) >> 20
    return f"{os.cpu_count()} cores of {model}, {memory} GiB, Linux {platform.release().split('-')[0]}"
