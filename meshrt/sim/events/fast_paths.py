"""The fast paths of sends and service calls, which a quarter of the seeds use.

The other seeds turn them off, so that each message is a point at which processes can interleave.
The fast paths bypass `Process.send`. This module therefore watches their effects, without replacing
their code, to keep the trace complete and to let time pass.
"""

from __future__ import annotations

import sys
from collections import deque
from collections.abc import Callable
from typing import Any

from meshrt.sim import patches, scheduling
from meshrt.sim.events import message_events
from meshrt.sim.kernel import Incarnation, sim
from meshrt.values.preemption_marks import preemptible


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
    """The mailbox that a method of `Process` creates for its own process."""

    def __init__(self, messages: Any) -> None:
        super().__init__(messages)
        self.process = sys._getframe(1).f_locals["self"]

    append = _watched(deque.append)


@patches.on_start
def _choose_paths(_incarnation: Incarnation) -> None:
    from meshrt.observe import interception
    from meshrt.process.core import process

    if sim.options.uses_fast_paths:
        patches.replace(process, "deque", _Mailbox)
    else:
        interception.disable_fast_send()


@patches.each_copy("meshrt.process.behaviours.bounded_mailbox")
def _watch_bounded_mailboxes(module: Any) -> None:
    module.BoundedMailbox.append = _watched(module.BoundedMailbox.append)


@patches.each_copy("meshrt.process.core.process")
def _watch_batches(module: Any) -> None:
    def send_all(process: Any, messages: tuple[Any, ...]) -> None:
        # A waiting process gets the first message through `send`.
        queued = messages[1:] if process.waiting else messages
        real(process, messages)
        for message in queued:
            message_events.record_send(process, message)

    real = patches.replace(module.Process, "send_all", send_all)


@patches.each_copy("meshrt.process.behaviours.service")
def _watch_inline_handlers(module: Any) -> None:
    def requester(handler: Any) -> Any:
        function = handler.function

        def run_inline(service: Any, state: object, *arguments: object) -> Any:
            # If the handler panics, the caller sends the request, which records it.
            state, reply = function(service, state, *arguments)
            caller = module.scheduler.running
            message_events.record_send(service, module.Request(handler, arguments, caller))
            message_events.record_reply(reply, service, caller)
            scheduling.charge_step()
            return state, reply

        # The client function keeps the function that it finds now, and only calls it inline.
        handler.function = run_inline
        try:
            return real(handler)
        finally:
            handler.function = function

    real = patches.replace(module, "requester", requester)
