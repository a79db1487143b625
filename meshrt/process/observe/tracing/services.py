"""The spans of service calls, casts and jobs, and their propagation to Trio calls.

A handler gets a twin that takes a span as its first argument. A client function uses the twin if
its caller is in a trace, so the message loop and the path of inline handlers are unchanged.
"""

from collections.abc import Container, Generator
from time import time_ns
from typing import Any, Final

from meshrt.process.behaviours.service import INSTRUMENT, Handler, Twin
from meshrt.process.core.instrument import INSTRUMENTS, Work
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending, call
from meshrt.process.observe.tracing.spans import (
    CONSUMER,
    CURRENT,
    INTERNAL,
    SERVER,
    Span,
    await_in,
    call_in,
    parse_context,
    run_in,
)
from meshrt.values.preemption_marks import preemptible_in_callback


def install() -> None:
    """Listen to the events of processes and services until the run ends."""
    tracer = INSTRUMENT.value = _Tracer()
    INSTRUMENTS.append(tracer)


class _Tracer:
    """The `ServiceInstrument` and `ProcessInstrument` of tracing."""

    def __init__(self) -> None:
        self.senders: Container[object] = CURRENT

    def request_started(self, handler: Handler, sender: object) -> tuple[Twin, Span]:
        twin, parent = handler.twin or _TracedTwin(handler), CURRENT[sender]
        if handler.replies and not parent.trace[1]:
            # A trace that is not sampled records nothing, so its calls can share one span.
            return twin, parent
        return twin, Span(parent, twin.title, twin.kind)

    def request_received(
        self, handler: Handler, context: str, key: object
    ) -> tuple[Twin, Span] | None:
        if (parent := parse_context(context)) is None:
            return None
        twin = handler.twin or _TracedTwin(handler)
        span = Span(parent, twin.title, twin.kind)
        if key is not None:
            span.set("mesh.key", str(key))
        return twin, span

    def job_started(self, owner: Pid, work: Work) -> Work:
        if (parent := CURRENT.get(owner)) is None:
            return work
        function, arguments = work
        span = Span(parent, _job_name(function, *arguments), INTERNAL)
        return _TRACED_JOB, (span, function, *arguments)

    def ask_started(self, caller: Pid, work: Work) -> Work:
        if (parent := CURRENT.get(caller)) is None:
            return work
        return run_in, (Span(parent, "Process.ask", INTERNAL), work[0], *work[1])

    def trio_call_started(self, process: Pid, work: Work) -> Work:
        span = CURRENT.get(process)
        return work if span is None else (await_in, (span, work[0], *work[1]))

    def effect_held(self, process: Pid, work: Work) -> Work:
        span = CURRENT.get(process)
        return work if span is None else (_perform_in, (span, process, work))


def _perform_in(span: Span, process: Pid, work: Work) -> None:
    """Perform a held effect in the span of its line, which may have finished."""
    outer, CURRENT[process] = CURRENT.get(process), span
    try:
        work[0](*work[1])
    finally:
        if outer is None:
            del CURRENT[process]
        else:
            CURRENT[process] = outer


class _TracedTwin(Twin):
    """The new `twin` of `plain`. It runs the handler in the span that is its first argument.

    The span of a deferring handler lasts until the call has an outcome.
    """

    __slots__ = ("kind", "title")

    def __init__(self, plain: Handler) -> None:
        function, enter = plain.function, run_in if plain.suspends else call_in

        @preemptible_in_callback
        def handle(me: Process, state: Any, span: Span, *arguments: Any) -> Any:
            if span.trace[1] and not span.end:
                span.queue_time = time_ns() - span.start
            return enter(span, function, me, state, *arguments)

        @preemptible_in_callback
        def defer(me: Process, state: Any, address: Pid, span: Span, *arguments: Any) -> Any:
            if span.trace[1] and not span.end:
                span.queue_time = time_ns() - span.start
            return run_in(span, function, me, state, address, *arguments, finishes=False)

        super().__init__(plain, defer if plain.defers else handle)
        self.suspends |= plain.defers
        plain.twin = self
        self.title = f"{plain.service.name.removeprefix('Main.')}.{plain.name}"
        self.kind = SERVER if plain.replies else CONSUMER

    def record_failure(self, arguments: tuple[Any, ...], reason: str) -> None:
        """Finish the span of a failed call, because its handler may never start or return."""
        span: Span = arguments[0]
        span.fail(reason)
        span.finish()

    def record_reply(self, arguments: tuple[Any, ...]) -> None:
        arguments[0].finish()

    def record_requeue(self, arguments: tuple[Any, ...]) -> str:
        """Finish the span, and make it the parent of the span in the next process."""
        span: Span = arguments[0]
        span.set("mesh.requeued", True)
        span.finish()
        return span.context


def _run_job(me: Process, span: Span, *work: Any) -> Generator[Any, Any, Any]:
    return run_in(span, call, me, *work)


_TRACED_JOB: Final = Suspending(_run_job)


def _job_name(*work: Any) -> str:
    """Return the name of the program's function, which `multicore` passes as an argument."""
    for value in work:
        function = value.generator if value.__class__ is Suspending else value
        if "__mesh__" in getattr(function, "__globals__", ()):
            name: str = function.__code__.co_name
            return name if name.isidentifier() and "<" not in function.__qualname__ else "Job"
    return "Job"
