"""`Service`: operations that apply to every local or remote service."""

from operator import attrgetter
lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.process.behaviours.call_failure import CallFailed, catch_failed_call
from meshrt.process.core.held_effects import perform
from meshrt.process.core.key_role import key_role
from meshrt.process.core.scheduler import scheduler
from meshrt.values.panic import Panic
lazy from meshrt.durable.entities.rules.turn import RUNNING, Turn
lazy from meshrt.process.api import Pid, Process
lazy from meshrt.process.behaviours.stopping import stop_service


@mesh("Service.attempt", "(() -> T) -> Result<T, CallError>", suspends=True)
def attempt(me: Process, function: Callable[..., Any]) -> Generator[Any, Any, Any]:
    """Call a function, and return `Err` instead of panicking if a call in it fails.

    The function runs in the calling process and stops at the first failed call of a service, a key,
    an entity or a run. Any other panic still crashes the caller.

    After `Refused(reason)`, `Overloaded` or `NoProcess`, the handler has not run. After
    `Crashed(reason)`, it has begun and failed. A key or an entity whose handler has panicked keeps
    its earlier state. After `Timeout`, `NoConnection` or `NoReply(reason)`, the call may have taken
    effect.

    Example: Service.stop(counter)
             Service.attempt(fn -> Counter.next(counter) end)  # => Err(NoProcess)
    """
    return (yield from catch_failed_call(me, function, CallFailed, attrgetter("error")))


@mesh("Service.key", "() -> K", process=True)
def key() -> Any:
    """Return the key of the sharded service or the entity whose handler is running.

    Panics in any other process, such as a job that the handler has started.

    Example: Service.key()  # => "ann"
    """
    role = key_role(scheduler.running)
    return _current_turn("Service.key").key if role is None else role.key


@mesh("Service.delete", "() -> ()", process=True)
def delete() -> None:
    """Delete the state and the named timers of the key or the entity whose handler is running.

    The deletion takes effect when the handler returns, unless it panics. The caller gets its reply,
    and the state that the handler returns is discarded. The next request starts from `init`. Panics
    outside of a handler.

    Example: Service.delete()
    """
    role = key_role(scheduler.running)
    if role is None:
        _current_turn("Service.delete").delete()
    elif role.has_state:
        role.delete()
    else:
        raise Panic("`Service.delete` cannot be used in `init` or `upgrade`")


@mesh("Service.cancel", "(String) -> ()", process=True)
def cancel(timer: str) -> None:
    """Cancel a named timer of the key or the entity whose handler is running, even if it is due.

    Does nothing if there is no such timer. Panics outside of a handler.

    Example: Service.cancel("expiry")
    """
    role = key_role(scheduler.running)
    if role is None:
        _current_turn("Service.cancel").cancel(timer)
    else:
        perform(role.cancel_timer, timer)


def _current_turn(function: str) -> Turn:
    if (turn := RUNNING.get(scheduler.running)) is None:
        raise Panic(f"`{function}` can be used only in a handler of a sharded service or an entity")
    return turn


@mesh("Service.stop", "(Pid) -> ()", suspends=True)
def stop(me: Process, service: Pid) -> Generator[Any, Any]:
    """Stop a service after it has handled its queued requests, and wait until it has exited.

    The service runs its `terminate` block and exits with the reason `normal`. Does nothing if the
    process has already exited. Fails like a call if it is not a service or its node is unreachable.

    Example: let counter = Counter.start()
             Service.stop(counter)
    """
    yield from stop_service(me, service, None)


@mesh("Service.stop/2", "(Pid, Int) -> ()", suspends=True)
def stop_within(me: Process, service: Pid, ms: int) -> Generator[Any, Any]:
    """Stop a service, with a timeout in milliseconds.

    On timeout it fails like a call. The service still stops when it reaches the request.

    Example: Service.stop(counter, 30000)
    """
    yield from stop_service(me, service, ms)
