"""The measurements of `bench sharding`. Each starts its own nodes, and raises `Failed`."""

import statistics
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from scripts.benchmarks.remote.sides import TIMEOUT, Failed
from scripts.benchmarks.sharding.cluster import Child, Cluster, Node, Usage, ray_driver

SHARDED, PLAIN, RAY = "sharded", "plain", "Ray"
LARGE = "large"
"""The sharded service whose states have 130 KB."""

TARGETS = 1_000
"""The number of keys, and of plain services, over which calls are spread."""

LOCAL_TARGETS = 100
"""The same for `local_costs`."""

_POLL_INTERVAL = 0.02
# A move is complete when the receiver's number of keys has been constant for these seconds.
_QUIET = 1.0


@dataclass(frozen=True, slots=True)
class Workload:
    """A batch of `count` calls. Ray makes a twentieth of them."""

    is_remote: bool
    callers: int
    count: int


@dataclass(frozen=True, slots=True)
class Cost:
    """The calls per second of wall-clock time, and the CPU seconds for each call."""

    rate: float
    cpu: float


@dataclass(frozen=True, slots=True)
class Sample:
    """A call to a random key, with its monotonic start time and its latency in seconds."""

    at: float
    latency: float
    is_ok: bool


@dataclass(frozen=True, slots=True)
class Population:
    """Keys on three hosts.

    Attributes:
        seconds: The time to start all keys.
        memory: The bytes for each key.
        spread: The number of keys on each host.
        samples: The random calls, by the number of callers.
    """

    seconds: float
    memory: float
    spread: list[int]
    samples: dict[int, list[Sample]]


@dataclass(frozen=True, slots=True)
class Move:
    """A move of `keys` keys, with times in seconds.

    `p99` covers the calls that started during the move. `slowest` and `failed` also cover the calls
    just before and after it.
    """

    keys: int
    seconds: float
    calls: int
    p99: float
    slowest: float
    failed: int


Costs = dict[Workload, dict[str, list[Cost]]]
"""For each workload and contender, the cost in each round."""


def percentile(samples: list[Sample], share: float) -> float:
    """Return the latency that `share` of the samples do not exceed."""
    return sorted(sample.latency for sample in samples)[int(share * len(samples))]


def call_costs(workloads: list[Workload], rounds: int, has_ray: bool) -> Costs:
    """Measure each workload in each round. The contenders alternate, after a warm-up round."""
    costs: Costs = {workload: {} for workload in workloads}
    with Cluster() as cluster:
        host, caller = cluster.start("host"), cluster.start("caller")
        ray = cluster.enter_context(ray_driver()) if has_ray else None
        for node in (host, caller):
            node.child.ask("start-plain", host.child.name, TARGETS)
        _fill(caller, SHARDED, TARGETS)
        for number in range(rounds + 1):
            for workload in workloads:
                contenders = [SHARDED, PLAIN, *([RAY] if ray and workload.is_remote else [])]
                for name in contenders if number % 2 else contenders[::-1]:
                    if ray and name == RAY:
                        cost = _ray_cost(ray, workload)
                    else:
                        cost = _mesh_cost(host, caller, name, workload)
                    if number:
                        costs[workload].setdefault(name, []).append(cost)
    return costs


