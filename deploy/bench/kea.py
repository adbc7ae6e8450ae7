"""Runs the Kea of Debian unstable for comparisons: servers on loopback, alone or as a pair, and their lease files. Needs root."""
import contextlib
import functools
import json
import os
import shutil
import signal
import socket
import subprocess
import time

import clients

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.join(os.environ.get("KEA_ROOTS", "/var/cache/bindery/kea"), "sid")
START_SECONDS_MAX = 900
COMMAND_SECONDS_MAX = 60
PAIR_SECONDS_MAX = 60
CRASH_SECONDS_MAX = 5
LEASEQUERY_PORT, SERVER_PORT, RELAY_PORT, PARTNER_PORT = 16_551, 16_552, 16_553, 16_555
COLUMNS = ("address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source,"
           "pool_id")


def unpack():
    """Unpacks the same Kea that the tests use."""
    subprocess.run(["bash", "-euc", ". deploy/prepare.sh; need_kea_of sid"], cwd=os.path.join(HERE, "..", ".."), check=True, timeout=1800)


def version():
    return subprocess.run(["chroot", ROOT, "/usr/sbin/kea-dhcp6", "-v"], capture_output=True, text=True, timeout=60).stdout.strip()


def hook(name, **parameters):
    """A library that Kea loads."""
    kinds = os.path.join(ROOT, "usr", "lib")
    folder = next(f"/usr/lib/{kind}/kea/hooks" for kind in os.listdir(kinds) if os.path.isdir(os.path.join(kinds, kind, "kea", "hooks")))
    return {"library": f"{folder}/libdhcp_{name}.so", **({"parameters": parameters} if parameters else {})}


def subnet(relay):
    """The link of a relay, as `clients` has it."""
    link = clients.link(relay)
    return {"id": relay + 1, "subnet": f"{link - 1}/64", "rapid-commit": True, "pools": [{"pool": f"{clients.address(relay, 0)}-{link + 0xFFFFFFFF}"}],
            "pd-pools": [{"prefix": str(clients.pool(relay)), "prefix-len": 32, "delegated-len": 56}]}


def lease_row(address, lease_type, prefix_length, relay, client, expire):
    """Returns one line of a lease file as Kea 3.0 writes it."""
    duid = clients.client_id(client).hex(":")
    context = (f'{{ "ISC": {{ "relay-info": [ {{ "hop": 0, "link": "{link_text(relay)}", "options": "0x{clients.relay_options(relay, client).hex().upper()}", '
               f'"peer": "{clients.peer(client)}", "relay-id": "{clients.relay_id(relay).hex().upper()}", "remote-id": "{clients.remote_id(client).hex().upper()}" }} ] }} }}')
    return (f"{address},{duid},{clients.VALID_SECONDS},{expire},{relay + 1},{clients.PREFERRED_SECONDS},{lease_type},1,{prefix_length},0,0,,{duid[12:]},0,"
            + context.replace(",", "&#x2c") + ",1,2,0\n")


@functools.cache
def link_text(relay):
    return str(clients.link(relay))


def write_leases(path, relays):
    """Writes a lease file. `relays` has a range of client numbers for each relay."""
    expire = int(time.time()) + clients.VALID_SECONDS
    with open(path, "w") as file:
        file.write(COLUMNS + "\n")
        for relay, numbers in enumerate(relays):
            for client in numbers:
                file.write(lease_row(clients.address(relay, client), 0, 128, relay, client, expire))
                file.write(lease_row(clients.prefix(relay, client), 2, 56, relay, client, expire))


