"""The spans of service calls, casts and jobs.

Each handler gets a twin that takes a span as its first argument. A client function uses the twin if
its caller is in a trace, so the message loop and the inline path of brief handlers are unchanged.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from time import time_ns
from typing import Any, Final

from meshrt.observe.tracing.spans import (
    CONSUMER,
    CURRENT,
    INTERNAL,
    SERVER,
    Span,
    call_in,
    parse_context,
    run_in,
)
from meshrt.process.behaviours import job
from meshrt.process.behaviours.service import Handler, requester
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending, call
from meshrt.values.preemption_marks import preemptible_in_callback

_start_job: Final = job.start


class Twin(Handler):
    """The handler that runs `plain` in the span that is its first argument."""

    __slots__ = ("kind", "title")
    hidden = 1

    def __init__(self, plain: Handler) -> None:
        function, enter = plain.function, run_in if plain.suspends else call_in

        @preemptible_in_callback
        def handle(me: Process, state: Any, span: Span, *arguments: Any) -> Any:
            if span.trace[1] and not span.end:
                span.queue_time = time_ns() - span.start
            return enter(span, function, me, state, *arguments)

        service = plain.service
        super().__init__(service, plain.name, handle, plain.types, plain.replies, plain.suspends)
        self.title = f"{service.name.removeprefix('Main.')}.{plain.name}"
        self.kind = SERVER if plain.replies else CONSUMER

    def start_span(self, origin: Process | str) -> Span | None:
        """Start the span of a request from a local process, or with the context of a remote one."""
        parent = parse_context(origin) if isinstance(origin, str) else CURRENT.get(origin)
        return None if parent is None else Span(parent, self.title, self.kind)

    def record_failure(self, arguments: tuple[Any, ...], reason: str) -> None:
        """Finish the span of a failed call, because its handler may never start or return."""
        span: Span = arguments[0]
        span.fail(reason)
        span.finish()


def traced_client(handler: Handler, plain: Callable[..., Any], brief: bool) -> Callable[..., Any]:
    """Return a replacement for `plain`, which is the client function of `handler`."""
    twin = handler.twin = Twin(handler)
    request, title, current = requester(twin, brief), twin.title, CURRENT.get

    # The node adds the context to a request for a remote pid.
    def call_client(me: Process, pid: Pid, *arguments: Any) -> Any:
        parent = current(me)
        if parent is None or pid.__class__ is not Process:
            return plain(me, pid, *arguments)
        # A trace that is not sampled records nothing, so its calls can share one span.
        span = Span(parent, title, SERVER) if parent.trace[1] else parent
        return request(me, pid, span, *arguments)

    def cast_client(pid: Pid, *arguments: Any) -> None:
        parent = current(scheduler.running)
        if parent is None or pid.__class__ is not Process:
            plain(pid, *arguments)
        else:
            twin.send(pid, Span(parent, title, CONSUMER), *arguments)

    client: Any = call_client if handler.replies else cast_client
    client.handler = handler
    return client  # type: ignore[no-any-return]


def start_job(owner: Process, function: Callable[..., Any], *arguments: Any) -> Process:
    """Replace `job.start`. The job runs in a child span if its owner is in a trace."""
    parent = CURRENT.get(owner)
    if parent is None:
        return _start_job(owner, function, *arguments)
    span = Span(parent, _job_name(function, *arguments), INTERNAL)
    return _start_job(owner, _TRACED_JOB, span, function, *arguments)


def _run_job(me: Process, span: Span, *work: Any) -> Generator[Any, Any, Any]:
    return run_in(span, call, me, *work)


_TRACED_JOB: Final = Suspending(_run_job)


def _job_name(*work: Any) -> str:
    """Return the name of the program's function, which `meshrt.multicore` passes as an argument."""
    for value in work:
        function = value.generator if value.__class__ is Suspending else value
        if "__mesh__" in getattr(function, "__globals__", ()):
            name: str = function.__code__.co_name
            return name if name.isidentifier() and "<" not in function.__qualname__ else "Job"
    return "Job"