def _mesh_cost(host: Node, caller: Node, kind: str, workload: Workload) -> Cost:
    calls = max(1, workload.count // workload.callers) * workload.callers
    command = (kind, TARGETS, workload.callers, calls)
    if workload.is_remote:
        before = host.usage()
        seconds, cpu = caller.child.ask(*command)
        cpu += host.usage().cpu - before.cpu
    else:
        seconds, cpu = host.child.ask(*command)
    return Cost(calls / seconds, cpu / calls)


def _ray_cost(ray: Child, workload: Workload) -> Cost:
    calls = max(1, workload.count // 20 // workload.callers) * workload.callers
    seconds, cpu = ray.ask("calls", workload.callers, calls)
    return Cost(calls / seconds, cpu / calls)


def local_costs(operations: Sequence[str], count: int, rounds: int) -> dict[str, list[float]]:
    """Return the CPU seconds for one of each operation of `time_local`, in each round.

    The operations alternate on one node, after a warm-up round.
    """
    costs: dict[str, list[float]] = {name: [] for name in operations}
    with Cluster() as cluster:
        host = cluster.start("host")
        for number in range(rounds + 1):
            for name in operations if number % 2 else operations[::-1]:
                [seconds] = host.child.ask("local", name, LOCAL_TARGETS, count)
                if number:
                    costs[name].append(seconds / count)
    return costs


def memory(kind: str, count: int) -> float:
    """Return the bytes for each of `count` keys or plain services on a new node."""
    with Cluster() as cluster:
        host = cluster.start("host")
        before = host.usage()
        _fill(host, kind, count)
        return (host.usage().memory - before.memory) / count


def ray_memory() -> float:
    """Return the private bytes of a Ray actor."""
    with ray_driver() as ray:
        return float(statistics.median(ray.ask("memory")))


def population(keys: int, calls: dict[int, int]) -> Population:
    """Start `keys` keys on three hosts from a fourth node, and call random ones.

    `calls` has the number of calls for each number of callers.
    """
    with Cluster() as cluster:
        hosts = [cluster.start("host") for _ in range(3)]
        caller = cluster.start("caller")
        before = [host.usage() for host in hosts]
        started = time.monotonic()
        _fill(caller, SHARDED, keys)
        seconds = time.monotonic() - started
        pairs = [(old, host.usage()) for old, host in zip(before, hosts, strict=True)]
        samples = {
            callers: [Sample(**found) for found in caller.child.ask("sample", keys, callers, count)]
            for callers, count in calls.items()
        }
    if not all(sample.is_ok for found in samples.values() for sample in found):
        raise Failed("a call failed in a stable cluster")
    used = sum(new.memory - old.memory for old, new in pairs)
    spread = [new.keys - old.keys for old, new in pairs]
    return Population(seconds, used / keys, spread, samples)


def moves(keys: int, rounds: int, kind: str = SHARDED) -> dict[str, list[Move]]:
    """Move about `keys` keys to a host that joins, and back when it stops, in each round.

    The first host has twice as many keys, of which the second takes half. `kind` is `SHARDED` or
    `LARGE`.
    """
    total = 2 * keys
    found: dict[str, list[Move]] = {"join": [], "graceful stop": []}
    with Cluster() as cluster:
        host, caller = cluster.start("host"), cluster.start("caller")
        _fill(caller, kind, total)
        for _ in range(rounds):
            caller.child.ask(f"probe-{kind}", total)
            guest = cluster.start("host")
            found["join"].append(_observe(guest, guest.initial, caller, keys))
            caller.child.ask(f"probe-{kind}", total)
            before = host.usage()
            guest.child.process.terminate()
            found["graceful stop"].append(_observe(host, before, caller, keys))
        audit(caller, total, kind)
    return found


def audit(caller: Node, keys: int, kind: str = SHARDED) -> None:
    """Check that each key still has the balance with which it was filled. No probe changes it."""
    [intact] = caller.child.ask(f"audit-{kind}", keys)
    if intact != keys:
        raise Failed(f"{keys - intact:,} of {keys:,} keys lost their state")


def _fill(node: Node, kind: str, count: int) -> None:
    [correct] = node.child.ask(f"fill-{kind}", count)
    if correct != count:
        raise Failed(f"{count - correct:,} of {count:,} first calls had a wrong result")


def _observe(receiver: Node, before: Usage, caller: Node, keys: int) -> Move:
    """Wait until about `keys` keys have reached `receiver`, and stop the caller's probes."""
    # The shares of two hosts differ by a few percent, and by more if there are few keys.
    after = last_change(receiver.usage, before, int((0.8 if keys >= 1_000 else 0.4) * keys))
    samples = [Sample(**found) for found in caller.child.ask("stop")]
    during = [sample for sample in samples if before.at <= sample.at <= after.at] or samples
    return Move(
        keys=after.keys - before.keys,
        seconds=after.at - before.at,
        calls=len(during),
        p99=percentile(during, 0.99),
        slowest=max(sample.latency for sample in samples),
        failed=sum(not sample.is_ok for sample in samples),
    )


def last_change(usage: Callable[[], Usage], before: Usage, least: int) -> Usage:
    """Poll until the keys have grown by `least` and stay constant. Return the last change."""
    changed = before
    while (current := usage()).at < before.at + TIMEOUT:
        if current.keys != changed.keys:
            changed = current
        elif current.at >= changed.at + _QUIET and changed.keys >= before.keys + least:
            return changed
        time.sleep(_POLL_INTERVAL)
    raise Failed(f"only {changed.keys - before.keys:,} keys moved in {TIMEOUT} s")
