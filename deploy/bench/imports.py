"""Measures how Kea loads a lease file, and how `bindery feed kea-csv` imports it into a cluster."""
import os
import shutil
import subprocess
import sys
import time
from typing import Any

import bindery
import kea
import nodes

Figures = dict[str, Any]


def load_in_kea(home: str, leases: Any, path: str) -> Figures:
    """Returns the figures of a Kea without hook libraries, from its start until it answers a command."""
    server = kea.Kea(home, {"interfaces-config": {"interfaces": []}, "subnet6": leases.subnets()}, leases=path)
    try:
        figures = {"seconds": round(server.start_seconds, 1), "cpu_seconds": round(nodes.processor_seconds([server.process.pid]), 1),
                   "peak_mib": nodes.peak_mib(server.process.pid)}
        statistic = server.command("statistic-get-all")["arguments"]
        loaded = sum(statistic[f"subnet[{subnet['id']}].assigned-{kind}"][0][0]
                     for subnet in leases.subnets() for kind in ("nas", "pds"))
    finally:
        server.stop()
    if loaded != 2 * leases.clients:
        sys.exit(f"Error: Kea loaded {loaded} leases (expected {2 * leases.clients}); its log: {home}/log")
    shutil.rmtree(home)
    return figures


def run_feeder(cluster: Any, path: str) -> Figures:
    """Runs the feeder until it exits. Returns its figures."""
    log = os.path.join(cluster.folder, "feed.log")
    started = time.monotonic()
    with open(log, "a") as output:
        feeder = subprocess.Popen(["timeout", str(bindery.COMMAND_SECONDS_MAX), cluster.program, "feed", "kea-csv", path,
                                   *cluster.servers()], stdout=output, stderr=output)
    _, status, usage = os.wait4(feeder.pid, 0)
    feeder.returncode = os.waitstatus_to_exitcode(status)
    if feeder.returncode != 0:
        sys.exit(f"Error: the feeder exited with {feeder.returncode}; its log: {log}")
    return {"seconds": round(time.monotonic() - started, 1), "feeder_cpu_seconds": round(usage.ru_utime + usage.ru_stime, 1),
            "feeder_peak_mib": usage.ru_maxrss >> 10}


def import_once(cluster: Any, path: str) -> Figures:
    """Imports the file. The nodes' figures include the sweep, and the flush and compactions that the import causes."""
    pids = [cluster.pid(node) for node in cluster.nodes]
    cpu_before = [nodes.processor_seconds([pid]) for pid in pids]
    bytes_before = [nodes.written_bytes(pid) for pid in pids]
    follower = bindery.follower(cluster) if len(pids) > 1 else None
    received = follower and cluster.raft_bytes(follower)
    figures = run_feeder(cluster, path)
    if follower:
        figures["follower_received_bytes"] = cluster.raft_bytes(follower) - received
    nodes.await_calm(*pids)
    figures["node_cpu_seconds"] = [round(nodes.processor_seconds([pid]) - before, 1)
                                   for pid, before in zip(pids, cpu_before, strict=True)]
    figures["node_peak_mib"] = [nodes.peak_mib(pid) for pid in pids]
    cluster.flush()
    cluster.settle()
    figures["node_written_mib"] = [round((nodes.written_bytes(pid) - before) / 2**20, 1)
                                   for pid, before in zip(pids, bytes_before, strict=True)]
    return figures


def import_twice(home: str, program: str, path: str, size: int = 3) -> dict[str, Figures]:
    """Imports the file into a new cluster, and then again. Its subnets must be in PATH.conf."""
    cluster = bindery.Cluster(home, program, size=size)
    try:
        cluster.command("link", "import-kea", path + ".conf", *cluster.servers())
        nodes.await_calm(*map(cluster.pid, cluster.nodes))
        return {"first": import_once(cluster, path), "second": import_once(cluster, path)}
    finally:
        cluster.stop()