class Kea:
    """A kea-dhcp6 that takes Debian's folders for its own, and has them under one of ours."""

    def __init__(self, home, config, port=SERVER_PORT, leases=None):
        """`port` is the one of DHCPv6; `leases` a lease file to begin with."""
        self.home = home
        self.lines = self.counted_bytes = 0
        os.makedirs(os.path.join(ROOT, "dev"), exist_ok=True)
        mounts = []
        for place in ("etc", "var/lib", "run"):
            own = os.path.join(home, place.replace("/", "-"))
            os.makedirs(own, mode=0o750)
            os.makedirs(os.path.join(ROOT, place, "kea"), exist_ok=True)
            mounts.append(f"mount --bind {own} {ROOT}/{place}/kea")
        if leases is not None:
            shutil.copyfile(leases, self.lease_file())
        self.config = os.path.join(home, "etc", "kea-dhcp6.conf")
        with open(self.config, "w") as file:
            json.dump({"Dhcp6": {
                "server-id": {"type": "EN", "enterprise-id": clients.ENTERPRISE, "identifier": "0A0B0C", "persist": False},
                "control-socket": {"socket-type": "unix", "socket-name": "/run/kea/control"},
                "lease-database": {"type": "memfile", "persist": True, "lfc-interval": 0},
                "store-extended-info": True, "valid-lifetime": clients.VALID_SECONDS, "preferred-lifetime": clients.PREFERRED_SECONDS,
                "multi-threading": {"enable-multi-threading": True},
                "loggers": [{"name": "kea-dhcp6", "severity": "WARN", "output-options": [{"output": "stdout"}]}],
                **config}}, file, indent=1)
        self.script = " && ".join([f"mount --rbind /dev {ROOT}/dev", *mounts,
                                   f"exec chroot {ROOT} /usr/sbin/kea-dhcp6 -c /etc/kea/kea-dhcp6.conf -p {port} -P {RELAY_PORT}"])
        self.start()

    def start(self):
        started = time.monotonic()
        with open(os.path.join(self.home, "log"), "a") as log:
            # Each command of this line takes the place of the one before, so that the process is Kea in the end.
            self.process = subprocess.Popen(["unshare", "--mount", "sh", "-c", self.script], stdout=log, stderr=log,
                                            env={**os.environ, "KEA_PIDFILE_DIR": "/run/kea", "KEA_LOCKFILE_DIR": "none"})
        try:
            self.await_serving()
        except BaseException:
            self.stop()
            raise
        self.start_seconds = time.monotonic() - started

    def survive_crash(self, query, *arguments):
        """Calls a function that queries only this Kea. If it fails because Kea has crashed, restarts Kea and calls it once more.

        The lease_query hook of Kea 3.0.4 rarely dies of SIGSEGV.
        """
        try:
            return query(*arguments)
        except (OSError, SystemExit):
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.process.wait(timeout=CRASH_SECONDS_MAX)
            if self.process.returncode != -signal.SIGSEGV:
                raise
        print("restarting Kea, which has crashed", flush=True)
        self.start()
        return query(*arguments)

    def lease_file(self):
        return os.path.join(self.home, "var-lib", "kea-leases6.csv")

    def rows(self):
        """Returns the number of rows in its lease file. Reads only what was appended since the last call."""
        with open(self.lease_file(), "rb") as file:
            file.seek(self.counted_bytes)
            self.lines += file.read().count(b"\n")
            self.counted_bytes = file.tell()
        return self.lines - 1

    def ha_state(self):
        return self.command("status-get")["arguments"]["high-availability"][0]["ha-servers"]["local"]["state"]

    def await_serving(self):
        until = time.monotonic() + START_SECONDS_MAX
        while time.monotonic() < until and self.process.poll() is None:
            try:
                if self.command("status-get")["result"] == 0:
                    return
            except OSError:
                time.sleep(0.1)
        raise SystemExit(f"Error: Kea does not serve; its log: {self.home}/log")

    def command(self, name, **arguments):
        """What it answers on its control socket."""
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(COMMAND_SECONDS_MAX)
            connection.connect(os.path.join(self.home, "run", "control"))
            connection.sendall(json.dumps({"command": name, "arguments": arguments}).encode())
            with connection.makefile("rb") as stream:
                return json.load(stream)

    def stop(self):
        self.process.terminate()
        try:
            self.process.wait(timeout=60)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait(timeout=60)


def answering(home, leases, relays):
    """One that answers bulk leasequeries about a lease file, and serves no clients."""
    return Kea(home, {
        "interfaces-config": {"interfaces": []},
        "subnet6": [subnet(relay) for relay in range(relays)],
        "hooks-libraries": [hook("lease_query", requesters=["::1"], advanced={
            "bulk-query-enabled": True, "extended-info-tables-enabled": True, "lease-query-ip": "::1", "lease-query-tcp-port": LEASEQUERY_PORT,
            # A tenth faster than the 100 it has by itself, and than 10,000.
            "max-leases-per-fetch": 1000})]},
        leases=leases)


def serving(home, port, hooks=()):
    """One that serves the clients of the first relay."""
    return Kea(home, {"interfaces-config": {"interfaces": ["lo/::1"]}, "subnet6": [subnet(0)], "hooks-libraries": [hook("lease_cmds"), *hooks]}, port)


class Pair:
    """A hot-standby pair: the first grants a lease only when the second has it too."""

    def __init__(self, home, port):
        self.servers = []
        peers = [{"name": role, "url": f"http://127.0.0.1:{PARTNER_PORT + number}/", "role": role} for number, role in enumerate(("primary", "standby"))]
        try:
            for number, peer in enumerate(peers):
                together = {"this-server-name": peer["name"], "mode": "hot-standby", "heartbeat-delay": 1000, "peers": peers}
                self.servers.append(serving(os.path.join(home, peer["name"]), port + number, [hook("ha", **{"high-availability": [together]})]))
            until = time.monotonic() + PAIR_SECONDS_MAX
            while not self.is_whole():
                if time.monotonic() > until:
                    raise SystemExit(f"Error: the two Keas did not find each other within {PAIR_SECONDS_MAX} s; their logs: {home}/*/log")
                time.sleep(0.2)
        except BaseException:
            self.stop()
            raise

    def is_whole(self):
        """Whether both say that they work as a pair."""
        return all(server.ha_state() == "hot-standby" for server in self.servers)

    def leases(self):
        """How many rows each has written to its lease file."""
        return [server.rows() for server in self.servers]

    def stop(self):
        for server in self.servers:
            server.stop()
