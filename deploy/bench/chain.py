"""Runs the outage drill through the whole chain: clients, a real Kea, its feeder, three nodes and relays.

Each part starts new processes with default settings, so all JVMs are cold unless it warms them up. Needs root.
"""
import contextlib
import functools
import json
import os
import re
import signal
import sys
import tempfile
import threading
import time
import urllib.request

import bindery
import clients
import etcd
import exchanges
import kea
import nodes
import probe
import storm

CLIENTS_PER_SECOND = 1_000
FIRST_CLIENTS = 4
THREADS = 4
FEEDER_PORT = 16_560
FLOOD_CLIENTS, FLOOD_IN_FLIGHT = 40_000, 64
WAITING_CLIENTS = 10_000
VARIABLES_SECONDS = 10
# More than the feeder can queue.
OVERFLOW_CLIENTS = 70_000
LONG_STORM_SECONDS, WAIT_SECONDS_MAX = 180, 900
# The clients of a flood are all behind relay 0, and have higher numbers than those of a storm.
FLOOD_FIRST = 1_000_000
WARM_UP_FIRST = 2_000_000
# A relay repeats a failed query at least this often (BULK_LQ_MAX_RETRY), so a gap costs it at most one more attempt.
GAP_SECONDS_MAX = 60


def seconds_until(holds, what):
    begun = time.monotonic()
    while not holds():
        if time.monotonic() > begun + WAIT_SECONDS_MAX:
            sys.exit(f"Error: waited {WAIT_SECONDS_MAX} s for {what}")
        time.sleep(0.1)
    return round(time.monotonic() - begun, 1)


def guide_setting(program, name, key):
    """Returns the value of a setting of Kea from the guide of the program's own package. It must contain `key`."""
    path = os.path.join(os.path.dirname(program), "..", "docs", "kea.md")
    with open(path) as guide:
        text = guide.read()
    for match in re.finditer(f'"{name}": ', text):
        value, end = json.JSONDecoder().raw_decode(text, match.end())
        if f'"{key}"' in text[match.end():end]:
            return value
    sys.exit(f"Error: {path} has no {name} with {key} (expected the guide of a package)")


def peer(name, port, role):
    return {"name": name, "url": f"http://127.0.0.1:{port}/", "role": role, **({"auto-failover": False} if role == "backup" else {})}


