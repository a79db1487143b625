"""The hooks through which lower layers notify the entity runtime.

The runtime installs them when it is imported, so a program without entities does not load it.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Any, Final

from meshrt.process.core.run_state import RunLocal, per_run

ENTITY_RECEIVER: Final = 2**63 - 1
"""The process number to which other nodes address the entity runtime."""


def _nothing(*_arguments: object) -> None:
    """Do nothing. This is the default of each hook."""


class EntityHooks:
    """The events that the entity runtime observes.

    Attributes:
        node: The program's `Node`, once it exists.
        is_testing: Whether entities use an in-memory store and a clock that tests control.
        stubs: The function values that replace steps in the running test, by the name of the step.
        will_host: Returns whether the program has entity types and hosts them while it runs.
        program_started, node_started: Called after the start.
        program_finished: Called when the program stops because it has nothing left to do.
        node_stopping: Awaited before the node closes its connections.
        connections_changed: Called after a connection to a node has opened or closed.
        received: Called with a message for `ENTITY_RECEIVER`.
        client_acknowledged: Called with the id and the floor from a client's acknowledgement.
        is_hosting: Returns whether the entity runtime is running.
        is_cut_off: Returns whether this node cannot serve entity calls, although others can.
        exit_requested: Called when the running process stops the program.
        reset_test: Called before and after each test.
        measure_memory: Awaited with a `Meter`. It returns the memory usage of each entity type.
        title_of: Returns the run or the step for which a process works, or "".
        query_runs: Awaited with a query of the dashboard about runs. It returns the reply.
        list_leases: Called with a limit. It returns the leases of this node for the dashboard.
    """

    def __init__(self) -> None:
        self.node: RunLocal[Any] = RunLocal()
        self.is_testing = False
        self.stubs: dict[str, Callable[..., Any]] = per_run({})
        self.will_host: Callable[[], bool] = lambda: False
        self.program_started: Callable[[], None] = _nothing
        self.program_finished: Callable[[], None] = _nothing
        self.node_started: Callable[[], None] = _nothing
        self.node_stopping: Callable[[], Awaitable[None]] | None = None
        self.connections_changed: Callable[[], None] = _nothing
        self.received: Callable[[object], None] = _nothing
        self.client_acknowledged: Callable[[int, int], None] = _nothing
        self.is_hosting: Callable[[], bool] = bool
        self.is_cut_off: Callable[[], bool] = bool
        self.exit_requested: Callable[[], None] = _nothing
        self.reset_test: Callable[[], None] = _nothing
        self.measure_memory: Callable[[Any], Awaitable[list[dict[str, Any]]]] | None = None
        self.title_of: Callable[[Any], str] = lambda _process: ""
        self.query_runs: Callable[..., Awaitable[dict[str, Any]]] | None = None
        self.list_leases: Callable[[int], dict[str, Any]] | None = None

    def is_node_or_host(self) -> bool:
        """Return whether the program runs or is starting a node, or hosts entities."""
        node = self.node.value
        is_node = node is not None and (node.cluster.is_started or node.is_starting)
        return is_node or self.is_hosting()


entity_hooks: Final = EntityHooks()
