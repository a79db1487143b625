"""The workflows and steps of the program."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final, NamedTuple

from meshrt.workflows.rules.record import TYPE_PREFIX


class Workflow(NamedTuple):
    """A `@workflow` function.

    Attributes:
        name: The stored name, such as `Main.checkout`.
        function: The body `function(me, *arguments)`. It returns its result or a generator.
        parameters, result_type: The printed types.
        cron, zone: The schedule, or "" for none, and its time zone.
    """

    name: str
    function: Callable[..., Any]
    parameters: str
    result_type: str
    cron: str = ""
    zone: str = "UTC"

    @property
    def type(self) -> str:
        """The entity type of its runs."""
        return TYPE_PREFIX + self.name


class Step(NamedTuple):
    """A `@step` function.

    Attributes:
        name, function: As in `Workflow`.
        types: The printed signature.
        retries: The number of further attempts after a panic or a timeout.
        timeout: The milliseconds that an attempt may take, or None for no limit.
        concurrency: The number of attempts that may run in the cluster at once, or 0 for any.
        rate: The number of attempts that may start in the cluster within a second, or 0 for any.
        interruptible: Whether a cancellation stops the step.
    """

    name: str
    function: Callable[..., Any]
    types: str
    retries: int = 5
    timeout: int | None = 600_000
    concurrency: int = 0
    rate: int = 0
    interruptible: bool = False


class TailCall(NamedTuple):
    """The result of a body that calls itself in tail position."""

    arguments: tuple[Any, ...]


WORKFLOWS: Final[dict[str, Workflow]] = {}
"""The workflows of the loaded modules, by the entity type of their runs."""
