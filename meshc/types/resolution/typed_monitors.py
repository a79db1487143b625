"""Typed monitors: `Process.monitor(pid, message)` and `Node.monitor(name, message)`.

The runtime delivers the message to the calling process, so it must have that process's message
type. Like `self()`, the functions are therefore available only where that type is known.
"""

from __future__ import annotations

from typing import Final

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context
from meshc.types.environment.refs import LibraryRef, MethodRef, Ref
from meshc.types.environment.scopes import Frame
from meshc.types.resolution.process_callbacks import report_outside_actor
from meshc.types.terms.term import Type

TYPED_MONITORS: Final = frozenset({"Process.monitor/2", "Node.monitor/2"})


def typed_monitor(ref: Ref | None) -> str | None:
    """Return the name of the function if `ref` is a typed monitor, or else None."""
    target = ref.target if isinstance(ref, MethodRef) else ref
    if isinstance(target, LibraryRef) and target.function.name in TYPED_MONITORS:
        return target.function.name.partition("/")[0]
    return None


def check_typed_monitor(cx: Context, frame: Frame, callee: tree.Expr, message: Type) -> None:
    """If `callee` is a typed monitor, set its parameter `message` to the caller's message type."""
    name = typed_monitor(cx.refs.get(callee))
    if name is None:
        return
    if frame.message is not None:
        cx.unify(message, frame.message, callee.span)
    elif not frame.receives:
        _report_no_mailbox(cx, frame, f"{name}(…, message)", callee.span)


def _report_no_mailbox(cx: Context, frame: Frame, call: str, span: Span) -> None:
    if cx.entity is not None or frame.kind == "entity":
        help_ = "an entity is not a process; let an actor or a service own the monitor"
    elif frame.kind == "init" or frame.knows_self:
        help_ = "add a `receive` block that handles the message to the service"
    else:
        help_ = "call it directly in the actor or service, where the message type is known"
    report_outside_actor(cx, "E0015", call, span, help_)
