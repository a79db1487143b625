"""The spans of runs, of the attempts of their steps, and of their waits.

The record stores the identity of the run's span, so each executor on any node can create children
of it. The span itself is exported by the turn that finishes the run. Its parent is the turn of the
start, which `entities.spans` has connected to the starter.

A tail call finishes the span, and the next pass is a child of it. Tail calls and starts count as
hops, like stored messages, so that no endless loop stays in one trace.
"""

from time import time_ns
from typing import Final

from meshrt.durable.entities.interface.tracing import MAX_HOPS, NAMERS, hops_of, next_hop
from meshrt.durable.entities.interface.turns import defer_effect
from meshrt.durable.workflows.engine.instrument import INSTRUMENTS, Launch, WorkflowInstrument
from meshrt.durable.workflows.registry import Step
from meshrt.durable.workflows.rules.journal import Entry
from meshrt.durable.workflows.rules.record import (
    BLOCKED,
    TYPE_PREFIX,
    Address,
    Record,
    is_clustered_work,
    source_name,
)
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.tracing.spans import CONSUMER, CURRENT, Span, parse_context, start_trace

MAX_PASSES: Final = MAX_HOPS // 2
"""The tail calls of a run that one trace follows.

Limit (operating, calls): The run continues in a new trace, which the attribute
`mesh.workflow.next_trace_id` names.

Each call is a hop. The last pass has the other hops for itself.
"""

# The other requests to a record are the runtime's own, or are long polls.
_PROGRAM_REQUESTS: Final = ("start", "signal", "cancel", "resume", "status")

# The spans of the running steps, by executor.
_steps: Final[dict[Process, Span]] = per_run({})


def install() -> None:
    """Listen to all runs."""
    INSTRUMENTS.append(_Tracer())
    NAMERS.append(_name_request)


def _name_request(type: str, handler: str) -> str | None:
    if not type.startswith(TYPE_PREFIX):
        return None
    is_visible = handler in _PROGRAM_REQUESTS and not is_clustered_work(type)
    return f"Workflow.{handler} {source_name(type)}" if is_visible else ""


class _Tracer(WorkflowInstrument):
    def run_started(self, address: Address, trace: str) -> str:
        if is_clustered_work(address.type):
            # It has its own spans, and only in the trace of its submitter.
            return trace
        return _to_trace(_start_run_span(CURRENT.get(scheduler.running), MAX_HOPS))

    def run_restarted(self, address: Address, record: Record) -> str:
        span = _from_trace(record.trace)
        successor = _start_run_span(span, MAX_PASSES)
        if span is not None:
            _describe(span, address, "tail call")
            if not successor.parent_id:
                span.set("mesh.workflow.next_trace_id", successor.log_fields["trace_id"])
            defer_effect(span.finish)
        return _to_trace(successor)

    def run_settled(self, address: Address, record: Record) -> None:
        if (span := _from_trace(record.trace)) is None:
            return
        if record.state == BLOCKED:
            # The run may be resumed, so its own span stays open.
            span = Span(span, "blocked")
            span.fail(record.error)
        elif record.is_failed:
            span.fail("the workflow returned `Err`")
        _describe(span, address, record.status)
        span.finish()

    def trace_received(self, me: Process, trace: str) -> None:
        if (span := _from_trace(trace)) is None:
            CURRENT.pop(me, None)
            return
        if me not in CURRENT:
            me.at_exit(_forget)
        CURRENT[me] = span

    def step_started(self, me: Process, step: Step, attempt: int, launch: Launch) -> Process | None:
        # Otherwise the step's job would get a span of its own.
        if (parent := CURRENT.pop(me, None)) is None:
            return launch()
        process = launch()
        CURRENT[me] = parent
        if process is not None:
            span = _steps[me] = CURRENT[process] = Span(parent, f"step {source_name(step.name)}")
            span.set("mesh.workflow.attempt", attempt)
            process.at_exit(_forget)
        return process

    def step_finished(self, me: Process, outcome: str, error: str) -> None:
        if (span := _steps.pop(me, None)) is not None:
            span.set("mesh.workflow.outcome", outcome)
            if error:
                span.fail(error)
            span.finish()

    def wait_finished(self, me: Process, entry: Entry) -> None:
        if (parent := CURRENT.get(me)) is None:
            return
        operation = entry.operation
        # A name with the id of a run would make each span's name unique.
        name, id_ = operation.target or (operation.name, "")
        span = Span(parent, f"{operation.kind} {source_name(name)}".rstrip())
        span.start -= max(entry.finished - entry.started, 0) * 1_000_000
        span.set("mesh.workflow.outcome", entry.outcome)
        if id_:
            span.set("mesh.workflow.run", id_)
        span.finish()


def _forget(process: Process) -> None:
    CURRENT.pop(process, None)
    _steps.pop(process, None)


def _start_run_span(parent: Span | None, max_hops: int) -> Span:
    if parent is None or hops_of(parent) >= max_hops:
        return start_trace(None, "workflow", CONSUMER)
    return Span(parent, "workflow", CONSUMER)


def _to_trace(span: Span) -> str:
    return f"{span.start} {span.parent_id} {next_hop(span)}"


def _from_trace(trace: str) -> Span | None:
    """Invert `_to_trace`. The result is None for a run that an untraced node has started."""
    match trace.split(" ", 2):
        case start, parent_id, context if identity := parse_context(context):
            span = Span(identity, "workflow", CONSUMER)
            # The clock of the node that has started the run may be ahead.
            span.start = min(int(start), time_ns())
            span.id = identity.id
            span.parent_id = int(parent_id)
            return span
    return None


def _describe(span: Span, address: Address, outcome: str) -> None:
    span.name += f" {source_name(address.type)}"
    span.set("mesh.workflow.run", address.id)
    span.set("mesh.workflow.outcome", outcome)
