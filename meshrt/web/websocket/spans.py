"""The spans of received WebSocket messages."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from meshrt.process.core.suspending import Suspending, call
from meshrt.process.observe.tracing.spans import CONSUMER, run_in, start_trace


def traced_callback(callback: Callable[..., Any]) -> Suspending:
    """Wrap a message callback so that each message starts a trace."""

    def steps(me: Any, *arguments: Any) -> Any:
        span = start_trace(None, "WebSocket message", CONSUMER)
        return run_in(span, call, me, callback, *arguments)

    return Suspending(steps)
