"""The running entities: their types, calls and queries, and the state of this member.

A higher layer keeps its data in an `EntityType` of its own. It attaches itself to each new `Driver`
in a function of `ON_START`, because `Node.stop` and each test discard the driver.
"""

from collections.abc import Awaitable, Callable, Generator, Mapping, Sequence
from typing import Any, Final, Protocol

from meshrt.durable.entities import gateway, runtime
from meshrt.durable.entities.admission import BuildRefused
from meshrt.durable.entities.backlog import Tally
from meshrt.durable.entities.definition import CALL_TIMEOUT, RECORDED_CALLERS, EntityType
from meshrt.durable.entities.errors import entity_failure
from meshrt.durable.entities.gateway import authorize_stored, origin_of
from meshrt.durable.entities.rules import failure_log
from meshrt.durable.entities.rules.caller import Call, ClientOrigin
from meshrt.durable.entities.rules.protocol import MAX_NAME, CallFields, is_too_large
from meshrt.durable.entities.rules.turn import encode_name
from meshrt.durable.entities.runtime import ON_START, is_registered, start_hosting, unregister
from meshrt.durable.entities.schemas.code_check import BEFORE_SEARCH, CODE_CHECKS
from meshrt.durable.entities.schemas.tasks import Task
from meshrt.process.behaviours.call_failure import CallFailed
lazy from meshrt.cluster.wire.messages import ClientRequest
lazy from meshrt.durable.entities.query_batches import BatchFunction
lazy from meshrt.durable.entities.rules.settings import Settings
lazy from meshrt.durable.entities.writer import Clock
lazy from meshrt.durable.store.interface import Address, Member
lazy from meshrt.durable.store.tables import SqlStore
lazy from meshrt.process.core.process import Process

__all__ = [  # noqa: RUF022 - grouped by subject
    # Hosting.
    "BEFORE_SEARCH", "CODE_CHECKS", "ON_START", "BuildRefused", "Task",
    "EntityType", "is_registered", "start_hosting", "unregister",
    "Driver", "Membership", "current_driver",
    # Calls.
    "CALL_TIMEOUT", "MAX_NAME", "RECORDED_CALLERS", "Call", "CallFailed", "CallFields",
    "encode_name", "entity_failure",
    # Calls for the clients of the cluster.
    "ClientOrigin", "authorize_stored", "checked_driver", "is_too_large", "origin_of",
    # Metrics and logs.
    "Tally", "failure_log",
]  # fmt: skip


class Membership(Protocol):
    """The members of the store, as this member last saw them.

    Attributes:
        me: This member's row. Its id is 0 until it has joined, and changes after an eviction.
        members: All rows, by id.
        pins: A number for each entity whose previous owner may still commit a turn.
        controls: The rows of `store.queries.controls`, which a member has before it hosts anything.
            Each change replaces the mapping.
    """

    me: "Member"
    members: "dict[int, Member]"
    pins: frozenset[int]
    controls: Mapping[str, int]

    def others(self) -> Sequence[Member]:
        """Return the rows of the other members."""


class Driver(Protocol):
    """The entity runtime of this program. A higher layer appends to its lists, but assigns nothing.

    Attributes:
        clock: The source of time, which a test controls.
        settings: The lease time and the intervals that follow from it.
        is_draining: Whether a shutdown or `Node.stop` has begun.
        is_stopped: Whether the driver has stopped for good.
        on_snapshot: Functions that are called after each update of `membership`.
        on_hint: Functions that are called with the node and the data of each `hint` of a member.
        after_step: Functions that are called after each store operation, successful or not.
        before_leave: Functions that are awaited after the drain, while calls still work.
        idle_checks: Functions that return whether a higher layer has no work in progress.
            `Entity.advance` waits for them. Call `notify` when one of them may have become true.
        due_times: Titles of future work, each with a function that returns its wall-clock time in
            milliseconds, or `inf`. `Entity.advance` stops there, as it does at a stored timer.
    """

    clock: "Clock"
    settings: "Settings"
    is_draining: bool
    is_stopped: bool
    on_snapshot: list[Callable[[], None]]
    on_hint: list[Callable[[str, bytes], None]]
    after_step: list[Callable[[], None]]
    before_leave: list[Callable[[], Awaitable[object]]]
    idle_checks: list[Callable[[], bool]]
    due_times: list[tuple[str, Callable[[], float]]]

    @property
    def membership(self) -> Membership:
        """The members of the store."""

    @property
    def is_open(self) -> bool:
        """Whether stored work may start: the member has joined, is initialized and stays."""

    @property
    def joining_since(self) -> float | None:
        """The monotonic time since which a program without a node waits for its shards, or None."""

    @property
    def store_id(self) -> str:
        """The identifier of the store, or "" until it is open."""

    @property
    def life(self) -> int:
        """The identifier of the cluster's life, or 0 until the member has joined."""

    @property
    def epochs(self) -> Mapping[str, int]:
        """The shards that this member serves, each with the epoch of its claim."""

    @property
    def acquired(self) -> Sequence[str]:
        """The shards in which the last snapshot has let this member serve further entities."""

    @property
    def is_delivering(self) -> bool:
        """Whether this member is looking for stored messages, or running some."""

    @property
    def store_error(self) -> str:
        """The reason why the last store operation failed, or ""."""

    @property
    def store_conflict(self) -> str:
        """The reason why this node must not use its store, or ""."""

    def had_outage(self, evicted_at: float) -> bool:
        """Return whether a member that was evicted at that time may have vanished in an outage."""

    def serves(self, address: Address) -> bool:
        """Return whether this member runs the turns of an entity."""

    def call(self, me: Process, call: Call) -> Generator[Any, Any]:
        """Make a call, and suspend `me` until it has a status."""

    def query[T](
        self, me: Process, function: Callable[[SqlStore], Awaitable[T]], timeout: float
    ) -> Generator[Any, Any, T]:
        """Return `await function(store)`, which must only read, because it may be repeated.

        The callers that wait with the same function share one result. Raises `StoreUnavailable`
        after `timeout` seconds, and when the driver stops.
        """

    def query_batch[Item, T](
        self, me: Process, function: BatchFunction[Item, T], item: Item, timeout: float
    ) -> Generator[Any, Any, T]:
        """Return the result for `item` of one `await function(store, items)` for all its callers.

        After a `StoreFailure`, the batch is halved. Otherwise this behaves like `query`.
        """

    async def until(self, condition: Callable[[], object], timeout: float = ...) -> bool:
        """Wait for `condition()`, a stop or `timeout` seconds. Return whether it then holds."""

    def notify(self) -> None:
        """Evaluate the conditions of `until` and the `idle_checks` again."""

    def synchronize(self) -> None:
        """Take over new entity types and connections now, instead of at the next heartbeat."""

    def hint(self, node: str, data: bytes) -> None:
        """Send a hint to the member on another node. It is lost if there is no connection."""

    def add_census(self, tally: Tally) -> None:
        """Count rows with `tally` whenever the metrics are read."""

    def warn(self, text: str) -> None:
        """Log a warning, unless the same text was logged within the last minute."""


current_driver: Final[Callable[[], Driver]] = runtime.current_driver
"""Return the driver, and start it if necessary. Panics without a store or valid settings."""

checked_driver: Final[
    Callable[[Process, ClientRequest, str, float], Generator[Any, Any, Driver]]
] = gateway.checked_driver
"""Return the driver for a client's request to an entity type, before a monotonic deadline.

Raises `RequestFailed` if the cluster's builds cannot serve the request.
"""
