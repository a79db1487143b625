"""The options of a start: its priority, its delay and its tags."""

from collections.abc import Iterable
from dataclasses import replace

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.workflows.rules.requests import StartRun, Tag, decode_change
from meshrt.library.run_options import number_problem, tags_problem
from meshrt.values.panic import Panic


def set_options(
    request: StartRun, priority: int | None, delay: int, tags: Iterable[tuple[str, str]]
) -> None:
    """Assign the options to `request`. Raises `Panic` if any is invalid."""
    request.priority = priority
    request.delay = delay
    request.tags = tuple(sorted(map(Tag._make, tags)))
    problem = number_problem("priority", priority or 0) or number_problem("delay", delay)
    if problem := problem or tags_problem(request.tags):
        raise Panic(problem)


def without_options(handler: str, data: bytes) -> bytes:
    """Return the serialized arguments of a request, as they would be without options.

    A body repeats the start of a child with the same `id:`. A new build may have other options.
    """
    if handler == StartRun.TAG and isinstance(request := decode_change(handler, data), StartRun):
        return encode_term((replace(request, priority=None, delay=0, tags=()).to_term(),))
    return data
