"""Effects: the actions that the cluster state machine requests from its driver.

The state machines in this package perform no I/O. They receive events (connections, messages, calls
from the program and time) and append effects to one list, in execution order. `driver` executes the
effects on Trio, and the tests execute them on a simulated network.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal

from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import Message, Spawn, WireReason

if TYPE_CHECKING:
    from meshrt.cluster.wire.connection import Connection

NOCONNECTION = WireReason("noconnection", "noconnection")
NOPROC = WireReason("error", "noproc")


class Effect:
    """An action for the driver to execute."""

    __slots__ = ()


@dataclass(frozen=True, slots=True)
class Transmit(Effect):
    """Send `message` on `connection`."""

    connection: Connection
    message: Message


@dataclass(frozen=True, slots=True)
class Dial(Effect):
    """Connect to the node `name`; then report `connection_up`, or `dial_failed` with `attempt`."""

    name: str
    attempt: int


@dataclass(frozen=True, slots=True)
class Close(Effect):
    """Close `connection` after flushing its queue, or immediately if `abort` is set."""

    connection: Connection
    reason: str
    abort: bool


@dataclass(frozen=True, slots=True)
class Notify(Effect):
    """Send `(:kind, name)` to the local process `number`.

    `global_conflict` is an exit signal, which becomes this message if the process traps exits.
    """

    number: int
    kind: Literal["nodedown", "nodeup", "global_conflict"]
    name: str


@dataclass(frozen=True, slots=True)
class MembershipChanged(Effect):
    """Notify the subscribers that the node `name` has entered or left `Node.list()`."""

    name: str
    has_joined: bool


@dataclass(frozen=True, slots=True)
class AddLink(Effect):
    """Add the local side of a link between the process `number` and `remote`."""

    number: int
    remote: PidTriple


@dataclass(frozen=True, slots=True)
class DropLink(Effect):
    """Remove the local side of a link between the process `number` and `remote`."""

    number: int
    remote: PidTriple


@dataclass(frozen=True, slots=True)
class SignalExit(Effect):
    """Deliver an exit signal from `sender` to the local process `number`."""

    number: int
    sender: PidTriple
    reason: WireReason
    linked: bool


@dataclass(frozen=True, slots=True)
class AddMonitor(Effect):
    """Add the monitor `ref` that `watcher` holds on the local process `number`."""

    number: int
    ref: int
    watcher: PidTriple


@dataclass(frozen=True, slots=True)
class DropMonitor(Effect):
    """Remove the monitor `ref` that `watcher` holds on the local process `number`."""

    number: int
    ref: int
    watcher: PidTriple


@dataclass(frozen=True, slots=True)
class SignalDown(Effect):
    """Notify the local process `number` that `target`, which it monitors as `ref`, has exited."""

    number: int
    ref: int
    target: PidTriple
    reason: WireReason


@dataclass(frozen=True, slots=True)
class StartProcess(Effect):
    """Spawn a process for a peer, linked if `spawn.linked`, and then report `process_started`."""

    connection: Connection
    spawn: Spawn


@dataclass(frozen=True, slots=True)
class Resolve(Effect):
    """Complete the pending request `key` with `value`."""

    key: int
    value: object


@dataclass(frozen=True, slots=True)
class SendStatus(Effect):
    """Send the node's status to the admin tool on `connection`, now that the pings are done."""

    connection: Connection
    request: int


@dataclass(frozen=True, slots=True)
class Report(Effect):
    """Write a line to the node's log."""

    text: str


@dataclass(frozen=True, slots=True)
class Announce(Effect):
    """Log that `peer` has joined or left. Unlike a `Report`, this has no rate limit.

    `is_routine` is false for an unexpected departure.
    """

    text: str
    peer: str
    is_routine: bool


Emit = Callable[[Effect], None]
