"""The order in which supervision trees and services stop when the program shuts down."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import groupby
from operator import attrgetter
from time import monotonic
from typing import Final

from meshrt.process.behaviours.stopping import terminating_service
from meshrt.process.behaviours.supervisor import stop_timeout, supervisor_state
from meshrt.process.core.process import PROCESSES, Process
from meshrt.process.core.spawning import STOP_DEADLINES

# The shutdown timeout of an unsupervised service, and the time that a tree has in addition to the
# timeouts of its children, in milliseconds.
_SERVICE_TIMEOUT: Final = 5000
_TREE_MARGIN: Final = 1000


def shutdown_order() -> Iterator[tuple[list[Process], int]]:
    """Yield groups of processes that stop together, with their timeout in milliseconds.

    The top-level supervisors come first, and then the remaining services that have a `terminate`
    block, both in reverse start order. Consecutive instances of one service form a group. The
    caller must wait for each group before it takes the next.
    """
    trees = {p: state for p in PROCESSES.values() if (state := supervisor_state(p))}
    supervised = {child.pid for state in trees.values() for child in state.supervision.running()}
    # A supervised process may need a tree that it started, so that tree stops after its owner's.
    owned = {p: state for p, state in trees.items() if state.owner in supervised}
    for process in [*(p for p in reversed(trees) if p not in owned), *owned]:
        if process not in supervised:
            tree = trees[process].supervision
            children = tree.running() if tree.template is None else [tree.template]
            # The supervisor may already be waiting for a child, which no longer counts as running.
            busy = max(max(STOP_DEADLINES.values(), default=0) - monotonic(), 0)
            ms = sum(map(stop_timeout, children)) + int(busy * 1000)
            yield [process], ms + _TREE_MARGIN
    services = [p for p in PROCESSES.values() if terminating_service(p)]
    # A service may depend on those that its `init` started, although their processes are newer.
    services.sort(key=attrgetter("role.rank"), reverse=True)
    for _, instances in groupby(services, terminating_service):
        yield list(instances), _SERVICE_TIMEOUT