class Site:
    """One Kea server or a pair, with the HA settings of docs/kea.md, and optionally Bindery. Stops everything with the `with` block."""

    def __init__(self, folder, program, per_second):
        self.folder, self.program, self.per_second = tempfile.mkdtemp(dir=folder), program, per_second
        self.servers, self.feeders, self.cluster, self.stack = [], [], None, contextlib.ExitStack()

    def __enter__(self):
        return self

    def __exit__(self, *error):
        self.stack.close()

    def add_kea(self, peers=None, has_variables=False, **ha):
        """Starts the next server. Without peers it has no HA hook."""
        number = len(self.servers)
        leases = os.path.join(self.folder, "leases.csv")
        kea.write_leases(leases, [range(FIRST_CLIENTS)])
        variables = {"binding-variables": guide_setting(self.program, "binding-variables", "expression")} if has_variables else {}
        hooks = [kea.hook("lease_cmds", **variables)]
        if peers:
            hooks.append(kea.hook("ha", **{"high-availability": [{
                "this-server-name": peers[number]["name"], "mode": "passive-backup", "peers": peers,
                "multi-threading": guide_setting(self.program, "multi-threading", "http-dedicated-listener"), **ha}]}))
        server = kea.Kea(os.path.join(self.folder, f"kea{number}"), {
            "cache-max-age": 0,
            "interfaces-config": {"interfaces": ["lo/::1"]}, "subnet6": [kea.subnet(relay) for relay in range(storm.RELAYS + 1)], "hooks-libraries": hooks,
            "multi-threading": {"enable-multi-threading": True, "thread-pool-size": THREADS}}, kea.SERVER_PORT + 10 * number, leases)
        self.stack.callback(server.stop)
        self.servers.append(server)

    def add_single(self, backup_port=None, **ha):
        self.add_kea(backup_port and [peer("primary", kea.PARTNER_PORT, "primary"), peer("backup", backup_port, "backup")], **ha)

    def add_pair(self, with_feeders):
        pair = [peer(role, kea.PARTNER_PORT + number, role) for number, role in enumerate(("primary", "standby"))]
        for number in range(2):
            self.add_kea(pair + [peer("bindery", FEEDER_PORT + number, "backup")] * with_feeders, mode="hot-standby")
        seconds_until(lambda: all(server.ha_state() == "hot-standby" for server in self.servers), "the Kea pair")

    def add_bindery(self, feeder="kea-ha", *options):
        """Starts the nodes and a feeder for each server, and waits until they have Kea's leases."""
        self.cluster = bindery.Cluster(self.folder, self.program)
        self.stack.callback(self.cluster.stop)
        for number, server in enumerate(self.servers):
            urls = ",".join(f"http://127.0.0.1:{kea.PARTNER_PORT + other}/" for other in range(len(self.servers)))
            own = ([server.lease_file(), "--follow"] if feeder == "kea-csv" else
                   ["--kea", urls, "--listen", f"127.0.0.1:{FEEDER_PORT + number}", "--state", os.path.join(server.home, "feeder")])
            log = os.path.join(server.home, "feeder.log")
            process, _ = bindery.start_until(
                [self.program, "feed", feeder, *own, "--source", "kea", "--feeder", f"kea{number}", "--kea-config", server.config,
                 *options, *self.cluster.servers()], log, functools.partial(has_resynced, log),
                {"KEA_DHCP_DATA_DIR": os.path.dirname(server.lease_file())})  # kea-ha cannot see into Kea's chroot
            self.stack.callback(process.wait, 60)
            self.stack.callback(process.terminate)
            self.feeders.append(process)

    def feeder_metric(self, name):
        with urllib.request.urlopen(f"http://127.0.0.1:{FEEDER_PORT}/metrics", timeout=30) as page:
            return sum(float(line.rsplit(None, 1)[1]) for line in page.read().decode().splitlines() if line.startswith(name))

    def committed_clients(self):
        return self.feeder_metric('bindery_kea_leases_total{outcome="committed"}') / clients.LEASES_PER_CLIENT

    def kea_mib(self):
        return nodes.peak_mib(self.servers[0].process.pid)

    def kea_usage(self):
        server = self.servers[0]
        return {"cpu_ms": 1000 * nodes.processor_seconds([server.process.pid]), "memory_kib": 1024 * self.kea_mib(),
                "lease_file_bytes": os.path.getsize(server.lease_file())}

    def storm(self, queried=(), seconds=storm.SECONDS):
        """Sends the storm. Relays query the given nodes, and the probe asks a follower among them."""
        load = storm.Storm(self.per_second, seconds)
        if not queried:
            load.send()
            return load.figures() | {"kea_mib": self.kea_mib()}
        leader = bindery.leader(self.cluster)
        relays, sample = storm.Relays(load, queried), probe.Probe(max(node for node in queried if node != leader))
        programs = {"node": [self.cluster.pid(node) for node in queried], "feeder": [feeder.pid for feeder in self.feeders],
                    "kea": [server.process.pid for server in self.servers]}
        before = {name: nodes.processor_seconds(pids) for name, pids in programs.items()}
        load.send(relays.start, sample.on_grant)
        figures = load.figures() | sample.figures()
        for name, pids in programs.items():
            used = nodes.processor_seconds(pids) - before[name]
            figures[f"{name}_cpu_seconds"] = round(used, 1)
            figures[f"{name}_cpu_ms_per_client"] = round(1000 * used / len(pids) / len(load.granted), 3)
        return figures | relays.figures() | {"kea_mib": self.kea_mib()}

    def warm_up(self):
        storm.Storm(storm.WARM_UP_RATE, storm.WARM_UP_SECONDS, WARM_UP_FIRST).send()

    def flood(self, count):
        """Sends clients as fast as Kea grants their leases, and returns that rate."""
        return round(exchanges.grants_per_second(kea.SERVER_PORT, kea.RELAY_PORT, FLOOD_FIRST, count, FLOOD_IN_FLIGHT)[0])

    def signal_nodes(self, number):
        for node in bindery.NODES:
            os.kill(self.cluster.pid(node), number)


