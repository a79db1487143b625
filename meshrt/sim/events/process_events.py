"""Trace events for the processes of a machine: failed calls, timeouts, and work that is lost."""

import sys
from typing import TYPE_CHECKING, Final

from meshrt.sim import failures, machines, patches, stalls
from meshrt.sim.events import fast_paths, message_events, node_events
from meshrt.sim.events.recording import call_text, group_text, message_text, record, show, title_of
from meshrt.sim.kernel import Incarnation, mesh_position, on_kill, sim
from meshrt.sim.results import Position

if TYPE_CHECKING:
    from meshrt.process.api import Pid, Process, Reason
    from meshrt.process.behaviours.service import Request
    from meshrt.process.groups import Key

# The number of messages of one mailbox that an event lists.
_LISTED: Final = 3


class _ProcessRecorder:
    """The `ProcessObserver` of one incarnation."""

    mailbox_created = staticmethod(fast_paths.watch_mailbox)
    wrap_handoff = staticmethod(fast_paths.watch_handoff)
    terminate_failed = staticmethod(failures.examine_panic)
    exit_requested = staticmethod(machines.note_exit_cause)

    def __init__(self) -> None:
        # The milliseconds and the position of the last `receive … after`, by process number.
        self._timeouts: dict[int, tuple[int, Position | None]] = {}

    def batch_queued(self, process: Process, messages: tuple[object, ...]) -> None:
        for message in messages:
            message_events.record_send(process, message)

    def reply_sent(self, address: Process, message: object, caller: Process | None) -> None:
        from meshrt.process.api import Process, scheduler

        if caller is not None:
            sender = scheduler.running if isinstance(scheduler.running, Process) else None
            message_events.record_reply(message, sender, caller)
        elif not address.alive:
            record("lost", f"reply {show((message,))} is lost: the caller no longer waits for it")

    def receive_timer_started(self, process: Process, ms: int) -> None:
        self._timeouts[process.number] = ms, mesh_position(sys._getframe())

    def receive_timed_out(self, process: Process) -> None:
        ms, position = self._timeouts.pop(process.number)
        if ms and position:
            name = sim.running.name
            text = f"`receive` in {process} timed out after {ms} ms"
            sim.record(name, "timeout", text, f"{name} {process}", position=position)

    def group_joined(self) -> None:
        from meshrt.process.groups import KEYS, MEMBERS

        node_events.GROUPS[sim.running] = MEMBERS, KEYS

    def publishing(self, group: Key | None) -> None:
        text = "" if group is None else f" in {group_text(group)}"
        message_events.PUBLICATIONS[sim.running] = text

    def process_interrupted(self, process: Process) -> None:
        from meshrt.process.api import scheduler

        stalls.release(process)
        is_first = process.exit_reason is None and process.pending_exit is None
        if is_first and scheduler.exiting and (work := _interrupted_work(process)):
            sim.record(sim.running.name, "lost", f"{work[0]} at the shutdown", position=work[1])

    def process_exited(self, process: Process, reason: Reason) -> None:
        from meshrt.process.api import scheduler

        # The unread requests of a key pass to its next process.
        is_lost = process.unread and not title_of(process)
        if is_lost and reason.kind != "normal" and not scheduler.exiting:
            text = f"{process} exited ({reason.text}) with {_unread_text(process)}"
            sim.record(sim.running.name, "lost", text)

    def drain_timed_out(self, seconds: float) -> None:
        text = f"the shutdown gives up on the work in flight after {seconds:g} s"
        sim.record(sim.running.name, "failure", text)


class _CallRecorder:
    """The `CallObserver` of a machine."""

    wrap_inline = staticmethod(fast_paths.watch_inline)

    def call_failed(self, request: Request, reason: str) -> None:
        if title := message_events.KEY_REQUESTS.get(request):
            text = call_text(title, request.handler.name, request.arguments)
            text += f" failed: {reason}"
            sim.record(sim.running.name, "failure", text, subject=title)
        elif request.caller is not None:
            sim.record(sim.running.name, "failure", f"{message_text(request)} failed: {reason}")

    def call_rejected(self, process: Pid, service: str, reason: str) -> None:
        name = service.removeprefix("Main.")
        record("failure", f"a call of {name} at {process} failed: {reason}")


@patches.each_copy("meshrt.process.core.process")
def _observe_processes(_module: object) -> None:
    from meshrt.process.core.process import OBSERVERS

    OBSERVERS.append(_ProcessRecorder())


@patches.each_copy("meshrt.process.behaviours.service")
def _observe_calls(_module: object) -> None:
    from meshrt.process.behaviours.service import CALL_OBSERVERS

    CALL_OBSERVERS.append(_CallRecorder())


def _unread_text(process: Process) -> str:
    messages = [*process.skipped, *process.mailbox]
    listed = [*map(message_text, messages[:_LISTED])]
    if len(messages) > _LISTED:
        listed.append("…")
    return f"{len(messages)} unread message{'s' if len(messages) > 1 else ''}: {', '.join(listed)}"


@on_kill
def _trace_crash(incarnation: Incarnation) -> None:
    incarnation.enter()
    try:
        from meshrt.process.api import PROCESSES

        for text, position in filter(None, map(_interrupted_work, PROCESSES.values())):
            sim.record(incarnation.name, "lost", text, position=position)
    finally:
        if sim.current is not None:
            sim.current.enter()
    node_events.record_crash(incarnation)


def _interrupted_work(process: Process) -> tuple[str, Position] | None:
    """Describe a process that dies with its machine. Return None if nothing of note is lost."""
    from meshrt.process.api import scheduler

    timers = scheduler.timers.by_receiver.get(process, ())
    if not (process.unread or timers) and process is scheduler.main:
        return None
    from meshrt.process.observe.process_info import position

    function, file, line = position(process)
    if not function:
        return None
    losses = [_unread_text(process)] if process.unread else []
    if timers:
        losses.append(f"{len(timers)} pending timer{'s' if len(timers) > 1 else ''}")
    title = title_of(process)
    text = f"{title} loses its state" if title else f"the process {process} died in {function}"
    return text + (f" with {' and '.join(losses)}" if losses else ""), (file, line)
