"""The fast paths of sends and service calls, which a quarter of the seeds use.

The other seeds turn them off, so that each message is a point at which processes can interleave.
The fast paths bypass `Process.send`. This module therefore watches their effects, without replacing
their code, to keep the trace complete and to let time pass.

* A `send` that the compiler has inlined: the mailbox's `append` records the message, and may
  preempt the sender.
* A handler on its caller's stack: the function of `wrap_inline` records the call and the reply, and
  charges the time of a step.
* A request that is handed to an idle service: the function of `wrap_handoff` records it.
* A call or a message for an idle key: `Router.has_shortcuts` allows it, and the cases above apply.
* A batch of messages from another node: the event `batch_queued` records them.
* A short SQLite query: `sqlite` records it. It runs in the scheduler's thread only outside a
  transaction, and not on a shared file. A write never does.
* Several receives in one turn: the run queue leaves the budget alone, or cuts it short.

Inline entity turns run in every seed.
"""

import sys
from collections import deque
from collections.abc import Callable
from functools import cache
from typing import TYPE_CHECKING, Any

from meshrt.sim import patches, scheduling
from meshrt.sim.events import message_events
from meshrt.sim.kernel import Incarnation, sim
from meshrt.values.preemption_marks import preemptible

if TYPE_CHECKING:
    from meshrt.process.api import Process
    from meshrt.process.behaviours.service import Handler


def _watched(append: Callable[[Any, object], None]) -> Callable[[Any, object], None]:
    """Return an `append` for mailboxes that handles the sends that the compiler has inlined."""

    @preemptible
    def watch(mailbox: Any, message: object) -> None:
        caller = sys._getframe(1)
        if "__mesh__" not in caller.f_globals:
            return append(mailbox, message)
        message_events.record_send(mailbox.process, message)
        append(mailbox, message)
        # Otherwise a loop that only sends would never let its receiver run.
        return scheduling.maybe_preempt(caller)

    return watch


class _Mailbox(deque[Any]):
    """A copy of the unbounded mailbox of `process`."""

    def __init__(self, process: Process) -> None:
        super().__init__(process.mailbox)
        self.process = process

    append = _watched(deque.append)


@cache
def _watched_subclass(base: type[deque[Any]]) -> type:
    return type(base.__name__, (base,), {"append": _watched(base.append)})


@patches.on_start
def _choose_paths(_incarnation: Incarnation) -> None:
    from meshrt.process.observe import interception

    if not sim.options.uses_fast_paths:
        interception.disable_fast_send()


def watch_mailbox(process: Process) -> None:
    """Replace a new mailbox with one that records inlined sends, if this seed has any."""
    if sim.options.uses_fast_paths:
        base = process.mailbox.__class__
        process.mailbox = (_Mailbox if base is deque else _watched_subclass(base))(process)


def watch_handoff(ready: Callable[[Process], None]) -> Callable[[Process], None]:
    """Return a `ready` that records a request for an idle service, or a reply for its caller."""

    def hand_off(process: Process) -> None:
        from meshrt.process.api import scheduler
        from meshrt.process.behaviours.service import Request

        if isinstance(process.resume_value, Request):
            message_events.record_send(process, process.resume_value)
        else:
            message_events.record_reply(process.resume_value, scheduler.running, process)
        ready(process)

    return hand_off


def watch_inline(handler: Handler, function: Callable[..., Any]) -> Callable[..., Any]:
    """Return a wrapper of `function` that records the call and the reply, and takes a step."""
    from meshrt.process.api import scheduler
    from meshrt.process.behaviours.service import Request

    def run_inline(service: Process, state: object, *arguments: object) -> tuple[object, object]:
        # If the handler panics, the caller sends the request, which records it.
        state, reply = function(service, state, *arguments)
        caller = scheduler.running
        message_events.record_send(service, Request(handler, arguments, caller))
        message_events.record_reply(reply, service, caller)
        scheduling.charge_step()
        return state, reply

    return run_inline
