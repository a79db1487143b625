"""Outages of one CockroachDB server, and their effect on the commits of the nodes."""

import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

from tests.cluster.acceptance import say
from tests.cluster.store_cluster import StoreCluster, wait_until
from tests.cockroach.servers import Servers, shared

KINDS = {
    "killed": Servers.killed,
    "cut off": partial(Servers.cut_off, from_clients=True),
    "cut off from the other servers": partial(Servers.cut_off, from_clients=False),
}

# The other servers take over the ranges of a lost one after 9 seconds.
_LEAST_SECONDS = 15

# The seconds after which a node must commit again, although the server is still lost.
_PATIENCE = 120


class Event(NamedTuple):
    """A line that `site/sitecustomize.py` has written."""

    time: float
    client: str
    kind: str


class Record:
    """The events in the stores of all nodes that have `environment`."""

    def __init__(self, path: Path) -> None:
        site = Path(__file__).with_name("site")
        self.environment = {"PYTHONPATH": str(site), "STORE_EVENTS": str(path)}
        self._path = path
        self._longest = 0.0

    def _events(self, since: float = 0.0) -> list[Event]:
        # The last line may be incomplete.
        lines = map(str.split, self._path.read_text().split("\n")[:-1])
        events = [Event(float(at), client, kind) for at, client, kind in lines]
        return [event for event in events if event.time >= since]

    def _commits(self, cluster: StoreCluster, since: float) -> list[list[float]]:
        commits = [event for event in self._events(since) if event.kind == "commit"]
        return [[e.time for e in commits if e.client == node.client] for node in cluster.nodes]

    def _wait_for_commits(self, cluster: StoreCluster) -> None:
        now = time.monotonic()
        wait_until(lambda: all(self._commits(cluster, now)), "all nodes commit", _PATIENCE, 0.1)

    @contextmanager
    def outage(
        self, kind: str, cluster: StoreCluster, before: Callable[[], None] = lambda: None
    ) -> Iterator[None]:
        """Lose a server until all nodes commit without it, and report their longest pause.

        `before` runs immediately before the fault, and the body of the context before the repair.
        """
        servers = cluster.cockroach
        assert servers is not None
        servers.wait_for_replication()
        victim = servers.choose_victim()
        before()
        began = time.monotonic()
        with KINDS[kind](servers, victim):
            time.sleep(_LEAST_SECONDS)
            self._wait_for_commits(cluster)
            yield
        servers.wait_for_replication()
        self._wait_for_commits(cluster)
        commits = self._commits(cluster, began)
        pause = max(b - a for times in commits for a, b in pairwise([began, *times]))
        self._longest = max(self._longest, pause)
        say(f"    {victim.host} {kind}: pause of {pause:.1f} s, {_counted(self._events(began))}")

    def summary(self) -> str:
        """Describe the whole run."""
        repeated, total = shared().repetitions()
        return (
            f"longest pause {self._longest:.1f} s; {_counted(self._events())}; the servers have "
            f"themselves repeated {repeated:,} of their last {total:,} attempts to commit"
        )


def _counted(events: list[Event]) -> str:
    counts = Counter(event.kind for event in events)
    ambiguous = counts["applied"] + counts["not-applied"] + counts["fenced"]
    return (
        f"{counts['commit']:,} commits, {ambiguous} ambiguous ({counts['applied']} had been "
        f"applied, {counts['fenced']} were fenced), {counts['conflict']} conflicts, "
        f"{counts['eviction']} attempts to evict"
    )


@contextmanager
def recording() -> Iterator[Record]:
    """Yield an empty record."""
    with tempfile.NamedTemporaryFile(prefix="mesh-store-events-") as file:
        yield Record(Path(file.name))