def has_resynced(log):
    with open(log) as file:
        return any("event=kea_gap_closed" in line or line.startswith("resynced") for line in file)


class Drill:
    """Runs the parts of the drill. Each returns its figures."""

    def __init__(self, folder, program, per_second, is_warm=False):
        self.folder, self.is_warm = folder, is_warm
        self.site = functools.partial(Site, folder, program, per_second)

    @functools.cache
    def mib_without_bindery(self, is_pair):
        with self.site() as site:
            site.add_pair(False) if is_pair else site.add_single()
            if self.is_warm:
                site.flood(storm.WARM_UP_RATE * storm.WARM_UP_SECONDS)  # as many leases as a warm-up leaves
            return site.storm()["kea_mib"]

    def storm(self, is_pair=False, is_leader_killed=False, feeder="kea-ha"):
        alone = self.mib_without_bindery(is_pair)
        with self.site() as site:
            site.add_pair(True) if is_pair else site.add_single(FEEDER_PORT if feeder == "kea-ha" else None)
            site.add_bindery(feeder)
            if self.is_warm:
                site.warm_up()
            killed = bindery.leader(site.cluster) if is_leader_killed else None
            if killed:
                threading.Timer(storm.SECONDS / 2, site.cluster.end, (killed, signal.SIGKILL)).start()
            figures = site.storm([node for node in bindery.NODES if node != killed])
            if feeder == "kea-ha":
                figures["new_gaps"] = round(site.feeder_metric("bindery_kea_gaps_total")) - 1  # each start opens one
        return figures | {"kea_mib_without_bindery": alone, "kea_memory_ratio": round(figures["kea_mib"] / alone, 2)}

    def binding_variables(self):
        """Measures what a new client costs a Kea without Bindery, without the guide's binding variables and with them."""
        figures = {}
        for name, has_variables in (("without", False), ("with", True)):
            with self.site() as site:
                site.add_kea(has_variables=has_variables)
                before = site.kea_usage()
                load = storm.Storm(site.per_second, VARIABLES_SECONDS)
                load.send()
                figures |= {f"{what}_{name}": round((value - before[what]) / len(load.granted), 2)
                            for what, value in site.kea_usage().items()}
        return figures

    def highest_rate(self):
        """Compares the time from the first client until the backup has stored the last one."""
        with self.site() as site:
            site.add_single(FEEDER_PORT)
            site.add_bindery()
            ours = flood_backup(site, site.committed_clients)
        with self.site() as site:
            site.add_single(kea.PARTNER_PORT + 1)
            site.add_single(kea.PARTNER_PORT + 1)
            backup = site.servers[1]
            before = backup.rows()
            theirs = flood_backup(site, lambda: (backup.rows() - before) / clients.LEASES_PER_CLIENT)
        return ours | {f"kea_backup_{name}": value for name, value in theirs.items()} | {
            "ratio": round(ours["stored_per_second"] / theirs["stored_per_second"], 2)}

    def waiting(self):
        if etcd.missing():
            sys.exit(f"Error: the part wait needs {etcd.missing()}")
        with self.site() as site:
            site.add_single(FEEDER_PORT, **{"wait-backup-ack": True})
            site.add_bindery()
            ours = site.flood(WAITING_CLIENTS)
            late = site.feeder_metric('bindery_kea_leases_total{outcome="late"}')
        other = etcd.Etcd(os.path.join(site.folder, "etcd"))
        try:
            theirs = round(other.keys_per_second(WAITING_CLIENTS, THREADS))
        finally:
            other.stop()
        return {"grants_per_second": ours, "late": round(late), "etcd_puts_per_second": theirs, "ratio": round(ours / theirs, 2)}

    def overflow(self):
        """Freezes the nodes until the feeder's queue has overflowed, and then sends the storm."""
        with self.site() as site:
            site.add_single(FEEDER_PORT)
            site.add_bindery()
            site.signal_nodes(signal.SIGSTOP)
            try:
                site.flood(OVERFLOW_CLIENTS)
                seconds_until(lambda: site.feeder_metric('bindery_kea_leases_total{outcome="not_taken"}'), "the overflow")
            finally:
                site.signal_nodes(signal.SIGCONT)
            seconds = during_storm(site, lambda: site.feeder_metric("bindery_kea_gap_seconds") == 0, "the reconciliation")
            missing = max(OVERFLOW_CLIENTS + FIRST_CLIENTS - len(storm.clients_at(node, 0) or ()) for node in bindery.NODES)
        return {"gap_closed_after_seconds": seconds, "missing": missing}

    def behind(self):
        """Makes the feeder wait for commits that Kea's clients do not wait for, so that the backlog is inside Kea."""
        with self.site() as site:
            site.add_single(FEEDER_PORT)
            site.add_bindery("kea-ha", "--wait-for-commit", "always")
            warning = 'bindery_source_warning{source="kea",warning="behind"}'
            figures = {}

            def is_reported():
                figures["lag_seconds"] = round(site.cluster.metrics(1, "bindery_source_lag_seconds"))
                # The clients are committed in about the order in which they were sent.
                figures["true_lag_seconds"] = round(time.monotonic() - begun - site.committed_clients() / site.per_second)
                return all(site.cluster.metrics(node, warning) for node in bindery.NODES) or time.sleep(1)

            begun = time.monotonic()
            site.per_second = max(site.per_second, CLIENTS_PER_SECOND)  # a slower storm might cause no backlog
            during_storm(site, is_reported, "the warning")
        return figures


