"""Measures pipelined queries and `bindery routes` with delay between the nodes, and between the router and the nodes."""
import concurrent.futures
import contextlib
import ctypes
import json
import os
import signal
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any

import bindery
import clients
import kea
import queries
import relay

NODE_RTT_MS, ROUTER_RTT_MS = 20, 30
LEASEQUERY_ROLE, PEER_ROLE = 1, 3
PIPELINED, FLOOD = 100, 10_000
ROUND_SECONDS_MAX = 60
CLONE_NEWNET = 0x40000000

SECONDS, ROUTES = "seconds of the first round", "percent of routes missing after it"
FIRST_ENTRIES, POLL_ENTRIES = "log entries of the first round", "log entries until the end of the next round"
BARRIERS, MILLIS = f"barriers for {PIPELINED} pipelined queries", f"ms for {PIPELINED} pipelined queries"
ALONE, BESIDE = "ms for one query", "ms for one query beside a full pipeline"
GOALS = {SECONDS: 15, ROUTES: 0, FIRST_ENTRIES: 50, POLL_ENTRIES: 50, BARRIERS: 3}

Figure = dict[str, float]


def ip(lines: Iterable[str]) -> None:
    subprocess.run(["ip", "-batch", "-"], input="".join(f"{line}\n" for line in lines), text=True, check=True, timeout=300)


def enter_namespace() -> None:
    """Moves this thread to a new network namespace, in which rules can divert loopback traffic."""
    if ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
        sys.exit("Error: cannot create a network namespace (expected root)")
    for setting, value in (("accept_local", 1), ("route_localnet", 1), ("rp_filter", 0)):
        for devices in ("all", "default"):
            Path(f"/proc/sys/net/ipv4/conf/{devices}/{setting}").write_text(str(value))
    ip(["link set lo up", "rule add priority 100 table local", "rule del priority 0"])


@contextlib.contextmanager
def delayed(role: int, rtt_ms: int) -> Iterator[None]:
    """Adds a round-trip time to this port of every node. The role also numbers the device and the routing table."""
    command = [sys.executable, os.path.join(bindery.HERE, "delay.py"), f"delay{role}", str(rtt_ms / 2)]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        try:
            if not process.stdout or not process.stdout.readline():
                sys.exit("Error: delay.py did not start (expected /dev/net/tun)")
            ip([f"link set delay{role} up txqueuelen 10000", f"route add default dev delay{role} src 127.0.0.1 table {role}"])
            ip(f"rule add priority 10 iif lo ipproto tcp {end} {bindery.port(node, role)} table {role}"
               for node in bindery.NODES for end in ("sport", "dport"))
            yield
        finally:
            process.terminate()


def wait_until(holds: Callable[[], bool], seconds: float, interval: float) -> bool:
    deadline = time.monotonic() + seconds
    while not holds():
        if time.monotonic() > deadline:
            return False
        time.sleep(interval)
    return True


def millis(action: Callable[[], object]) -> float:
    started = time.monotonic()
    action()
    return 1000 * (time.monotonic() - started)


