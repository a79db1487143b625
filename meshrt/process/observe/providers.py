"""The providers of data about keys, leases and workflows, which belong to higher layers."""

from collections.abc import Awaitable, Callable
from typing import Any, Final

lazy from meshrt.process.core.process import Process
lazy from meshrt.process.observe.memory import Meter


class _Providers:
    """The functions that the higher layers register when they are imported.

    Attributes:
        title_of: Returns the run or the step for which a process works, or "".
        key_sources: Each returns a `keys.KeySource`, or None if its runtime is not running.
        measure_entities: Returns the memory usage of each entity type.
        list_leases: Returns the leases of this node for the dashboard, up to a limit.
        query_runs: Returns the reply to a query of the dashboard about runs. It takes the subject,
            the request and a limit.
    """

    def __init__(self) -> None:
        self.title_of: Callable[[Process | None], str] = lambda _process: ""
        self.key_sources: list[Callable[[], Any]] = []
        self.measure_entities: Callable[[Meter], Awaitable[list[dict[str, Any]]]] | None = None
        self.list_leases: Callable[[int], dict[str, Any]] | None = None
        self.query_runs: Callable[[str, str, int], Awaitable[dict[str, Any]]] | None = None


PROVIDERS: Final = _Providers()
