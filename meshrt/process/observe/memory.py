"""Memory estimation for the state and the mailbox of a process.

Large collections are sampled, so the cost hardly depends on the amount of data. Each sampled object
is weighted by the inverse of its chance to be found (Horvitz and Thompson, "A generalization of
sampling without replacement from a finite universe", 1952).
"""

import gc
import sys
from collections import deque
from collections.abc import Iterable, Iterator
from inspect import CO_OPTIMIZED
from itertools import islice
from time import monotonic
from types import CellType, FunctionType
from typing import Any, Final

from trio.lowlevel import checkpoint

from meshrt.process.behaviours.service import Request, Server
from meshrt.process.core.process import Process
from meshrt.process.observe.process_info import frames

_TIMEOUT: Final = 3.0
"""The time for which a node measures memory for `meshc observe`.

Limit (operating, seconds): It stops, and the output says how many processes or keys it did not
reach.
"""

# The sample sizes: the elements of a collection, and the objects of a nesting level.
_SAMPLE_SIZE: Final = 200
_LEVEL_SIZE: Final = 2000
# An object of this many bytes is never left out of its level.
_LARGE: Final = 4096
# The seconds of measuring after which the node's processes run again.
_TIME_SLICE: Final = 0.005
# Its multiples select evenly from a sequence, even if the fields of records make it periodic.
_GOLDEN_RATIO: Final = 1.618033988749895

_SCALARS: Final = frozenset({str, int, float, bool, bytes, type(None)})


class Meter:
    """One measurement of any number of processes, which stops after `timeout` seconds."""

    def __init__(self, timeout: float = _TIMEOUT) -> None:
        self._resumed_at = monotonic()
        self._deadline = self._resumed_at + timeout

    @property
    def is_expired(self) -> bool:
        """Whether the time is up."""
        return monotonic() >= self._deadline

    async def measure(self, process: Process) -> dict[str, int]:
        """Return the approximate bytes of the `state` and the `mailbox` of a process.

        The state includes the variables of the functions that the process is running. A size is a
        lower bound if the time runs out.
        """
        await self._pause()
        # The mailbox is first, because `receive` keeps the skipped messages in a variable.
        seen: dict[int, object] = {}
        mailbox = await self.size(
            [queue for queue in (process.plain_mailbox(), process.skipped) if queue], seen
        )
        return {"state": await self.size(_state(process), seen), "mailbox": mailbox}

    async def size(self, values: Iterable[object], seen: dict[int, object]) -> int:
        """Return the approximate bytes of the `values` that are not in `seen`, and add them."""
        total = 0.0
        level = [(value, 1.0) for value in values]
        while level:
            below: list[tuple[object, float]] = []
            # A wide level leaves each of its collections a smaller sample.
            limit = max(8, min(_SAMPLE_SIZE, 10 * _LEVEL_SIZE // len(level)))
            for value, weight in level:
                if id(value) not in seen:
                    seen[id(value)] = value
                    total += _own_size(value) * weight
                    if type(value) not in _SCALARS:
                        below += _weighted_parts(value, weight, limit)
                await self._pause()
            level = [] if self.is_expired else _sample_level(below)
        return round(total)

    async def _pause(self) -> None:
        if monotonic() - self._resumed_at > _TIME_SLICE:
            await checkpoint()
            self._resumed_at = monotonic()


def _state(process: Process) -> list[object]:
    roots: list[object] = [*process.start[1]] if process.start else []
    if isinstance(process.role, Server):
        roots.append(process.role.state)
    for frame in frames(process):
        if frame.f_code.co_flags & CO_OPTIMIZED:
            roots += [value for value in frame.f_locals.values() if value is not process]
    return roots


def _own_size(value: object) -> int:
    try:
        return sys.getsizeof(value)
    except Exception:
        # A Python library can define a `__sizeof__` that fails.
        return 0


def _weighted_parts(value: object, weight: float, limit: int) -> Iterator[tuple[object, float]]:
    """Yield a sample of the parts of `value`, each with the number of objects it represents."""
    parts, count = _sample(value, limit)
    # An object with many references is found more easily, and so represents fewer others. Two of
    # the references are those of `parts` and of the argument.
    for references, part in zip(list(map(sys.getrefcount, parts)), parts, strict=True):
        yield part, max(1.0, weight * count / len(parts) / max(1, references - 2))


def _sample(value: Any, limit: int) -> tuple[list[object], int]:
    """Return about `limit` parts of a value, and the number of all its parts."""
    kind = type(value)
    if kind is dict:
        return [*_ends(value.keys(), limit), *_ends(value.values(), limit)], 2 * len(value)
    if kind in (set, frozenset):
        return list(islice(value, limit)), len(value)
    module = str(kind.__module__)
    is_ours = module.startswith(("mesh.", "meshrt."))
    if kind in (list, tuple) or (is_ours and issubclass(kind, list)):
        # An odd step samples both kinds of alternating elements.
        return list(value[:: len(value) // limit | 1]), len(value)
    if kind is deque or (is_ours and issubclass(kind, deque)):
        return _ends(value, limit), len(value)
    parts: list[object] = []
    if issubclass(kind, Request):
        parts = [value.arguments]
    elif kind is FunctionType:
        parts = [*(value.__closure__ or ()), *(value.__defaults__ or ())]
    elif kind is CellType or module.startswith(("mesh.", "meshrt.values.")):
        parts = [part for part in gc.get_referents(value) if part is not kind]
    # Pids, handles and Python objects refer to data that the process does not own.
    return parts, len(parts)


def _ends(items: Any, limit: int) -> list[object]:
    """Return the first and last elements of a collection that has no constant-time indexing."""
    if len(items) <= limit:
        return list(items)
    return [*islice(items, limit // 2), *islice(reversed(items), limit // 2)]


def _sample_level(level: list[tuple[object, float]]) -> list[tuple[object, float]]:
    """Return about `_LEVEL_SIZE` objects that represent all of `level`."""
    step = len(level) / _LEVEL_SIZE
    if step <= 1:
        return level
    sample = []
    for at, (value, weight) in enumerate(level):
        if _own_size(value) >= _LARGE:
            sample.append((value, weight))
        elif at * _GOLDEN_RATIO % 1 * step < 1:
            sample.append((value, weight * step))
    return sample