class Loads:
    """Loads a cluster with one client on each link, and queries a follower."""

    def __init__(self, cluster: Any, links: int) -> None:
        self.cluster, self.links = cluster, links
        config, leases = Path(cluster.folder, "kea.conf"), Path(cluster.folder, "leases.csv")
        config.write_text(json.dumps({"Dhcp6": {"subnet6": [kea.subnet(link) for link in range(links)]}}))
        kea.write_leases(leases, [[link] for link in range(links)])
        cluster.command("link", "import-kea", str(config), "--source", "kea", *cluster.servers())
        cluster.command("feed", "kea-csv", str(leases), "--source", "kea", *cluster.servers())
        cluster.settle()
        self.follower = bindery.follower(cluster)
        self.port = cluster.port(self.follower, LEASEQUERY_ROLE)

    def metric(self, name: str) -> float:
        return float(self.cluster.metrics(self.follower, f"bindery_{name}"))

    def routes(self) -> Figure:
        """Starts a router with a port on each link, and measures its first two rounds."""
        ip(line for link in range(self.links) for line in (
            f"link add port{link} type veth peer name client{link}",
            *(f"link set {side}{link} {change}" for change in ("addrgenmode none", "up") for side in ("port", "client")),
            f"address add {clients.link(link)}/64 dev port{link} nodad"))
        log = Path(self.cluster.folder, "router.log")
        command = [self.cluster.program, "routes", "--server", f"127.0.0.1:{self.port}"]
        first_index, started = self.metric("raft_committed_index"), time.monotonic()
        with log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output) as router:
            try:
                is_complete = wait_until(lambda: "event=routes_complete" in log.read_text(), ROUND_SECONDS_MAX, 0.05)
                figure = {SECONDS: time.monotonic() - started}
                index, answered = self.metric("raft_committed_index"), self.metric("leasequery_queries_total")
                installed = subprocess.check_output(["ip", "-6", "route", "show", "proto", "154"], timeout=60).count(b"\n")
                figure |= {ROUTES: 100 * (1 - installed / self.links), FIRST_ENTRIES: index - first_index}
                # `bindery dev` offers subscriptions, so the router would not poll by itself.
                router.send_signal(signal.SIGHUP)
                if is_complete and wait_until(
                        lambda: self.metric("leasequery_queries_total") >= answered + self.links, ROUND_SECONDS_MAX, 1):
                    figure[POLL_ENTRIES] = self.metric("raft_committed_index") - index
                return figure
            finally:
                router.terminate()

    def pipelined(self) -> Figure:
        """Sends queries for base-time, because the follower counts each of their barriers as a proposal."""
        batch = queries.TcpQueries(PIPELINED, 1, with_base_time=True)
        before = self.metric("raft_commit_seconds_count")
        elapsed = millis(lambda: batch.check(batch.send(self.port)))
        return {BARRIERS: self.metric("raft_commit_seconds_count") - before, MILLIS: elapsed}

    def one_query(self) -> float:
        return millis(lambda: relay.answer(("127.0.0.1", self.port), relay.by_relay(clients.relay_id(0))))

    def fairness(self, count: int) -> Figure:
        """Measures single queries, alone and while another connection pipelines this many."""
        alone = [self.one_query() for _ in range(5)]
        flood = queries.TcpQueries(count, 1)
        with concurrent.futures.ProcessPoolExecutor(1) as pool:
            replies = pool.submit(flood.send, self.port)
            beside = [self.one_query()]
            while not replies.done():
                beside.append(self.one_query())
            flood.check(replies.result())
        return {ALONE: statistics.median(alone), BESIDE: statistics.median(beside)}


def measure(home: str, package: str | None, links: int, runs: int) -> Figure:
    """Measures a new cluster of one package. The calling thread stays in a new network namespace."""
    enter_namespace()
    program = bindery.install(os.path.join(home, "bindery"), package)
    with delayed(PEER_ROLE, NODE_RTT_MS), delayed(LEASEQUERY_ROLE, ROUTER_RTT_MS):
        cluster = bindery.Cluster(home, program)
        try:
            loads = Loads(cluster, links)
            figure = loads.routes()
            batches = [loads.pipelined() for _ in range(runs)]
            figure |= {name: statistics.median(batch[name] for batch in batches) for name in batches[0]}
            # A version that needs many barriers would take a minute for the full load.
            return figure | loads.fairness(round(FLOOD / max(1, figure[BARRIERS])))
        finally:
            cluster.stop()


def report(own: Figure, peer: Figure) -> bool:
    """Prints each figure beside that of the other package and its goal. Returns whether all goals are met."""
    missed = {name for name, goal in GOALS.items() if name not in own or own[name] > goal}
    print(f"{f'nodes {NODE_RTT_MS} ms apart, router {ROUTER_RTT_MS} ms away':<48}{'own':>9}{'peer':>9}")
    for name in GOALS | own:
        values = "".join(f"{figure[name]:>9,.1f}" if name in figure else f"{'-':>9}" for figure in (own, peer))
        goal = f"  goal: at most {GOALS[name]}" if name in GOALS else ""
        print(f"{name:<48}{values}{goal}{', MISSED' if name in missed else ''}")
    return not missed
