"""How long callers wait for a service: 5 seconds, if they say nothing else.

Ordinary calls pay nothing for that: they read no clock and start no timer. Instead, all calls that
wait are looked at twice a second, and those that have been met ten times before fail. So a call may
wait for a second more; and when the whole program was held up, nobody is blamed for it. Nor is
anybody while a process stands at a breakpoint.

Where nobody waits, nobody looks. A service at which none waited at the last look is forgotten until
its next call.
"""

from __future__ import annotations

from time import monotonic
from typing import TYPE_CHECKING, Any, Final

from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer

if TYPE_CHECKING:
    from meshrt.process.behaviours.service import Request, Server

LIMIT: Final = 5000
"""Milliseconds."""

_PAUSE: Final = 0.5
_LOOKS: Final = 1 + int(LIMIT / 1000 / _PAUSE)


def watch(server: Server) -> None:
    """Look at the calls of a service from now on."""
    server.is_unwatched = False
    if not scheduler.watched_services:
        _look_later()
    scheduler.watched_services.append(server)


class _Aged(tuple[Any, ...]):
    """The arguments of a call that has been met, and how often. A process uses its request again
    for the next call, but each call has arguments of its own."""

    times = 1


def _look_later() -> None:
    scheduler.timers.start(monotonic() + _PAUSE, _look)


def _look(_timer: Timer) -> None:
    if scheduler.at_breakpoint:
        _look_later()
        return
    called, scheduler.watched_services = scheduler.watched_services, []
    for server in called:
        for request in [one for one in server.unanswered if one.limited and _is_late(one)]:
            server.forget(request)
            request.fail(timeout_message(request.handler.full_name, LIMIT))
        if server.unanswered:
            scheduler.watched_services.append(server)
        else:
            server.is_unwatched = True
    if scheduler.watched_services:
        _look_later()


def _is_late(request: Request) -> bool:
    arguments = request.arguments
    if arguments.__class__ is not _Aged:
        request.arguments = _Aged(arguments)
        return False
    assert isinstance(arguments, _Aged)
    arguments.times += 1
    return arguments.times >= _LOOKS


def timeout_message(handler: tuple[str, str, str], ms: int) -> str:
    """Why a call has failed that waited for `ms` milliseconds. `handler`: as other nodes know
    it."""
    service, name, _ = handler
    return f"{shown(service)}.{name} has not answered in {ms} ms"


def shown(service: str) -> str:
    """The name of a service as its program writes it."""
    return service.removeprefix("Main.")
