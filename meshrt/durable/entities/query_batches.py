"""Batches of queries: the processes that wait for the same kind of read share one statement.

A member runs one store operation at a time, so a round trip for each process would bound the rate
of all its work. Like a commit, a batch never waits for further items.

A caller that arrives during a read waits for the next one, and thus sees every commit that preceded
its query. After a `StoreFailure`, the batch is halved until the unreadable item is alone.
"""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from itertools import islice
from typing import Any, Final

import outcome

from meshrt.durable.store.interface import Store, StoreError, StoreFailure
from meshrt.durable.store.tables import SqlStore
from meshrt.process.core.process import Process

type BatchFunction[Item, Result] = Callable[[SqlStore, Sequence[Item]], Awaitable[Sequence[Result]]]
"""A read that returns one result for each of the first items. It must answer at least one."""

_MAX_ITEMS: Final = 512


@dataclass(frozen=True)
class Shared:
    """The `BatchFunction` of a query without items. All of its callers receive the same result."""

    function: Callable[[SqlStore], Awaitable[Any]]

    async def __call__(self, store: SqlStore, items: Sequence[None]) -> list[Any]:
        return [await self.function(store)] * len(items)


class QueryBatch:
    """The `writer.Query` for the callers of one function. It resumes each with an `Outcome`.

    Attributes:
        waiting: The process and the item of each caller, by the token that the process awaits.
    """

    def __init__(self, function: BatchFunction[Any, Any], store: SqlStore) -> None:
        self._function = function
        self._store = store
        self._limit = _MAX_ITEMS
        self.waiting: dict[object, tuple[Process, Any]] = {}

    async def __call__(self, _store: Store) -> bool:
        # A caller that arrives during the read waits for the next one, which is recent enough.
        callers = dict(islice(self.waiting.items(), self._limit))
        if not callers:
            return True
        results: list[outcome.Outcome[Any]]
        try:
            values = await self._function(self._store, [item for _, item in callers.values()])
            results = [outcome.Value(value) for value in values]
        except StoreFailure:
            self._isolate(list(callers))
            raise
        except StoreError:
            raise
        except Exception as error:
            results = [outcome.Error(error) for _ in callers]
        self._limit = min(2 * self._limit, _MAX_ITEMS)
        for token, result in zip(callers, results, strict=False):
            if self.waiting.pop(token, None):
                callers[token][0].resume(token, result)
        # The traceback of an error refers to this frame.
        del results, result
        return not self.waiting

    def _isolate(self, tokens: Sequence[object]) -> None:
        """Halve a batch that has failed, so that a damaged row delays only its own reader."""
        self._limit = max(len(tokens) // 2, 1)
        if len(tokens) == 1 and tokens[0] in self.waiting:
            self.waiting[tokens[0]] = self.waiting.pop(tokens[0])
