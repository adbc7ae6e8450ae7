"""Measures route repairs and idle CPU time beside a full BGP table. deploy/bench/routes --repair sets up its node and namespace.

Usage: repair.py BATCH LAUNCHER [OTHER_LAUNCHER], where BATCH is the output of a dry run.
"""
import os
import random
import socket
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

BGP_ROUTES = 230_000
CHANGES_PER_SECOND = 100
RUNS = 5
TIMEOUT_SECONDS = 180
SETTLE_SECONDS = 60
IDLE_SECONDS = 120
GOAL_PREFIXES = 10_000
GOAL_SECONDS = 3


def ip(lines: str) -> None:
    subprocess.run(["ip", "-6", "-batch", "-"], input=lines, text=True, check=True)


def bgp_line(verb: str, number: int) -> str:
    # These sort before the delegated prefixes, which is the slowest order for a listing.
    return f"route {verb} 2001:db8:{0x8000 + (number >> 8):x}:{number & 255:x}00::/56 via fe80::9 dev uplink proto bgp metric 20\n"


def change_routes(stopped: threading.Event) -> None:
    """Withdraws and announces random routes among a thousand, at a steady rate."""
    choices = random.Random(1)
    withdrawn: set[int] = set()
    with subprocess.Popen(["ip", "-6", "-batch", "-"], stdin=subprocess.PIPE, text=True, bufsize=1) as process:
        due = time.monotonic()
        while not stopped.wait(max(0, due - time.monotonic())):
            number = choices.randrange(0, BGP_ROUTES, BGP_ROUTES // 1000)
            print(bgp_line("add" if number in withdrawn else "del", number), end="", file=process.stdin)
            withdrawn ^= {number}
            due += 1 / CHANGES_PER_SECOND


@contextmanager
def full_table() -> Iterator[None]:
    ip("link add uplink up type veth peer name transit\nlink set transit up\n")
    ip("".join(bgp_line("add", number) for number in range(BGP_ROUTES)))
    stopped = threading.Event()
    changer = threading.Thread(target=change_routes, args=[stopped])
    changer.start()
    try:
        yield
        if not changer.is_alive():
            sys.exit("Error: the BGP routes have stopped changing")
    finally:
        stopped.set()


@contextmanager
def service(launcher: str) -> Iterator[int]:
    with subprocess.Popen([launcher], stderr=subprocess.DEVNULL) as process:
        try:
            yield process.pid
            if process.poll() is not None:
                sys.exit(f"Error: {launcher} has exited with {process.returncode}")
        finally:
            process.terminate()


def await_routes(prefixes: list[str]) -> float:
    """Returns the seconds until each prefix has a route. Connecting a UDP socket looks up the route, and sends nothing."""
    start = time.monotonic()
    with socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as probe:
        for prefix in prefixes:
            while probe.connect_ex((prefix.split("/")[0], 9)):
                if time.monotonic() - start > TIMEOUT_SECONDS:
                    sys.exit(f"Error: {prefix} has no route after {TIMEOUT_SECONDS} s")
                time.sleep(0.02)
    return time.monotonic() - start


def repair_seconds(fault: str, lost: list[str]) -> list[float]:
    times = []
    for run in range(RUNS):
        time.sleep(8 + run / RUNS)  # spreads the faults over the service's tick of 1 s
        ip(fault)
        times.append(await_routes(lost))
    return times


def cpu_seconds(pid: int) -> float:
    """Returns the CPU time of a process and of its running and ended descendants."""
    processes = {}
    for path in Path("/proc").glob("[0-9]*/stat"):
        try:
            processes[int(path.parent.name)] = path.read_text().rsplit(")", 1)[1].split()
        except OSError:
            continue  # it has just ended

    def ticks(parent: int) -> int:
        children = (child for child, fields in processes.items() if int(fields[1]) == parent)
        return sum(map(int, processes[parent][11:15])) + sum(map(ticks, children))

    return ticks(pid) / os.sysconf("SC_CLK_TCK")


def compare_idle(pid: int, other_launcher: str) -> bool:
    """Runs the other version on the same routes at the same time, and returns whether it needs at least as much CPU time."""
    with service(other_launcher) as other_pid:
        time.sleep(SETTLE_SECONDS / 2)
        before = cpu_seconds(pid), cpu_seconds(other_pid)
        time.sleep(IDLE_SECONDS)
        own, other = cpu_seconds(pid) - before[0], cpu_seconds(other_pid) - before[1]
    print(f"  idle for {IDLE_SECONDS} s: {own:.2f} s of CPU time, the other version {other:.2f} s, ratio {own / other:.2f}", flush=True)
    return own <= other


def measure_repairs(prefixes: list[str]) -> list[float]:
    """Returns the median time for each kind of fault."""
    restart = "link set eth1 down\nlink set eth1 up\naddress add 2001:db8:a::1/64 dev eth1 nodad\n"
    medians = []
    for name, fault, lost in ("port restart", restart, prefixes), ("one deleted route", f"route del {prefixes[0]}\n", prefixes[:1]):
        times = repair_seconds(fault, lost)
        medians.append(statistics.median(times))
        print(f"  {name}: median {medians[-1]:.2f} s, longest {max(times):.2f} s", flush=True)
    return medians


def main(batch: str, launcher: str, other_launcher: str = "") -> None:
    prefixes = [line.split()[2] for line in Path(batch).read_text().splitlines()]
    goals = []
    with service(launcher) as pid:
        await_routes(prefixes)
        print(f"{len(prefixes)} delegations alone:")
        alone = measure_repairs(prefixes)
        goals.append(not other_launcher or compare_idle(pid, other_launcher))
        with full_table():
            print(f"beside {BGP_ROUTES} routes with {CHANGES_PER_SECOND} changes a second:")
            time.sleep(SETTLE_SECONDS)  # the service reads the new table once
            beside = measure_repairs(prefixes)
            goals.append(not other_launcher or compare_idle(pid, other_launcher))
    if len(prefixes) <= GOAL_PREFIXES:
        goals += [slow <= max(2 * fast, GOAL_SECONDS) for fast, slow in zip(alone, beside, strict=True)]
    if not all(goals):
        sys.exit(f"Error: a goal is missed (expected repairs within twice the time alone or {GOAL_SECONDS} s, and CPU ratios up to 1)")


if __name__ == "__main__":
    main(*sys.argv[1:])
