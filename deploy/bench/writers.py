"""Compares writers that wait for each commit, in short alternating turns.

A machine's speed drifts within seconds, and a new JVM is slow. So the clusters and their writers keep running, and a writer is
paused while the other has its turn. All writers call the leader, because a follower would add a round trip.
"""
import contextlib
import math
import signal
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import bindery
import nodes

TURN_SECONDS = 0.25
WARM_UP_ROUNDS = 15
# The new clients that are reserved for one feeder process. It cannot feed that many in ROUNDS_MAX rounds.
CLIENTS, ROUNDS_MAX = 2_000_000, 100
COMMITS = 'bindery_feed_items_total{outcome="accepted"}'


class Work(NamedTuple):
    """The commits of one or more turns, with their duration and the CPU time of the three nodes."""

    commits: float
    seconds: float
    cpu_seconds: float

    def rate(self) -> float:
        return self.commits / self.seconds

    def cpu_ms(self) -> float:
        return 1000 * self.cpu_seconds / self.commits


Turn = Callable[[], Work]
Round = tuple[Work, Work]


def total(turns: list[Work]) -> Work:
    return Work(*map(sum, zip(*turns, strict=True)))


def put_links(cluster: Any, clients: int) -> None:
    """Creates the links in advance, so that one feeder is not paused for long while the other starts. It would time out."""
    bindery.Feeding(cluster).run("--clients", str(clients), "--renew", "1")


@contextlib.contextmanager
def bindery_writers(cluster: Any, count: int, first_client: int) -> Iterator[Turn]:
    """Runs `bindery bench feed --one-by-one` of the cluster's own package. The leader's metrics count its commits."""
    leader = bindery.leader(cluster)
    commits: float = cluster.metrics(leader, COMMITS)

    def read_commits() -> float:
        if feeder.poll() is not None:
            sys.exit(f"Error: the writers exited with {feeder.returncode} (expected them to run until the last turn)")
        return float(cluster.metrics(leader, COMMITS))

    def has_begun() -> bool:
        time.sleep(TURN_SECONDS)
        return read_commits() > commits

    def turn() -> Work:
        nonlocal commits
        cpu_before, started = cluster.cpu_seconds(), time.monotonic()
        feeder.send_signal(signal.SIGCONT)
        time.sleep(TURN_SECONDS)
        feeder.send_signal(signal.SIGSTOP)
        seconds, cpu_seconds = time.monotonic() - started, cluster.cpu_seconds() - cpu_before
        before, commits = commits, read_commits()
        return Work(commits - before, seconds, cpu_seconds)

    with subprocess.Popen([cluster.program, "bench", "feed", "--one-by-one", "--without-links", "--feeders", str(count),
                           "--first", str(first_client), "--clients", str(CLIENTS),
                           "--server", f"127.0.0.1:{cluster.port(leader, 2)}"]) as feeder:
        try:
            bindery.await_condition(has_begun, "the first commit")
            feeder.send_signal(signal.SIGSTOP)
            yield turn
        finally:
            feeder.kill()
    if bindery.leader(cluster) != leader:
        sys.exit(f"Error: n{leader} is no longer the leader (expected no election); run the benchmark again")


@contextlib.contextmanager
def etcd_writers(cluster: Any, count: int, first_key: int) -> Iterator[Turn]:
    """Puts one new key in each request. A turn has as many puts as the previous one's rate allows."""
    leader, pids, puts = cluster.leader(), [node.pid for node in cluster.nodes], count

    def turn() -> Work:
        nonlocal first_key, puts
        cpu_before = nodes.processor_seconds(pids)
        rate = cluster.keys_per_second(puts, count, first_key, [leader])
        work = Work(puts, puts / rate, nodes.processor_seconds(pids) - cpu_before)
        first_key, puts = first_key + puts, max(count, round(rate * TURN_SECONDS))
        return work

    yield turn


def alternate(own: Turn, peer: Turn, rounds: int) -> list[Round]:
    """Runs rounds in the order own, peer, peer, own, which cancels a steady drift. Omits the rounds of the warm-up."""
    turns = [(own(), peer(), peer(), own()) for _ in range(WARM_UP_ROUNDS + rounds)]
    return [(total([first, fourth]), total([second, third])) for first, second, third, fourth in turns[WARM_UP_ROUNDS:]]


def report(title: str, rounds: list[Round]) -> dict[str, Any]:
    """Prints and returns the figures. The ratio of the rates is the median of the rounds, with its 95% confidence interval."""
    ratios = sorted(own.rate() / peer.rate() if peer.commits else math.inf for own, peer in rounds)
    # The number of ratios below the true median has a binomial distribution.
    outside = max(0, math.floor(len(ratios) / 2 - 0.98 * math.sqrt(len(ratios)) - 0.5))
    median, low, high = statistics.median(ratios), ratios[outside], ratios[-1 - outside]
    own, peer = (total(list(side)) for side in zip(*rounds, strict=True))
    if not (own.commits and peer.commits):
        sys.exit(f"Error: {title}: one side made no commit (expected hundreds in each turn); use a less busy machine")
    print(f"{title}: {own.rate():,.0f} beside {peer.rate():,.0f} commits a second, ratio {median:.2f} ({low:.2f} to {high:.2f});"
          f" {own.cpu_ms():.2f} beside {peer.cpu_ms():.2f} ms of CPU time for each, ratio {own.cpu_ms() / peer.cpu_ms():.2f}", flush=True)
    return {"rate_ratio": round(median, 3), "interval": [round(low, 3), round(high, 3)],
            "commits_per_second": [round(own.rate()), round(peer.rate())], "cpu_ms": [round(own.cpu_ms(), 3), round(peer.cpu_ms(), 3)]}
