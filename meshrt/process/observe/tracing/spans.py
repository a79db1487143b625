"""Spans, and their propagation by W3C Trace Context (https://www.w3.org/TR/trace-context/).

The SDK's spans cost more than twenty service calls each, so the scheduler's thread records plain
objects. `export` converts them in another thread.

The text form of a span's context is its `traceparent`, followed by a space and the `tracestate` if
there is one.
"""

import re
from collections import deque
from collections.abc import Awaitable, Callable, Generator
from contextlib import AbstractContextManager, nullcontext
from contextvars import ContextVar
from random import Random
from time import monotonic, time_ns
from types import GeneratorType
from typing import Any, Final

from meshrt.process.core.reason import ExitSignal
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.runtime_metrics import SPANS_DROPPED
from meshrt.system.crash.report import message_of
from meshrt.system.redaction import abbreviate, hide_passwords, redact_field
from meshrt.values.preemption_marks import preemptible_in_callback

# The values of the SDK's `SpanKind`.
INTERNAL, SERVER, CLIENT, CONSUMER = 0, 1, 2, 4

MAX_QUEUED: Final = 2048
"""The finished spans that wait for their export.

Limit (operating, spans): The node drops further spans, and counts them in
`mesh_spans_dropped_total`.
"""

TRACES_PER_SECOND: Final = 100
"""The new traces that a node records in a second, unless `OTEL_TRACES_SAMPLER` is set.

Limit (operating, traces): Further requests are not traced, unless their `traceparent` header asks
for it.
"""

_MAX_ATTRIBUTES: Final = 128
"""The attributes of a span.

Limit (operating, attributes): Further ones are dropped.

This limit and the next bound the memory of the queue.
"""

_MAX_TEXT: Final = 2048
"""The length of a string in a span.

Limit (operating, characters): The string is abbreviated.
"""

_TRACEPARENT: Final = re.compile(
    r"(?!ff)([0-9a-f]{2})-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})(-[^,]*)?"
)
_TRACESTATE: Final = re.compile(r"[ -~]{1,512}")

RANDOM: Final = Random()
"""The source of identifiers. It is seeded for each run, because `os.urandom` is a system call."""

_random_bits: Final = RANDOM.getrandbits


class Span:
    """An operation that starts now, as a child of `parent`.

    Attributes:
        trace: The trace's identifier, whether it is sampled, and its `tracestate`.
        parent_id: The identifier of the parent span, or 0.
        start, end: Unix times in nanoseconds. `end` is 0 until the span is queued or dropped. After
            that, only `take_finished` changes the span, because it runs in another thread.
        error: The description of a failure, or None.
        exception: The type of the exception that caused `error`, or "".
    """

    __slots__ = (
        *("attributes", "end", "error", "exception", "id", "kind", "name", "parent_id", "start"),
        *("queue_time", "trace"),
    )

    trace: tuple[int, bool, str]
    id: int
    exception: str

    def __init__(self, parent: Span, name: str, kind: int = INTERNAL) -> None:
        self.trace = parent.trace
        self.parent_id = parent.id
        self.id = _random_bits(64) or 1
        self.name = name
        self.kind = kind
        self.start = time_ns()
        self.end = 0
        self.queue_time: int | None = None
        self.attributes: dict[str, str | int] | None = None
        self.error: str | None = None

    @property
    def context(self) -> str:
        """The text form, which `parse_context` reads."""
        trace_id, is_sampled, state = self.trace
        return f"00-{trace_id:032x}-{self.id:016x}-{is_sampled:02x} {state}".rstrip()

    @property
    def log_fields(self) -> dict[str, str]:
        """The fields that identify the span in a log record."""
        return {"trace_id": f"{self.trace[0]:032x}", "span_id": f"{self.id:016x}"}

    def set(self, name: str, value: str | int) -> None:
        """Set an attribute. Long strings are abbreviated, and excess attributes are ignored."""
        if self.end or not self.trace[1]:
            return
        if self.attributes is None:
            self.attributes = {}
        if len(self.attributes) < _MAX_ATTRIBUTES or name in self.attributes:
            self.attributes[clip(name)] = clip(value) if isinstance(value, str) else value

    def fail(self, failure: BaseException | str) -> None:
        """Mark the span as an error, unless it already is one. A normal exit is not an error."""
        if isinstance(failure, Exception):
            # A crash is reported after the process has left its spans. The innermost one counts.
            vars(failure).setdefault("mesh_log_fields", self.log_fields)
        if self.end or self.error is not None:
            return
        if isinstance(failure, str):
            self.error, self.exception = clip(failure), ""
        elif isinstance(failure, Exception):
            self.error, self.exception = clip(message_of(failure)), "panic"
        elif isinstance(failure, ExitSignal) and failure.reason.kind != "normal":
            self.error, self.exception = clip(failure.reason.text), "exit"

    def finish(self) -> None:
        """Queue the span for the export if its trace is sampled. Further calls do nothing."""
        if self.trace[1] and not self.end:
            self.end = time_ns()
            if len(FINISHED) < MAX_QUEUED:
                FINISHED.append(self)
            else:
                SPANS_DROPPED.add()


CURRENT: Final[dict[object, Span]] = per_run({})
"""The current span of each process that is in a trace, by `scheduler.running`."""

FINISHED: Final[deque[Span]] = per_run(deque())

AWAITING: Final[ContextVar[Span | None]] = ContextVar("span", default=None)
"""The current span of the process on whose behalf a Trio task runs."""


