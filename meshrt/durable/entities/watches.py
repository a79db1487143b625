"""Watches of entities. A poll is a long poll, whose turn evaluates the watch.

The reply passes the read gate like that of any call, so a watcher sees only committed states.
"""

from collections.abc import Callable, Generator, Iterable
from typing import Any

from meshrt.cluster.watches import gateway as gateway  # Registers the operations.
from meshrt.cluster.watches import metrics as metrics  # Registers the collector.
from meshrt.cluster.watches import projections
from meshrt.cluster.watches.definition import Definition, Key
from meshrt.cluster.watches.polls import (
    Panicked,
    Poll,
    Reply,
    decode_poll,
    decode_reply,
    encode_reply,
)
from meshrt.durable.entities.errors import entity_failure
from meshrt.durable.entities.rules.activation import KEY_CLASSES
from meshrt.durable.entities.rules.protocol import PANICKED, REFUSED
from meshrt.durable.entities.rules.turn import RUNNING, Handler, Parked, encode_name
from meshrt.durable.entities.runtime import TYPES, current_driver, running_driver
from meshrt.durable.store.interface import Address, encode_key
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.process import Process
from meshrt.values import INT_MAX
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_passthrough


class EntityWatch(Definition):
    """A watch of an entity type.

    Attributes:
        call: The client function of `handler`, which the entity type sets.
    """

    call: Callable[..., Generator[Any, Any, Any]]

    def handler(self) -> Handler:
        """Return the handler that answers the polls."""

        @preemptible_passthrough
        def on_poll(me: Process, state: object, fields: Any) -> tuple[object, object]:
            reply = projections.answer(me, self, RUNNING[me].key, state, decode_poll(fields))
            if reply is None:
                raise Parked
            return state, encode_reply(reply)

        return Handler(on_poll, self.full_name[2], True, False, False, _is_worth_trying, True)

    def prepare(self, key: Key) -> None:
        key_type = TYPES[self.full_name[0]].key_type
        if key.__class__ is not KEY_CLASSES[key_type] or (isinstance(key, int) and key > INT_MAX):
            raise Panic(f"the key of {self.title} must have the type {key_type or '()'}")
        if isinstance(key, str):
            try:
                encode_name(key, "key")
            except Panic as failure:
                raise entity_failure(self.title, REFUSED, failure.message) from None
        current_driver()

    def send(
        self, me: Process, key: Key, poll: Poll, timeout: float | None, token: str
    ) -> Generator[Any, Any, Reply]:
        try:
            return decode_reply((yield from self.call(me, key, tuple(poll), timeout)))
        except CallFailed as failure:
            if failure.cause != PANICKED or failure.crash_site:
                raise
            # A panic has a crash site, so the body has exceeded the timeout of a turn.
            return Panicked(failure.text, "")

    def parked(self, key: Key) -> Iterable[Poll]:
        driver = running_driver()
        turns = () if driver is None else driver.host.owner.long_polls.of(self._address(key))
        name = self.full_name[1]
        return [
            decode_poll(turn.arguments[0])  # type: ignore[arg-type]
            for turn in turns
            if turn.request.handler == name and turn.arguments
        ]

    def is_in_memory(self, key: Key) -> bool:
        driver = running_driver()
        return driver is not None and self._address(key) in driver.host.owner.entities

    def wake(self, key: Key) -> None:
        if (driver := running_driver()) is not None:
            driver.retry_parked(self._address(key))

    def _address(self, key: Key) -> Address:
        return self.full_name[0], encode_key(key)


def _is_worth_trying(_state: object, _fields: object) -> bool:
    """Pass any state, because only the turn's own process may run the body of the watch."""
    return True
