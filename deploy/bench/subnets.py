"""Adds Kea subnets to a filled cluster, and measures the queries of the new links and of an unchanged one."""
import ipaddress
import json
import os
import socket
import statistics
import struct
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import bindery
import relay

INTERVAL_SECONDS = 5
FIRST_LEASE_GOAL_SECONDS = 5
QUERY_PAUSE_SECONDS = 0.1
FIRST_SUBNET = 0x7000
SOURCE = "growing"
BY_CLIENT = b"\x02"
# The first client of `bindery bench feed`, on its link. The answer is small, but waits for that link like any other.
UNCHANGED_QUERY = (BY_CLIENT + ipaddress.IPv6Address("2001:db8:1::1").packed
                   + relay.option(relay.CLIENT_ID, bytes.fromhex("00030001021100000000")))


def finds_lease(node: int, query: bytes) -> bool:
    """Returns whether the first message of a node's answer has a lease."""
    with socket.create_connection(("127.0.0.1", bindery.port(node, 1)), relay.ANSWER_SECONDS_MAX) as connection:
        connection.sendall(relay.frame(query))
        with connection.makefile("rb") as stream:
            return bool(relay.leases_in([relay.read(stream, struct.unpack("!H", relay.read(stream, 2))[0])]))


def watch_unchanged_link(node: int, stop: threading.Event) -> list[tuple[bool, float]]:
    """Queries until stopped. Returns for each query whether it was answered, and its seconds."""
    results = []
    while not stop.wait(QUERY_PAUSE_SECONDS):
        started = time.monotonic()
        results.append((finds_lease(node, UNCHANGED_QUERY), time.monotonic() - started))
    return results


def link_address(subnet: int) -> ipaddress.IPv6Address:
    return ipaddress.IPv6Address(f"2001:db8:{subnet:x}::1")


def grant(feeder: subprocess.Popen[str], subnet: int) -> None:
    print(json.dumps({"op": "put", "client": f"00030001027700{subnet:06x}", "prefix": f"3fff:{subnet:x}::/56", "subnet_id": subnet,
                      "preferred": 3600, "valid": 7200, "cltt": int(time.time()),
                      "relays": [{"hop": 0, "link": str(link_address(subnet)), "peer": "fe80::1"}]}), file=feeder.stdin, flush=True)


def add_subnet(cluster: bindery.Cluster, feeder: subprocess.Popen[str], subnet: int) -> float:
    """Imports one more subnet. Returns the seconds from the start of that command until every node answers with its lease."""
    config = os.path.join(cluster.folder, "kea-dhcp6.conf")
    with open(config, "w") as file:
        json.dump({"Dhcp6": {"subnet6": [
            {"id": each, "subnet": f"2001:db8:{each:x}::/64",
             "pd-pools": [{"prefix": f"3fff:{each:x}::", "prefix-len": 32, "delegated-len": 56}]}
            for each in range(FIRST_SUBNET, subnet + 1)]}}, file)
    started = time.monotonic()
    # Kea may grant a lease before its feeder has imported the subnet.
    is_lease_first = subnet % 2 == 1
    if is_lease_first:
        grant(feeder, subnet)
    cluster.command("link", "import-kea", config, "--source", SOURCE, *cluster.servers())
    if not is_lease_first:
        grant(feeder, subnet)
    query = relay.BY_LINK + link_address(subnet).packed
    bindery.await_condition(lambda: all(finds_lease(node, query) for node in bindery.NODES), f"the lease of subnet {subnet}")
    return time.monotonic() - started


def measure(cluster: bindery.Cluster, clients: int, count: int) -> dict[str, object]:
    """Feeds the clients, and then adds `count` subnets. Exits if a goal is missed."""
    cluster.run("bench", "feed", "--clients", str(clients), *cluster.servers())
    first_lease = []
    stop = threading.Event()
    command = [cluster.program, "feed", "json", "-", "--source", SOURCE, *cluster.servers()]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True) as feeder, ThreadPoolExecutor() as pool:
        watchers = [pool.submit(watch_unchanged_link, node, stop) for node in bindery.NODES]
        try:
            for subnet in range(FIRST_SUBNET, FIRST_SUBNET + count):
                first_lease.append(add_subnet(cluster, feeder, subnet))
                time.sleep(max(0, INTERVAL_SECONDS - first_lease[-1]))
        finally:
            stop.set()
        queries = [result for watcher in watchers for result in watcher.result()]
    refused = sum(not is_answered for is_answered, _ in queries)
    figures = {
        "new_subnets": count,
        "first_lease": {"median_seconds": round(statistics.median(first_lease), 2), "longest_seconds": round(max(first_lease), 2)},
        "unchanged_link": {"queries": len(queries), "refused": refused, "longest_seconds": round(max(each[1] for each in queries), 3)}}
    if refused or max(first_lease) > FIRST_LEASE_GOAL_SECONDS:
        raise SystemExit(f"Error: {json.dumps(figures)} (expected no refusal, and each first lease within {FIRST_LEASE_GOAL_SECONDS} s)")
    return figures
