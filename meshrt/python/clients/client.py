"""Python clients for Mesh services and entities."""

from collections.abc import Callable
from datetime import timedelta
from functools import partial
from typing import Any, Self

from meshrt.process.behaviours.service import CALL_TIMEOUT, call_within
from meshrt.process.core.pid import Pid
from meshrt.process.core.suspending import Suspending
from meshrt.python.clients.name_handle import NameHandle
from meshrt.python.conversion.convert import to_str
from meshrt.python.conversion.marshalling import handle_of
from meshrt.python.conversion.pid_handle import PidHandle, to_pid
from meshrt.python.conversion.timeouts import to_timeout
from meshrt.python.errors import Mismatch
from meshrt.python.hosting.cluster_calls import in_cluster, in_cluster_async
from meshrt.python.hosting.inbound_calls import in_process, in_process_async
lazy from meshrt.cluster.clients.client.pids import RoutedPid


class Client:
    """The base class of the Python client for a service. `pid` is the service's process."""

    __slots__ = ("pid",)

    def __init__(self, pid: PidHandle | Pid) -> None:
        self.pid = pid if isinstance(pid, PidHandle) else handle_of(to_pid(pid))

    @classmethod
    def named(cls, name: str | NameHandle) -> Self:
        """Return a handle for whichever instance of the service has a global name.

        The name is looked up for each request, so the handle survives restarts of the service. A
        request waits up to 2 seconds for a missing name, and then fails with `NoProcess`.

        Args:
            name: A `Name<T>` of this service, or its text. A name of `Global.register` works too.
        """
        return cls(name.pid if isinstance(name, NameHandle) else RoutedPid(to_str(name)))

    def __eq__(self, other: object) -> bool:
        return other.__class__ is self.__class__ and other.pid == self.pid

    def __hash__(self) -> int:
        return hash(self.pid)

    def __repr__(self) -> str:
        return f"{self.__class__.__name__}({self.pid!r})"


def call_service[R](
    convert: Callable[[Any], R],
    client: Any,
    pid: Pid,
    timeout: int | timedelta | None,
    *arguments: Any,
) -> R:
    """Perform a call or a cast with the client function `client`, and wait for it."""
    run = in_cluster if pid.is_routed else in_process
    return run(convert, *_service_request(client, pid, timeout), *arguments)


async def call_service_async[R](
    convert: Callable[[Any], R],
    client: Any,
    pid: Pid,
    timeout: int | timedelta | None,
    *arguments: Any,
) -> R:
    """Like `call_service`, but wait in asyncio or Trio."""
    run = in_cluster_async if pid.is_routed else in_process_async
    return await run(convert, *_service_request(client, pid, timeout), *arguments)


def _service_request(client: Any, pid: Any, timeout: int | timedelta | None) -> tuple[Any, ...]:
    """Return a function value and its first arguments, which those of the handler follow."""
    timeout = None if timeout is None else to_timeout(timeout)
    # The client function of a cast is usually a method of its handler.
    handler = getattr(client, "handler", None) or client.__self__
    if handler.replies:
        if timeout is None:
            return Suspending(client), pid
        return Suspending(call_within), timeout, client, pid
    if not pid.is_routed:
        return client, pid
    ms = CALL_TIMEOUT if timeout is None else timeout
    return (Suspending(lambda me, *arguments: pid.deliver(me, handler.full_name, arguments, ms)),)


def entity_request(client: Callable[..., Any], **options: object) -> Suspending:
    """Return a request to an entity or a key as a function value, with its options applied.

    `id` is a string, and `timeout` and `after` are milliseconds or a `timedelta`. None selects the
    default. Raises `Mismatch`, which is a TypeError, for any other value.
    """
    for name, value in options.items():
        if value is None:
            continue
        if name != "id":
            options[name] = to_timeout(value, name)
        elif value.__class__ is not str:
            raise Mismatch(f"the option `id` must be str, not {value.__class__.__name__}")
    return Suspending(partial(client, **options))
