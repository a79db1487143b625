"""Pids whose requests pass through a gateway or a global name, and the values that contain them.

Every request waits for its confirmation, also a cast. A caller thus has one open request, its
requests stay in order, and none is left in a buffer when the program exits. A request whose
connection is lost is never sent again, because a service would handle it twice.

`Global.whereis` in a client is a real lookup, so a missing name and the equality of pids behave as
on a node. `Stock.named` instead creates a pid that represents the name, which the gateway resolves
for each request.
"""

from collections.abc import Callable, Generator
from math import inf
from typing import Any, NoReturn

from meshrt.cluster.clients.client.current import Client, current_client, exchange
from meshrt.cluster.clients.client.isolation import reject_if_isolated
from meshrt.cluster.clients.client.requests import Delivery, Outcome, Request
from meshrt.cluster.remote import service_requests
from meshrt.cluster.remote.sending import rejection
from meshrt.cluster.remote.service_requests import HandlerName
from meshrt.cluster.terms.codec import KEY_PID, CodecPool, TermCodec, UnknownType
from meshrt.cluster.terms.key_pids import decode_key_pid, encode_key_pid
from meshrt.cluster.terms.primitives import PidTriple, ProtocolError
from meshrt.cluster.wire import statuses
from meshrt.cluster.wire.peer_log import printable
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.service import CALL_TIMEOUT, timeout_failure
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.message_types import TypedMessage, portable, without_type
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID, Process, current
from meshrt.process.core.reason import Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.system import log
from meshrt.values.failure import MAILBOX_FULL, Cause, Failure
from meshrt.values.panic import NoStorePanic, Panic

Steps = Generator[Any, Any, Any]


class RoutedPid(Pid):
    """A process of the cluster, as a client sees it, or whichever process has a global name.

    A name is resolved for each request. It also works in a program that is not a client.
    With `key`, it is a key of a sharded service in a client, and `target` only describes it.
    `options` may then have the id and the delay of the request.
    """

    __slots__ = ("key", "options", "target")

    is_routed = True

    def __init__(
        self,
        target: PidTriple | KeyPid | str,
        key: str | int | None = None,
        options: tuple[object, ...] = (),
    ) -> None:
        self.target = target
        self.key = key
        self.options = options

    def __str__(self) -> str:
        target = self.target
        if isinstance(target, str):
            return f"<{target}>"
        if isinstance(target, KeyPid):
            return str(target)
        return f"<{target.node}.{target.number}.{target.creation}>"

    __repr__ = __str__

    def __eq__(self, other: object) -> bool:
        return isinstance(other, RoutedPid) and other.target == self.target

    def __hash__(self) -> int:
        return hash(self.target)

    def mesh_hashed_parts(self) -> tuple[str]:
        return (str(self),)

    def request(
        self, me: Process | None, handler: HandlerName, arguments: tuple[Any, ...], ms: int | None
    ) -> Steps:
        """Call a service and return its reply. Raises `CallFailed`."""
        seconds = inf if ms is None else max(ms, 0) / 1000
        client = current_client()
        if client is None:
            me = me or current()
            name = self._local_name(me)
            return (yield from service_requests.call(me, name, handler, arguments, seconds))
        if ms is None:
            # The reply may take any time, but the wait for a connection must not.
            yield from ask(me, client, "hello", ())
        fields = self._fields(handler, arguments)
        try:
            data = yield from ask(
                me, client, "service.call", fields, seconds, Delivery.AT_MOST_ONCE
            )
        except CallFailed as failure:
            if failure.cause is Cause.TIMEOUT:
                raise CallFailed(timeout_failure(handler, ms or 0)) from None
            raise
        return decode_reply(data)

    def deliver(
        self,
        me: Process | None,
        handler: HandlerName | None,
        arguments: tuple[Any, ...],
        ms: int = CALL_TIMEOUT,
    ) -> Steps:
        """Put a cast, or the message `arguments[0]`, into the mailbox. Raises `CallFailed`.

        As on a node, it is dropped if the process has exited. A missing name is a failure.
        """
        seconds, client = max(ms, 0) / 1000, current_client()
        if handler is None and isinstance(typed := arguments[0], TypedMessage):
            arguments = typed.content, portable(typed.type)
        try:
            if client is None:
                me = me or current()
                name = self._local_name(me)
                yield from service_requests.deliver(me, name, handler, arguments, seconds)
            else:
                fields = self._fields(handler, arguments)
                yield from ask(me, client, "service.cast", fields, seconds, Delivery.AT_MOST_ONCE)
        except CallFailed as failure:
            # A node knows only the time that was left for it.
            if failure.failure == MAILBOX_FULL:
                text = f"timed out after {ms} ms: the mailbox of {self} is full"
                raise CallFailed(Failure(Cause.OVERLOADED, text)) from None
            if failure.cause is Cause.TIMEOUT:
                text = f"a message to {self} timed out after {ms} ms"
                raise CallFailed(Failure(Cause.TIMEOUT, text)) from None
            if failure.cause is not Cause.NO_PROCESS:
                raise

    def _local_name(self, me: Process) -> str:
        if not isinstance(self.target, str):
            raise NoStorePanic(f"{self} is in a cluster, and this program has disconnected from it")
        reject_if_isolated(f"no process can have the name `{self.target}`", me)
        return self.target

    def _fields(self, handler: HandlerName | None, arguments: tuple[Any, ...]) -> tuple[Any, ...]:
        target = self.target if isinstance(self.target, str) else self
        receiver = encode(target) if self.key is None else self.key
        return receiver, handler, encode(arguments), *self.options

    def call(
        self, me: Pid, handler: HandlerName, arguments: tuple[Any, ...], ms: int | None
    ) -> Generator[Any, Any, tuple[Any, Failure | None]]:
        assert me is None or isinstance(me, Process)
        return (yield from self.request(me, handler, arguments, ms)), None

    def cast(self, handler: HandlerName, arguments: tuple[Any, ...]) -> None:
        self._send(handler, arguments)

    def send(self, message: object) -> None:
        self._send(None, (message,))

    def _send(self, handler: HandlerName | None, arguments: tuple[Any, ...]) -> None:
        send_or_log(f"a message to {self}", lambda me: self.deliver(me, handler, arguments))

    def check(self, message: object) -> None:
        if current_client() is not None:
            encode(without_type(message))

    def link(self, other: Pid) -> None:
        assert isinstance(other, Process)
        other.remove_link(self)
        self._reject("link to")

    def monitor(self, ref: int, watcher: Pid) -> None:
        self._reject("monitor")

    def demonitor(self, ref: int, watcher: Pid) -> None:
        """Do nothing. A watcher that has panicked in `monitor` calls this when it exits."""

    def exit(self, sender: Pid, reason: Reason, *, linked: bool) -> None:
        self._reject("send an exit signal to")

    def shut_down(self, sender: Pid, ms: int) -> None:
        self._reject("supervise")

    def _reject(self, action: str) -> NoReturn:
        if isinstance(self.target, str):
            raise Panic(f"cannot {action} the name {self}. Look up its pid with `Name.whereis`")
        raise Panic(f"a client cannot {action} {self}. Do that in a service on a node")


