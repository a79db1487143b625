"""The keys of a whole cluster. All nodes are queried at once, and each has a deadline."""

from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from meshc.tools.dashboard.observe_client import (
    NoSuchProcess,
    ProcessDetails,
    query_keys,
    query_process,
)
from meshc.tools.dashboard.replies import KeyFigures
from meshrt.cluster.admin.admin_client import AdminRequestError, query_status, route_of

_MAX_TIMEOUT = 5.0
"""The wait of `meshc observe --keys` for one node. `--by memory` adds the time to measure.

Limit (operating, seconds): The command names the node above the list.

The wait must be short, because the other nodes stop sampling 10 s after their last query.
"""

# The additional seconds for which a node may measure sizes.
_MEASURING_TIME = 3.0
_MAX_THREADS = 256


@dataclass(frozen=True, kw_only=True)
class ClusterKey(KeyFigures):
    """A key, and the name of its `node`."""

    node: str


@dataclass(frozen=True, kw_only=True)
class ClusterKeys:
    """The first keys of a cluster.

    Attributes:
        unmeasured: The number of keys whose sizes the nodes had no time to measure.
        has_times: Whether all nodes that have answered have sampled their CPU usage.
        errors: The reason why the keys of a node are missing, by its name.
    """

    keys: tuple[ClusterKey, ...]
    unmeasured: int
    has_times: bool
    errors: dict[str, str]


def discover_nodes(target: str, cookie: str, timeout: float) -> dict[str, str]:
    """Return the addresses of the node `target` and its peers, by name."""
    status = query_status(target, cookie, timeout)
    names = status.name, *(session.name for session in status.sessions)
    return {name: route_of(target).target_for(name) for name in names}


def rank_keys(
    order: str, limit: int, nodes: Mapping[str, str], cookie: str, timeout: float
) -> ClusterKeys:
    """Return the first `limit` keys by `time` or `memory`, given the address of each node."""
    timeout = min(timeout, _MAX_TIMEOUT) + (_MEASURING_TIME if order == "memory" else 0)
    replies, errors = _query_all(lambda at: query_keys(order, limit, at, cookie, timeout), nodes)
    keys = [
        ClusterKey(**vars(key), node=node) for node, reply in replies.items() for key in reply.keys
    ]
    return ClusterKeys(
        keys=tuple(_ranked(keys, order)[:limit]),
        unmeasured=sum(reply.unmeasured for reply in replies.values()),
        has_times=all(reply.has_times for reply in replies.values()),
        errors=errors,
    )


def _ranked(keys: Iterable[ClusterKey], order: str) -> list[ClusterKey]:
    if order == "memory":
        return sorted(keys, key=lambda key: key.size or 0, reverse=True)
    return sorted(keys, key=lambda key: (key.time or 0, key.turns or 0, key.queue), reverse=True)


def look_up(
    text: str, shows_state: bool, target: str, cookie: str, timeout: float
) -> ProcessDetails:
    """Return the result of `query_process`, also for a key whose type only other nodes have."""

    def query(address: str, seconds: float) -> ProcessDetails:
        return query_process(text, address, cookie, seconds, shows_state=shows_state)

    try:
        return query(target, timeout)
    except NoSuchProcess:
        if not text[:1].isupper():
            raise
        nodes = discover_nodes(target, cookie, timeout)
        replies, _ = _query_all(lambda address: query(address, min(timeout, _MAX_TIMEOUT)), nodes)
        # The local names of other nodes do not count.
        for details in replies.values():
            if details.key is not None:
                return details
        raise


def _query_all[R](
    query: Callable[[str], R], nodes: Mapping[str, str]
) -> tuple[dict[str, R], dict[str, str]]:
    """Return the results of `query(address)`, and the errors, each by the name of the node."""
    replies, errors = {}, {}
    with ThreadPoolExecutor(_MAX_THREADS) as pool:
        futures = {name: pool.submit(query, address) for name, address in nodes.items()}
    for name, future in futures.items():
        try:
            replies[name] = future.result()
        except AdminRequestError as error:
            errors[name] = str(error)
    return replies, errors
