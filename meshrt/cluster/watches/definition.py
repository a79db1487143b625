"""The definition of a watch, and the values of the type `Watch`.

Board_page = Board.watch("page", Board_on_page, "(Int) -> Main.Page", presence="String")
page = Board_page("red", 1, presence=("ann",))     # Board.page("red", 1, as: "ann")
value = yield from page.get(me)
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Generator, Iterable
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Final

from meshrt.cluster.clients.client.current import current_client
from meshrt.cluster.terms.digest import content_digest
from meshrt.cluster.terms.stored import UnreadableState, decode_term, serialize
from meshrt.cluster.watches.polls import Panicked, Poll, Reply, Unreadable, Whole
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.service import CALL_TIMEOUT, WATCH_PREFIX
from meshrt.process.core.process import Process
from meshrt.process.observe.value_preview import preview
from meshrt.values.failure import Cause, Failure
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_passthrough
from meshrt.values.sameness import is_same
lazy from meshrt.cluster.clients.client.pids import ask

MAX_ARGUMENTS: Final = 128 << 10
"""The serialized size of the arguments of a watch.

Limit (watches, bytes): The caller panics.

Each poll repeats the arguments.
"""

Key = str | int | None


@dataclass(slots=True)
class Cost:
    """The work that this node has done for the watchers of its keys.

    Attributes:
        evaluations: The runs of the body.
        seconds: The duration of those runs, and of the comparison of their results.
        sent_bytes: The size of the values and changes in all replies.
    """

    evaluations: int = 0
    seconds: float = 0.0
    sent_bytes: int = 0


class Definition(ABC):
    """A watch of a sharded service or an entity. A subclass carries its polls.

    Args:
        service: The stored name of the service.
        title: The names of the service and of the client function in the source.
        name: The stored name of the watch.
        function: The body, `function(me, state, names, *arguments)`. It takes `names` only with
            `presence`.
        types: The printed types of the parameters and of the value.
        presence: The printed type of an `as:` value, or "" if the watch has no presence.

    Attributes:
        full_name: The service, the handler that answers the polls, and its signature. The handler
            has a name that no call or cast can have.
        timeout: The default timeout of a call of the key, in milliseconds.
    """

    timeout = CALL_TIMEOUT

    def __init__(
        self,
        service: str,
        title: str,
        name: str,
        function: Callable[..., Any],
        types: str,
        presence: str,
    ) -> None:
        self.title = title
        self.name = name
        self.function = function
        self.types = types
        self.presence = presence
        signature = f"{types} as {presence}" if presence else types
        self.full_name = service, WATCH_PREFIX + name, signature
        self.cost = Cost()
        DEFINITIONS[self.full_name] = self

    def __reduce__(self) -> tuple[Callable[..., Definition], tuple[object]]:
        """Serialize the definition by name, so that `Sim` can copy a watch to a machine."""
        return _lookup, (self.full_name,)

    def client(self, key: Key, *arguments: object, presence: tuple[object, ...] = ()) -> Watch:
        """Return the watch of `key`. `presence` has the `as:` value, if there is one."""
        return Watch(self, key, arguments, presence)

    @abstractmethod
    def prepare(self, key: Key) -> None:
        """Raise `Panic` if `key` is invalid, or if this program cannot reach any key."""

    @abstractmethod
    def send(
        self, me: Process, key: Key, poll: Poll, timeout: float | None, token: str
    ) -> Generator[Any, Any, Reply]:
        """Send a poll to the node of `key`, and return the reply. Raises `CallFailed`.

        `timeout` is in milliseconds, or None for the default of a call. A poll with an infinite
        timeout does not keep the program alive while it is parked. `token` is the name of the token
        to whose backlog the poll counts in a mailbox, or "".
        """

    @abstractmethod
    def parked(self, key: Key) -> Iterable[Poll]:
        """Return the polls of this watch that are parked in a key on this node."""

    @abstractmethod
    def is_in_memory(self, key: Key) -> bool:
        """Return whether this node has the state of a key."""

    @abstractmethod
    def wake(self, key: Key) -> None:
        """Let a key on this node answer its parked polls again, as after a change of its state."""


DEFINITIONS: Final[dict[tuple[str, str, str], Definition]] = {}
"""The watches of the program by `full_name`."""


def _lookup(full_name: tuple[str, str, str]) -> Definition:
    return DEFINITIONS[full_name]


@dataclass(frozen=True, eq=False)
class Watch:
    """A value of the type `Watch<T>`.

    Attributes:
        presence: The `as:` value, if there is one.
        token: On a gateway, the name of the token whose client has requested the watch, or "".
    """

    definition: Definition
    key: Key
    arguments: tuple[object, ...]
    presence: tuple[object, ...]
    token: str = ""

    def mesh_display(self) -> str:
        """Format the watch as the call that has created it, without the presence."""
        key = () if self.key is None else (self.key,)
        return f"{self.definition.title}({preview([*key, *self.arguments])})"

    @cached_property
    def encoded_arguments(self) -> bytes:
        """The serialized arguments. Raises `Panic` if they are too large."""
        description = f"the arguments of {self.definition.title}"
        return serialize([*self.arguments], description, MAX_ARGUMENTS)

    @cached_property
    def identity(self) -> tuple[Definition, Key, bytes]:
        """A value that equal watches share, whatever their presence is. Raises `Panic`."""
        digest = content_digest(self.encoded_arguments) if self.arguments else b""
        return self.definition, self.key, digest

    def has_identity_of(self, other: Watch) -> bool:
        """Return whether `identity` equals that of `other`, which must be within the limits."""
        if self.definition is not other.definition or self.key != other.key:
            return False
        try:
            # The digest costs far more, and is needed only if a map or a set has another order.
            return is_same(self.arguments, other.arguments) or self.identity == other.identity
        except Panic:
            return False

    def request_fields(self) -> tuple[object, ...]:
        """Return the fields by which a client names this watch to its gateway. Raises `Panic`."""
        return self.definition.full_name, self.key, self.encoded_arguments

    @preemptible_passthrough
    def fetch(self, me: Process, timeout: float | None) -> Generator[Any, Any, bytes]:
        """Return the serialized value, like `get`."""
        if (client := current_client()) is not None:
            seconds = max(self.definition.timeout if timeout is None else timeout, 0) / 1000
            data: bytes = yield from ask(me, client, "watch.get", self.request_fields(), seconds)
            return data
        poll = Poll(self.encoded_arguments)
        reply = yield from self.definition.send(me, self.key, poll, timeout, self.token)
        if isinstance(reply, Panicked):
            raise CallFailed(Failure.decode(Cause.PANICKED, reply.text, reply.crash_site))
        if isinstance(reply, Unreadable):
            raise CallFailed(Failure(Cause.INCOMPATIBLE, reply.text))
        assert isinstance(reply, Whole)
        return reply.data

    @preemptible_passthrough
    def get(self, me: Process, timeout: float | None = None) -> Generator[Any, Any, Any]:
        """Return the current value. `timeout` is in milliseconds. Raises `CallFailed`."""
        data = yield from self.fetch(me, timeout)
        try:
            return decode_term(data)
        except UnreadableState as error:
            text = f"cannot read the value of {self.definition.title}: {error}"
            raise CallFailed(Failure(Cause.REFUSED, text)) from None
