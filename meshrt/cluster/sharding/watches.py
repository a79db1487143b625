"""Watches of sharded services. A poll is a call that the key's process may answer later.

A key with parked polls queues a control request after each change of its state, which evaluates the
watches. That request goes to the end of the mailbox, so a busy key evaluates them once for many
changes. Parked polls do not move. They fail when the process exits, and their feeds send new ones.
"""

from collections.abc import Callable, Generator, Iterable
from functools import partial
from math import inf
from typing import Any, Final, NamedTuple

from meshrt.cluster.remote.service_requests import with_room
from meshrt.cluster.remote.sharding_interface import SHARDING
from meshrt.cluster.sharding.key_server import (
    ControlHandler,
    KeyServer,
    ObservedServer,
    PollHandler,
)
from meshrt.cluster.sharding.protocol.entries import Invoke
from meshrt.cluster.sharding.router import Router, checked_shard
from meshrt.cluster.sharding.services import SERVICES
from meshrt.cluster.watches import gateway as gateway  # Registers the operations.
from meshrt.cluster.watches import metrics as metrics  # Registers the collector.
from meshrt.cluster.watches import projections
from meshrt.cluster.watches.definition import Definition, Key
from meshrt.cluster.watches.polls import Poll, Reply, decode_poll, decode_reply, encode_reply
from meshrt.process.behaviours.service import (
    CALL_TIMEOUT,
    DeferredRequest,
    Request,
    Service,
)
from meshrt.process.behaviours.token_backlog import Label
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_passthrough


class ShardedWatch(Definition):
    """A watch of a sharded service.

    Attributes:
        router: A function that returns the router of the running program. The service sets it.
    """

    router: Callable[[], Router]

    def handler(self, service: Service) -> PollHandler:
        """Return the handler of `service` that answers the polls."""

        @preemptible_passthrough
        def on_poll(me: Any, state: object, request: DeferredRequest, fields: Any) -> object:
            parked = _Parked(self, decode_poll(fields))
            if request.server is not None and not _answer(me, state, request, parked):
                _park(me.role, request, parked)
            return state

        _, name, signature = self.full_name
        return PollHandler(service, name, on_poll, signature, True, False, defers=True)

    def prepare(self, key: Key) -> None:
        sharded = SERVICES[self.full_name[0]]
        if key is None or not sharded.is_key(key):
            raise Panic(f"the key of {self.title} must have the type {sharded.key_type}")
        checked_shard(key)
        self.router()

    def send(
        self, me: Process, key: Key, poll: Poll, timeout: float | None, token: str
    ) -> Generator[Any, Any, Reply]:
        assert key is not None
        name = self.full_name
        ms = CALL_TIMEOUT if timeout is None else None if timeout == inf else int(timeout)
        router = self.router()
        arguments: tuple[Any, ...] = (tuple(poll),)
        if token:
            size = len(poll.arguments) + len(poll.presence or b"")
            arguments += (Label(token, size).as_argument(),)
        call = partial(router.call, me, name[0], key, Invoke(name, arguments), name, ms)
        steps = (
            with_room(me, call, (CALL_TIMEOUT if ms is None else ms) / 1000) if token else call()
        )
        return decode_reply((yield from steps))

    def parked(self, key: Key) -> Iterable[Poll]:
        polls = _POLLS.get(self._server(key))
        items = () if polls is None else polls.open().values()
        return [item.poll for item in items if item.definition is self]

    def is_in_memory(self, key: Key) -> bool:
        return self._server(key) is not None

    def wake(self, key: Key) -> None:
        if isinstance(server := self._server(key), _WatchedServer):
            server.request_evaluation()

    def _server(self, key: Key) -> Any:
        driver: Any = SHARDING.value
        return driver.router.regions[self.full_name[0]].running.get(key)


class _Parked(NamedTuple):
    definition: Definition
    poll: Poll


class _Polls:
    """The parked polls of one key. `is_due` says whether an evaluation is in its mailbox."""

    __slots__ = ("is_due", "requests")

    def __init__(self) -> None:
        self.requests: dict[DeferredRequest, _Parked] = {}
        self.is_due = False

    def open(self) -> dict[DeferredRequest, _Parked]:
        """Remove the requests that are answered or abandoned, and return the others."""
        self.requests = {
            request: parked for request, parked in self.requests.items() if request.server
        }
        return self.requests


_POLLS: Final[dict[KeyServer, _Polls]] = per_run({})


class _WatchedServer(ObservedServer):
    """The class of a key's role from its first parked poll on, so that other keys pay nothing."""

    __slots__ = ()

    def on_new_state(self) -> None:
        self.request_evaluation()

    def request_evaluation(self) -> None:
        """Let the key try its parked polls again, after the requests that it already has."""
        polls = _POLLS.get(self)
        if polls is not None and polls.requests and not polls.is_due and self.process.alive:
            polls.is_due = True
            handler = ControlHandler(self.service, "evaluate its watches", _evaluate)
            self.process.send(Request(handler, (), None))
            scheduler.wake()


def _park(server: KeyServer, request: DeferredRequest, parked: _Parked) -> None:
    if (polls := _POLLS.get(server)) is None:
        polls = _POLLS[server] = _Polls()
        server.__class__ = _WatchedServer
        server.process.at_exit(lambda _process: _POLLS.pop(server))
    elif len(polls.requests) > 2 * len(server.requests):
        polls.open()
    polls.requests[request] = parked


@preemptible_passthrough
def _answer(me: Any, state: object, request: DeferredRequest, parked: _Parked) -> bool:
    """Answer a poll if that is possible now, and return whether it was."""
    reply = projections.answer(me, parked.definition, me.role.key, state, parked.poll)
    if reply is not None and request.server is not None:
        request.answer(encode_reply(reply))
    return reply is not None


def _evaluate(me: Any, state: object) -> Generator[Any, Any, object]:
    return _answer_parked(me, state, _POLLS[me.role])


@preemptible_passthrough
def _answer_parked(me: Process, state: object, polls: _Polls) -> Generator[Any, Any, object]:
    polls.is_due = False
    for request, parked in [*polls.open().items()]:
        _answer(me, state, request, parked)
        if me.budget:
            me.budget -= 1
        else:
            yield me.yield_turn()
    return state
