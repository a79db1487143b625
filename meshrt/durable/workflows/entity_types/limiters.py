"""The entity type that enforces `concurrency:` and `rate:`. It applies `rules.limits` to turns."""

from collections.abc import Callable, Generator, Mapping
from functools import partial
from typing import Any, Final

from meshrt.durable.entities.interface.runtime import EntityType, current_driver
from meshrt.durable.entities.interface.turns import Refusal, current_turn
from meshrt.durable.store.interface import StoreError
from meshrt.durable.workflows import client
from meshrt.durable.workflows.hosts import hosts_of
from meshrt.durable.workflows.registry import STEPS
from meshrt.durable.workflows.rules import limits
from meshrt.durable.workflows.rules.backlog import Waiter
from meshrt.durable.workflows.rules.limits import Limiter, LimiterState
from meshrt.durable.workflows.rules.positional import Term
from meshrt.durable.workflows.rules.record import Address, Limit, Permit
from meshrt.durable.workflows.rules.requests import CheckPermit, Dismiss, Grant, Request
from meshrt.durable.workflows.scheduling.dispatcher import current_dispatcher
from meshrt.durable.workflows.storage import queries
from meshrt.process.core.process import Process

_METHODS: Final[dict[type[Request[None]], Callable[[Limiter, Any], None]]] = {
    limits.Enqueue: Limiter.enqueue,
    limits.UsePermit: Limiter.use,
    limits.ReturnPermit: Limiter.take_back,
    limits.Audit: Limiter.audit,
    limits.NoteMissing: Limiter.note_missing,
    limits.Tick: Limiter.tick,
}


class _Turn:
    """The `limits.Effects` of the running turn, whose entity has the state `state`."""

    def __init__(self, state: Term) -> None:
        self._turn = turn = current_turn("Workflow")
        self._driver = current_driver()
        self._state = state
        self.address = Address(limits.TYPE, str(turn.key))
        self.delete = turn.delete
        now = self._driver.clock.wall()
        self.limiter = Limiter(self.address.id, LimiterState.from_term(state), now, self)

    @property
    def controls(self) -> Mapping[str, int]:
        return self._driver.membership.controls

    def limit_of(self, step: str) -> Limit | None:
        return STEPS[step].limit(self.address.id) if step in STEPS else None

    def is_absent(self, type: str) -> bool:
        return current_dispatcher().is_absent(type)

    def grant(self, waiter: Waiter, number: int) -> None:
        permit = Permit(self.address.id, number, hosts_of(self._driver, waiter.type))
        client.cast(self._turn, waiter.address, Grant(permit, self.limiter.is_shared))

    def dismiss(self, waiter: Waiter) -> None:
        client.cast(self._turn, waiter.address, Dismiss(self.address.id))

    def check(self, holder: Waiter, number: int) -> None:
        request = CheckPermit(self.address.id, number, self.limiter.is_shared)
        client.cast(self._turn, holder.address, request)

    def request_page(self) -> None:
        client.cast(self._turn, self.address, limits.ReadPage())

    def set_timer(self, request: limits.Audit | limits.Tick, ms: int) -> None:
        name = str(request.number) if isinstance(request, limits.Audit) else request.TAG
        self._turn.cast(client.message_to(self.address, request, name.encode()), ms)

    def cancel_audit(self, number: int) -> None:
        self._turn.cancel(str(number))

    def finish(self) -> Term:
        """Return the new state."""
        state = self.limiter.finish().to_term()
        return self._state if state == self._state else state


def _handler(cls: type[Request[None]]) -> Callable[[object, Term, Term], Term]:
    def handle(_me: object, state: Term, term: Term) -> Term:
        turn = _Turn(state)
        _METHODS[cls](turn.limiter, cls.from_term(term))
        return turn.finish()

    return handle


def _read_page(me: Process, state: Term, _term: Term) -> Generator[Any, Any, Term]:
    turn = _Turn(state)
    limiter = turn.limiter
    size = limiter.page_size
    page = []
    if (start := limiter.backlog.cursor) is not None:
        find = partial(queries.queued_runs, limiter=turn.address.id, start=start, size=size)
        try:
            page = yield from current_driver().query(me, find, client.TIMEOUT)
        except StoreError as error:
            raise Refusal(f"the queue cannot be read: {error}") from None
    turn = _Turn(state)
    turn.limiter.take_page(page, size)
    return turn.finish()


def host() -> None:
    """Make this program host limiters. An earlier build may have left runs in their queues."""
    empty = LimiterState().to_term()
    limiters = EntityType(
        limits.TYPE, lambda _me, _key: empty, key_type="String", state_type="StepLimiter"
    )
    for cls in _METHODS:
        limiters.cast(cls.TAG, _handler(cls), inline=True)
    limiters.cast(limits.ReadPage.TAG, _read_page, suspends=True)
