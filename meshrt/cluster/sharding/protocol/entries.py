"""Entries: the operations on a key, each with its sender and its place in that sender's order.

Calls, casts, messages, publications and signals are all entries. They take the same path, wait in
the same slot during a move, and therefore keep the order of their sender.
"""

from dataclasses import dataclass
from typing import Any, ClassVar, Final

from meshrt.cluster.wire.messages import Incarnation

HandlerName = tuple[str, str, str]
"""The stored names of a service and a handler, and the handler's signature."""

MAX_ID_BYTES: Final = 512
"""The size of an `id:`, in UTF-8.

Limit (sharded services, bytes): The request fails with `Refused`.

An entity has the same limit.
"""


class Operation:
    """The base class of the operations on a key."""

    __slots__ = ()
    starts_key: ClassVar[bool] = False
    """Whether the key starts if it is not running."""

    is_control: ClassVar[bool] = False
    """Whether the runtime sends it for its own purposes. It is then no load and no dead letter."""


@dataclass(slots=True)
class Invoke(Operation):
    """A call or a cast."""

    handler: HandlerName
    arguments: tuple[Any, ...]
    starts_key = True


@dataclass(slots=True)
class InvokeWithOptions(Invoke):
    """A request with an `id:`, or a cast with a `delay` in milliseconds, or both.

    If a cast expects a reply, it is a client's, and the reply confirms that it is in the mailbox.
    """

    id: str | None
    delay: int | None


@dataclass(slots=True)
class ClientCast(Operation):
    """A client's cast, whose reply confirms that it is in the mailbox.

    `fields` are those of `service_requests.accept_delivery`.
    """

    fields: tuple[Any, ...]
    starts_key = True


@dataclass(slots=True)
class Start(Operation):
    """A query for the ID of a key."""

    starts_key = is_control = True


@dataclass(slots=True)
class Cancel(Operation):
    """The sender no longer waits for its call `request`, which may have got a later reply."""

    request: int
    is_answered: bool
    is_control = True


@dataclass(slots=True)
class Undecoded(Operation):
    """An operation in a slot whose serialized `fields` have a type that this build lacks.

    It travels on unchanged if its key is blocked or leaves. Otherwise it fails with `problem`.
    """

    kind: str
    fields: bytes
    problem: str


@dataclass(slots=True)
class PidOperation(Operation):
    """An operation on the pid of a key. It has no effect unless the key runs with the ID `id`."""

    id: int


@dataclass(slots=True)
class Message(PidOperation):
    """A message from `send`. `type` is its descriptor, if Python code may read it."""

    message: object
    type: object = None


@dataclass(slots=True)
class DelayedMessage(PidOperation):
    """A timer that a stopping node hands over to its receiver. It is due in `delay` seconds."""

    delay: float
    message: object


@dataclass(slots=True)
class Notification(PidOperation):
    """An unread `SystemMessage`, with its attributes and its items."""

    content: object
    kind: str
    parts: tuple[Any, ...]


@dataclass(slots=True)
class Publication(PidOperation):
    """A message to one of the key's groups."""

    message: object


@dataclass(slots=True)
class Ask(PidOperation):
    """The message of `Process.ask`, with the `fields` of `service_requests.accept_ask`."""

    fields: tuple[Any, ...]


@dataclass(slots=True)
class Delivery(PidOperation):
    """A confirmed message or a probe, with the `fields` of `service_requests.accept_delivery`."""

    fields: tuple[Any, ...]


@dataclass(slots=True)
class Stop(PidOperation):
    """The request of `Service.stop`. It fails once the key has stopped."""


@dataclass(slots=True)
class Exit(PidOperation):
    """An exit signal from the pid `sender`, with the `kind` and the `text` of its reason."""

    sender: Any
    kind: str
    text: str


@dataclass(slots=True)
class Down(PidOperation):
    """The exit of the pid `target`, on which the key holds the monitor `ref`."""

    ref: int
    target: Any
    kind: str
    text: str
    is_control = True


@dataclass(slots=True)
class Monitor(PidOperation):
    """A monitor on the key. It stays open until the key stops, and its reply is the reason."""

    is_control = True


@dataclass(slots=True)
class OpenCall(PidOperation):
    """A call of the handler with the stored name `handler`, which awaits a later reply."""

    handler: str


@dataclass(slots=True)
class Entry:
    """An operation on its way to a key.

    Attributes:
        sender: The sender's node, or None for this node.
        request: The number of the call on that node, or None if no reply is expected.
        round: The round of the sender's node.
        serial: The serial number of the last publication of the sender's node, up to this entry.
        context: The sender's trace context, or "".

    The round and the serial number are unused in a mailbox, which is in order already.
    """

    operation: Operation
    sender: Incarnation | None = None
    request: int | None = None
    round: int = 0
    serial: int = 0
    context: str = ""

    @property
    def position(self) -> tuple[bool, int, int, bool]:
        """The sort key that restores the order of each sender, in a stable sort.

        A `Down` is forwarded by another node than that of its target, so it has no position among
        the target's messages. It must follow all of them.
        """
        kind = self.operation.__class__
        return kind is Down, self.round, self.serial, kind is not Publication
