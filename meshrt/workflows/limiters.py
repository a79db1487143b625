"""The entity type that enforces `concurrency:` and `rate:`. It applies `rules.limits` to turns."""

from __future__ import annotations

from collections.abc import Callable, Generator
from typing import Any, assert_never, get_args

from meshrt.entities.interface.runtime import EntityType, current_driver
from meshrt.entities.interface.turns import current_turn
from meshrt.process.core.process import Process
from meshrt.terms.stored import encode_term
from meshrt.workflows import client
from meshrt.workflows.dispatcher import current_dispatcher
from meshrt.workflows.hosts import hosts_of
from meshrt.workflows.pages import read_page
from meshrt.workflows.rules import limits
from meshrt.workflows.rules.limits import Limiter, LimiterState, Waiter
from meshrt.workflows.rules.positional import Term, encode_parts
from meshrt.workflows.rules.record import Address
from meshrt.workflows.rules.requests import Dismiss, Grant

_InlineRequest = limits.Acquire | limits.Renew | limits.Start | limits.Release | limits.Tick


class _Effects:
    """The `limits.Effects` of the running turn."""

    def __init__(self) -> None:
        self._turn = current_turn("Workflow")
        self._address = Address(limits.TYPE, str(self._turn.key))

    def grant(self, waiter: Waiter) -> None:
        run = Address(waiter.type, waiter.id)
        hosts = hosts_of(current_driver(), waiter.type)
        client.cast(self._turn, run, Grant(self._address.id, waiter.ticket, hosts))

    def is_absent(self, type: str) -> bool:
        return current_dispatcher().is_absent(type)

    def dismiss(self, waiter: Waiter) -> None:
        client.cast(self._turn, Address(waiter.type, waiter.id), Dismiss(waiter.ticket))

    def write_page(self, number: int, waiters: tuple[Waiter, ...]) -> None:
        self._turn.append(limits.STREAM, number, encode_term(encode_parts(waiters)))

    def request_page(self, number: int) -> None:
        # A stored message runs after the commit that has written the page.
        client.cast(self._turn, self._address, limits.Refill(number))

    def set_timer(self, ms: int) -> None:
        self._turn.cast(client.message_to(self._address, limits.Tick(), b"tick"), ms)


def _limiter(state: Term) -> Limiter:
    return Limiter(LimiterState.from_term(state), current_driver().clock.wall(), _Effects())


def _handler(cls: type[_InlineRequest]) -> Callable[[object, Term, Term], Term]:
    def handle(_me: object, state: Term, term: Term) -> Term:
        limiter = _limiter(state)
        match request := cls.from_term(term):
            case limits.Acquire():
                limiter.acquire(request.waiter, request.concurrency, request.rate)
            case limits.Renew():
                limiter.renew(request.ticket, request.waiter)
            case limits.Start():
                limiter.start(request.ticket, request.concurrency, request.rate)
            case limits.Release():
                limiter.release(request.ticket)
            case limits.Tick():
                limiter.tick()
            case _:
                assert_never(request)
        return limiter.finish().to_term()

    return handle


def _refill(me: Process, state: Term, term: Term) -> Generator[Any, Any, Term]:
    turn = current_turn("Workflow")
    page = limits.Refill.from_term(term).page
    waiters = yield from read_page(me, Waiter, limits.STREAM, page, "the queue")
    turn.trim(limits.STREAM, page + 1)
    limiter = _limiter(state)
    limiter.refill(waiters)
    return limiter.finish().to_term()


def host() -> None:
    """Make this program host limiters. An earlier build may have left runs in their queues."""
    empty = LimiterState().to_term()
    limiters = EntityType(
        limits.TYPE, lambda _me, _key: empty, key_type="String", state_type="StepLimiter"
    )
    for cls in get_args(_InlineRequest):
        limiters.cast(cls.TAG, _handler(cls), inline=True)
    limiters.cast(limits.Refill.TAG, _refill, suspends=True)
