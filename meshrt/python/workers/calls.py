"""Python calls that can run in a worker, and the choice between a worker and a thread."""

from __future__ import annotations

from collections.abc import Generator
from typing import Any

from meshrt.process.core.process import Process
from meshrt.python.thread import CallSite, in_thread
from meshrt.python.thread_copy import copy_for_thread


class WorkerSite(CallSite):
    """A `@python` declaration whose parameters and result are data.

    Attributes:
        names: The globals of its module.
        function: Its name in messages.
        call: The name of the global function from Mesh arguments to the Python result.
        convert: The name of the global function from the Python result to the Mesh result.
        is_exclusive: Whether it has the option `:process`.
    """

    __slots__ = ("call", "convert", "function", "is_exclusive", "names")

    def __init__(
        self, names: dict[str, Any], function: str, call: str, convert: str, is_exclusive: bool
    ) -> None:
        super().__init__(pins=False)
        self.names = names
        self.function = function
        self.call = call
        self.convert = convert
        self.is_exclusive = is_exclusive


def in_worker(
    me: Process, site: WorkerSite, arguments: tuple[Any, ...]
) -> Generator[Any, Any, Any]:
    """Call a declaration with Mesh values, and return its Mesh result. Raises its exception."""
    return _in_node(me, site, arguments)


def _in_node(me: Process, site: WorkerSite, arguments: tuple[Any, ...]) -> Generator[Any, Any, Any]:
    call = site.names[site.call]
    convert = site.names[site.convert]
    copies = copy_for_thread(arguments)
    return in_thread(me, site, lambda: convert(call(*copies)))