class RateLimit:
    """The default sampler. It follows the parent, and limits the rate of new sampled traces."""

    def __init__(self) -> None:
        self._second = self._count = 0

    def __call__(self, parent: Span, _name: str) -> bool:
        """Return whether to sample the trace of `parent`, whose `id` is 0 if the trace is new."""
        if parent.id:
            return parent.trace[1]
        if (second := int(monotonic())) != self._second:
            self._second, self._count = second, 0
        self._count += 1
        return self._count <= TRACES_PER_SECOND


class _Hooks:
    """The functions that `export` replaces with those of the SDK.

    Attributes:
        sample: The sampler, with the signature of `RateLimit`.
        attach: Returns a context manager that makes a span current for Python libraries.
    """

    def __init__(self) -> None:
        self.sample: Callable[[Span, str], bool] = RateLimit()
        self.attach: Callable[[Span], AbstractContextManager[object]] = nullcontext


hooks: Final = _Hooks()


def clip(text: str) -> str:
    """Abbreviate a long string, and mark that with an ellipsis."""
    return abbreviate(text, _MAX_TEXT)


def take_finished(limit: int) -> list[Span]:
    """Remove at most `limit` spans from `FINISHED`, and return them with all their text redacted.

    Every span leaves the program through this function. The export calls it in its own thread.
    """
    spans = [FINISHED.popleft() for _ in range(min(len(FINISHED), limit))]
    for span in spans:
        span.name = _exportable(span.name)
        span.error = span.error and _exportable(span.error)
        span.attributes = {
            _exportable(name): _encodable(redact_field(name, value))
            for name, value in (span.attributes or {}).items()
        }
    return spans


def _exportable(text: str) -> str:
    return str(_encodable(hide_passwords(text)))


def _encodable(value: Any) -> Any:
    # Protobuf would reject the whole batch because of a surrogate.
    return value.encode(errors="replace").decode() if isinstance(value, str) else value


def _parent(trace: tuple[int, bool, str], span_id: int) -> Span:
    """Return a stand-in for a span of another process, which can only be used as a parent."""
    parent = Span.__new__(Span)
    parent.trace, parent.id = trace, span_id
    return parent


def parse_headers(traceparent: str, tracestate: str) -> Span | None:
    """Return the parent that the headers describe, or None if `traceparent` is invalid."""
    match = _TRACEPARENT.fullmatch(traceparent)
    # Only later versions may have more fields.
    if match is None or (match[1] == "00" and match[5]):
        return None
    state = tracestate if _TRACESTATE.fullmatch(tracestate) else ""
    return _parent((int(match[2], 16), bool(int(match[4], 16) & 1), state), int(match[3], 16))


def parse_context(context: str) -> Span | None:
    """Return the parent that `Span.context` describes, or None if the text is invalid."""
    traceparent, _, tracestate = context.partition(" ")
    return parse_headers(traceparent, tracestate)


def start_trace(parent: Span | None, name: str, kind: int) -> Span:
    """Start a trace, or continue that of another system, and let the sampler decide about it."""
    parent = parent or _parent((_random_bits(128) or 1, False, ""), 0)
    span = Span(parent, name, kind)
    span.trace = (parent.trace[0], hooks.sample(parent, name), parent.trace[2])
    return span


@preemptible_in_callback
def call_in(span: Span, function: Callable[..., Any], *arguments: Any) -> Any:
    """Return `function(*arguments)`, with `span` as the current span. Finish the span."""
    process = scheduler.running
    outer = CURRENT.get(process)
    CURRENT[process] = span
    try:
        return function(*arguments)
    except BaseException as failure:
        span.fail(failure)
        raise
    finally:
        _leave(process, outer)
        span.finish()


@preemptible_in_callback
def run_in(
    span: Span, function: Callable[..., Any], *arguments: Any, finishes: bool = True
) -> Generator[Any, Any, Any]:
    """Like `call_in`, but delegate to the result of `function` if that is a generator.

    The span stays open if `finishes` is false.
    """
    process = scheduler.running
    outer = CURRENT.get(process)
    CURRENT[process] = span
    try:
        result = function(*arguments)
        return (yield from result) if result.__class__ is GeneratorType else result
    except BaseException as failure:
        span.fail(failure)
        raise
    finally:
        _leave(process, outer)
        if finishes:
            span.finish()


def _leave(process: object, outer: Span | None) -> None:
    if outer is None:
        # The garbage collector may close a generator after its run has cleared the table.
        CURRENT.pop(process, None)
    else:
        CURRENT[process] = outer


async def await_in(span: Span, function: Callable[..., Awaitable[Any]], *arguments: Any) -> Any:
    """Return `await function(*arguments)`, with `span` visible to Python code in this task."""
    token = AWAITING.set(span)
    try:
        with hooks.attach(span):
            return await function(*arguments)
    finally:
        AWAITING.reset(token)


def record_panic(failure: Exception) -> None:
    """Mark the current span as failed, for a panic that is caught inside the span."""
    if (span := CURRENT.get(scheduler.running)) is not None:
        span.fail(failure)


def for_thread(process: object, function: Callable[[], Any]) -> Callable[[], Any]:
    """Wrap `function` so that Python libraries in it see the current span of `process`."""
    span = CURRENT.get(process)
    if span is None:
        return function

    def run_in_span() -> Any:
        with hooks.attach(span):
            return function()

    return run_in_span