class _RoutedKeyPid(RoutedPid):
    """A `RoutedPid` whose target is a `KeyPid`. The codec selects its encoder by the class."""

    __slots__ = ()


# Requests.


def ask(
    me: Process | None,
    client: Client,
    operation: str,
    arguments: tuple[Any, ...],
    timeout: float = CALL_TIMEOUT / 1000,
    delivery: Delivery = Delivery.REPEATABLE,
) -> Steps:
    """Send a request to the gateway, and return its reply. Raises `CallFailed`."""
    outcome = yield from exchange(me, client, Request(operation, arguments, timeout, delivery))
    if outcome.status != statuses.OK:
        raise failure_of(outcome)
    return outcome.value


def failure_of(outcome: Outcome) -> CallFailed:
    """Return the panic for a request that has failed."""
    return CallFailed(Failure.decode(outcome.status, outcome.value))


def send_or_log(subject: str, steps: Callable[[Process], Steps]) -> None:
    """Run `steps(process)` for a function such as `send`, which cannot report a lost message."""

    def attempt(me: Process) -> Steps:
        try:
            yield from steps(me)
        except CallFailed as failure:
            if failure.cause is Cause.REFUSED:
                # The message itself is invalid, which is a panic on a node too.
                raise
            text = f"client: {subject} may be lost: {printable(failure.text)}"
            log.write("warning", text, logger="mesh.client")

    if scheduler.running.__class__ is Process:
        Suspending(attempt)()
    else:
        # A timer cannot wait.
        spawn(attempt)


def whereis(me: Process, client: Client, name: str) -> Generator[Any, Any, Pid]:
    """Look up a global name on the gateway. Raises `CallFailed` if that is unreachable."""
    pid = decode_reply((yield from ask(me, client, "name.whereis", (name,))))
    return pid if isinstance(pid, RoutedPid) else NULL_PID


# Serialization.


def _to_triple(value: object) -> PidTriple | None:
    """Return the triple of a pid. A client can send only the pids that it has received."""
    if isinstance(value, RoutedPid):
        if isinstance(value.target, str):
            raise Panic(f"cannot send the name {value} as a pid. Send the name as a string")
        assert isinstance(value.target, PidTriple)
        return value.target
    if not isinstance(value, Process | KeyPid):
        return None
    if isinstance(value, KeyPid) or value.number:
        raise Panic(
            f"cannot send {value} to the cluster, because a client hosts no processes. Use a call "
            "for a reply, or join a `Group` for messages"
        )
    return PidTriple("", 0, 0)


def _new_codec() -> TermCodec:
    codec = TermCodec(_to_triple, lambda triple: RoutedPid(triple) if triple.number else NULL_PID)
    codec.register_encoder(_RoutedKeyPid, lambda pid: encode_key_pid(pid.target))
    codec.register_decoder(KEY_PID, lambda pairs: _RoutedKeyPid(decode_key_pid(pairs)))
    return codec


_CODECS = CodecPool(_new_codec)


def encode(value: object) -> bytes:
    """Serialize a value for the gateway. Panics if it cannot be sent."""
    try:
        return _CODECS.pack(value)
    except Exception as error:
        raise rejection(error) from None


def decode(data: object) -> Any:
    """Deserialize a value from the gateway. Raises ValueError, which says what is wrong."""
    if not isinstance(data, bytes):
        raise ValueError("it is malformed")
    try:
        return _CODECS.decode(data)
    except UnknownType as error:
        raise ValueError(f"it has a type that this build lacks ({printable(error.name)})") from None
    except ProtocolError as error:
        raise ValueError(printable(str(error))) from None


def decode_reply(data: object) -> Any:
    """Deserialize a reply. Raises `CallFailed`."""
    try:
        return decode(data)
    except ValueError as error:
        raise CallFailed(Failure(Cause.NO_REPLY, f"cannot read the reply: {error}")) from None
