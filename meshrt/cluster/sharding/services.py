"""The sharded services that the program defines."""

from collections.abc import Callable, Generator, Mapping
from dataclasses import dataclass
from typing import Any, Final

from meshrt.library.key_functions import ONLY_KEY
from meshrt.process.behaviours.service import Service
from meshrt.process.core.process import Process
from meshrt.process.observe.value_preview import preview

StateFunction = Callable[[Process, Any], Any]
"""A function from a process and a state to a new state. It returns a generator if it suspends."""

NO_KEY: Final = "()"
"""The key type of a service with a single instance."""


@dataclass(frozen=True, slots=True)
class Sharded:
    """A sharded service with its options.

    Attributes:
        init: The generator function that takes the process and the key, and returns the state.
        key_type: `String` or `Int`, or `()` for a single instance, whose key is `ONLY_KEY`.
        state_type: The printed type of the state.
        message_type: The printed type of the messages, or "" without a `receive` block.
        idle: The milliseconds without a request after which a key may stop, or 0 for no limit.
        role: The role of the nodes that host keys, or "" for all nodes.
        discards: Whether a key starts again from `init` if this build cannot read its state.
        upgrades: The function that converts each older state, by its printed type.
        resume: The function that starts the linked processes of a key again.
        init_digest: The digest of the code of `init` if that is deterministic and has no effects,
            and the service has keys but no `terminate`. Otherwise it is "".
    """

    service: Service
    init: Callable[[Process, Any], Generator[Any, Any, Any]]
    key_type: str
    state_type: str
    message_type: str
    idle: int
    role: str
    discards: bool
    upgrades: Mapping[str, StateFunction]
    resume: StateFunction | None
    init_digest: str = ""

    @property
    def name(self) -> str:
        """The name of the service for messages."""
        return self.service.name.removeprefix("Main.")

    @property
    def identity(self) -> str:
        """The name of the service in a view. Builds with different key types share no keys."""
        return f"{self.service.stored_name}({self.key_type})"

    def title(self, key: object) -> str:
        """Return the name of a key for messages, such as `Room("red")`."""
        return self.name if self.key_type == NO_KEY else f"{self.name}({preview([key])})"

    def is_key(self, value: object) -> bool:
        """Return whether a peer's value has the type of the keys."""
        if self.key_type == NO_KEY:
            return value == ONLY_KEY
        return isinstance(value, str) if self.key_type == "String" else value.__class__ is int


SERVICES: Final[dict[str, Sharded]] = {}
"""The services by stored name."""
