"""The interface of sharded services for the node, which is a lower layer.

`meshrt.cluster.sharding` registers itself when it is imported, so other programs do not load it.
"""

from collections.abc import Callable, Generator
from typing import Any, Final, Protocol

from meshrt.process.core.entity_runtime import ENTITIES
from meshrt.process.core.run_state import RunLocal
lazy from meshrt.cluster.state.session import Session
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.cluster.wire.messages import CallReply, Request, ShardMessage, StoredTypes
lazy from meshrt.process.core.pid import Pid
lazy from meshrt.process.core.process import Process


class Sharding(Protocol):
    """The events of the node that concern sharded services."""

    @property
    def on_reply(self) -> Callable[[CallReply], None]:
        """The handler of the replies that belong to no other call."""

    def busy_key(self) -> str:
        """Return the title of a key of this node that does not wait for a message, or ""."""

    def configure(self) -> None:
        """Handle the start or the stop of the node, or the end of its wait for peers."""

    def connection_opened(self, session: Session) -> None:
        """Handle a new session, before any of its messages."""

    def connection_closed(self, connection: Connection) -> None:
        """Handle the end of a session."""

    def unreachable(self, name: str) -> None:
        """Handle a dial that has not reached the node `name`."""

    def serve(self, connection: Connection, request: Request) -> None:
        """Handle a peer's call or cast for a key."""

    def receive(self, session: Session, message: ShardMessage) -> None:
        """Handle a message of the protocol. Raises `ProtocolError` if it is invalid."""

    async def leave(self) -> None:
        """Move the keys to other nodes, because this one is about to stop."""

    def node_stopping(self) -> None:
        """Handle the stop of the node. It closes its connections afterwards."""


class Keys(Protocol):
    """A sharded service, as a gateway uses it for its clients."""

    name: str

    def target(
        self, key: str | int, handler: tuple[str, str, str], id_: object, delay: object
    ) -> Pid:
        """Return the target of a request with its options. Raises ValueError if it is invalid."""

    def keys(self, me: Process, timeout: int) -> Generator[Any, Any, object]:
        """Return the list of the running keys within `timeout` milliseconds for each host."""


KEYS_OF: Final[dict[str, Keys]] = {}
"""The sharded services by stored name."""

SHARDING: Final[RunLocal[Sharding]] = RunLocal()
"""The sharded services of the running program, if it has any."""

ON_NODE_START: Final[list[Callable[[], object]]] = []
"""The functions that are called when the node has started, before it has any connection."""

BEFORE_KEYS: Final[list[Callable[[], object]]] = []
"""The functions that are called before this OS process can host its first key."""

KEY_SCHEMAS: Final[dict[str, str]] = {}
"""The JSON text of each sharded service's schema by stored name, or "" without optional fields."""

ON_STORED_TYPES: Final[list[Callable[[Any, str, StoredTypes], object]]] = []
"""The functions that are called with the node, the name of a peer, and that peer's report."""


def stored_types() -> StoredTypes | None:
    """Return this node's report for a new peer, or None if it would be empty."""
    entities = () if ENTITIES.runtime is None else ENTITIES.runtime.hosted_types()
    schemas = tuple(filter(None, KEY_SCHEMAS.values()))
    return StoredTypes(entities, schemas) if entities or schemas else None
