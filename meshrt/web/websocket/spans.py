"""The spans of received WebSocket messages."""

from collections.abc import Callable
from typing import Any

from meshrt.process.behaviours.bounded_mailbox import BoundedMailbox
from meshrt.process.core.mailbox import Skipped
from meshrt.process.core.process import Process
from meshrt.process.core.reason import ExitSignal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending, call
from meshrt.process.observe.tracing.spans import CONSUMER, CURRENT, Span, run_in, start_trace


def traced_callback(callback: Callable[..., Any]) -> Suspending:
    """Wrap a message callback so that each message starts a trace."""

    def steps(me: Any, *arguments: Any) -> Any:
        span = start_trace(None, "WebSocket message", CONSUMER)
        return run_in(span, call, me, callback, *arguments)

    return Suspending(steps)


class _TracingMailbox(BoundedMailbox):
    """The mailbox of an owner, which finishes the span of a frame at the next `receive`."""

    span: Span | None = None

    def __bool__(self) -> bool:
        # Each `receive` starts with this test. Senders use it too.
        if scheduler.running is self.process and (span := self._leave_span()) is not None:
            span.finish()
        return len(self) > 0

    def on_skip(self, skipped: Skipped) -> None:
        """Discard the span of a frame that the owner has not handled yet."""
        self._leave_span()
        super().on_skip(skipped)

    def on_exit(self, owner: Process) -> None:
        """Finish the span of the frame during which the owner has exited."""
        assert owner.exit_reason is not None
        if (span := self._leave_span()) is not None:
            if owner.exit_reason.crashing:
                span.fail(ExitSignal(owner.exit_reason))
            span.finish()

    def _leave_span(self) -> Span | None:
        # A `receive` inside of `Trace.span` does not finish the outer span.
        if self.span is None or CURRENT.get(self.process) is not self.span:
            return None
        self.span = None
        return CURRENT.pop(self.process)


def trace_frame(owner: Process) -> None:
    """Start a trace in the owner of a socket, which has taken a frame, unless it is in a trace."""
    mailbox = owner.mailbox
    if mailbox.__class__ is BoundedMailbox:
        mailbox.__class__ = _TracingMailbox
        owner.at_exit(owner.mailbox.on_exit)
    if isinstance(mailbox, _TracingMailbox) and owner not in CURRENT:
        mailbox.span = CURRENT[owner] = start_trace(None, "WebSocket message", CONSUMER)
