"""Calls from Python code in a worker to Mesh functions that need a process.

The node runs them like the calls of its own threads (`meshrt.python.hosting.inbound_calls`). It has
the same program, so a function crosses the socket as its name.
"""

import os
import pickle
import sys
from collections.abc import Callable
from concurrent.futures import Future, InvalidStateError
from contextlib import suppress
from functools import cache, partial
from io import BytesIO
from itertools import count
from math import inf
from pkgutil import resolve_name
from types import FunctionType
from typing import Any, Final

from meshrt.process.core.process import Process
from meshrt.process.multicore.serialization import NotPortable, decode, encode, reduce_value
from meshrt.python.calls.callers import CALLER
from meshrt.python.errors import MeshPanic
from meshrt.python.hosting.inbound_calls import begin, stopped_attempt
from meshrt.python.workers import protocol
from meshrt.values.panic import Panic

_ADVICE: Final = "Only data can cross. Declare the Python function with `:thread`"


@cache
def _global_names() -> dict[int, str]:
    """Return the names of the program's functions and workflows, by their identity."""
    names = {}
    for module in [name for name in [*sys.modules] if name.startswith("mesh.")]:
        for name, value in [*vars(sys.modules[module]).items()]:
            if callable(value) or isinstance(value, tuple):
                names[id(value)] = f"{module}:{name}"
    return names


class _Pickler(pickle.Pickler):
    def reducer_override(self, value: Any) -> Any:
        if (name := _global_names().get(id(value))) is not None:
            return resolve_name, (name,)
        return NotImplemented if isinstance(value, FunctionType | partial) else reduce_value(value)


class Requests:
    """The open requests of a worker."""

    def __init__(self, send: Callable[..., None]) -> None:
        self._send = send
        self._pid = os.getpid()
        self._numbers = count()
        self._open: dict[int, Future[Any]] = {}

    def submit(self, function: Callable[..., Any], arguments: tuple[Any, ...]) -> Future[Any]:
        """Return the future Mesh result of a call in the node. Cancelling it kills the call."""
        if os.getpid() != self._pid:
            raise RuntimeError("a forked child cannot call Mesh; make the call in its parent")
        buffer = BytesIO()
        try:
            _Pickler(buffer).dump((function, arguments))
        except NotPortable, pickle.PicklingError, AttributeError:
            raise TypeError(f"a worker cannot pass this call to its node. {_ADVICE}") from None
        number = next(self._numbers)
        future = self._open[number] = Future()
        future.add_done_callback(partial(self._withdraw, number))
        caller = CALLER.get()
        self._send(protocol.REQUEST, number, caller and caller.call, buffer.getvalue())
        return future

    def _withdraw(self, number: int, _future: Future[Any]) -> None:
        if self._open.pop(number, None) is not None:
            self._send(protocol.WITHDRAW, number)

    def receive(self, number: int, is_ok: bool, data: bytes) -> None:
        """Complete a request with its `RESPONSE`."""
        if (future := self._open.pop(number, None)) is not None:
            with suppress(InvalidStateError):
                (future.set_result if is_ok else future.set_exception)(decode(data))


class Responder:
    """The calls that a node is making for one worker."""

    def __init__(self, send: Callable[..., None]) -> None:
        self._send = send
        self._open: dict[int, Future[bytes]] = {}

    def start(
        self, number: int, owner: Process | None, data: bytes, *, is_late: bool, needs_ids: bool
    ) -> None:
        """Run a `REQUEST` as a job of `owner`, if any. Refuse it if its Python call is over."""
        future = self._open[number] = Future()
        future.add_done_callback(partial(self._respond, number))
        try:
            if is_late:
                raise stopped_attempt()
            function, arguments = decode(data)
        except Exception as failure:
            future.set_exception(failure)
        else:
            begin(future, owner, needs_ids, _encode_result, function, arguments, False)

    def withdraw(self, number: int) -> None:
        """Kill the process of a request, unless it has finished."""
        if number in self._open:
            self._open[number].cancel()

    def close(self) -> None:
        """Withdraw all requests, because the worker has exited."""
        for future in [*self._open.values()]:
            future.cancel()

    def _respond(self, number: int, future: Future[bytes]) -> None:
        del self._open[number]
        if future.cancelled():
            return
        failure = future.exception()
        try:
            data = future.result() if failure is None else pickle.dumps(failure)
        except Exception:
            data = pickle.dumps(MeshPanic(str(failure)))
        self._send(protocol.RESPONSE, number, failure is None, data)


def _encode_result(value: object) -> bytes:
    try:
        return encode(value, inf)
    except NotPortable as error:
        raise Panic(f"the call has finished, but a worker cannot take {error}. {_ADVICE}") from None