def during_storm(site, holds, what):
    """Returns the seconds from the start of a long storm until the condition holds."""
    load = storm.Storm(site.per_second, LONG_STORM_SECONDS)
    thread = threading.Thread(target=load.send)
    thread.start()
    try:
        return seconds_until(holds, what)
    finally:
        load.is_stopped = True
        thread.join()


def flood_backup(site, stored_clients):
    rate = site.flood(FLOOD_CLIENTS)
    behind = seconds_until(lambda: stored_clients() >= FLOOD_CLIENTS, "the backup to store all leases")
    return {"grants_per_second": rate, "seconds_behind": behind, "stored_per_second": round(FLOOD_CLIENTS / (FLOOD_CLIENTS / rate + behind)),
            "kea_mib": site.kea_mib()}


ALWAYS = {"share_served_by_kea": ("at least", 0.99), "never_granted": ("at most", 0), "refused": ("at most", 0), "never_answered": ("at most", 0),
          "new_gaps": ("at most", 0), "kea_memory_ratio": ("at most", 1.2)}
ALL_NODES = ALWAYS | {"share_within_1_second": ("at least", 0.99)}
KILLED = ALWAYS | {"delay_max_seconds": ("at most", 5)}
# The title, goals and function of each part.
PARTS = {
    "one": ("one server", ALL_NODES, Drill.storm),
    "one-kill": ("one server, the leader killed", KILLED, lambda drill: drill.storm(is_leader_killed=True)),
    "pair": ("a hot-standby pair", ALL_NODES, lambda drill: drill.storm(is_pair=True)),
    "pair-kill": ("a hot-standby pair, the leader killed", KILLED, lambda drill: drill.storm(is_pair=True, is_leader_killed=True)),
    "file": ("one server, fed from its lease file", ALL_NODES, lambda drill: drill.storm(feeder="kea-csv")),
    "variables": ("Kea alone, for each client, without and with binding variables", {}, Drill.binding_variables),
    "highest": ("Kea's highest rate, beside a second Kea as backup", {"ratio": ("at least", 1)}, Drill.highest_rate),
    "wait": ("wait-backup-ack, beside etcd", {"late": ("at most", 0), "ratio": ("at least", 1)}, Drill.waiting),
    "overflow": ("a storm after the feeder's queue overflowed",
                 {"gap_closed_after_seconds": ("at most", GAP_SECONDS_MAX), "missing": ("at most", 0)}, Drill.overflow),
    "behind": ("a backlog in Kea, when all nodes warn", {"true_lag_seconds": ("at most", 40)}, Drill.behind),
}
