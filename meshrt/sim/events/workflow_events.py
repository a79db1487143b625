"""The trace lines of the requests to runs and of their replies, whose fields are serialized.

The functions import the running machine's copy of the runtime.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from meshrt.sim.events.recording import show
from meshrt.values import INT_MAX

if TYPE_CHECKING:
    from meshrt.durable.workflows.rules.commands import Command


# The handlers that reply with the record of a run.
_READS: Final = ("status", "result", "await", "claim")


def is_routine(handler: str) -> bool:
    """Return whether a report can leave out the commits of a handler, which only serves others."""
    return handler in (
        "claim",
        "emit",
        "subscribe",
        "notify",
        "notify_page",
        "grant",
        "dismiss",
        "forget_crashes",
    )


def request_text(handler: str, term: object) -> str:
    """Describe a request. The result follows the name of the run, as in `.signal(approval, 1)`."""
    from meshrt.durable.workflows.rules.commands import Advance
    from meshrt.durable.workflows.rules.requests import SignalRun, StartRun

    if handler == "start":
        return f".start({show(_decoded(StartRun.from_term(term).arguments, is_sequence=True))})"
    if handler == "signal":
        signal = SignalRun.from_term(term)
        return f".signal({signal.name.rpartition(' :: ')[0]}, {show(_decoded(signal.data))})"
    if handler == "lose":
        return ": its executor is gone"
    if handler == "wake":
        return ": its timer fires"
    if handler != "advance":
        return f".{handler}()"
    advance = Advance.from_term(term)
    outcomes = [_entry_text(data) for data in advance.progress.entries]
    return ": " + "; ".join([*outcomes, _command_text(advance.command)])


def reply_text(handler: str, reply: object) -> str:
    """Describe the reply to a request."""
    from meshrt.durable.workflows.rules.commands import AdvanceReply
    from meshrt.durable.workflows.rules.record import BLOCKED, Record

    if handler == "advance":
        return AdvanceReply.from_term(reply).verdict
    if handler not in _READS or not reply:
        return show((reply,))
    record = Record.from_term(reply)
    if record.result and record.result.data:
        return f"{record.state} with {show(_decoded(record.result.data))}"
    text = f"{record.state} at {record.operation}" if record.operation else record.state
    return f"{text}: {record.error}" if record.state == BLOCKED else text


def _entry_text(data: bytes) -> str:
    from meshrt.durable.workflows.rules.journal import CANCELLED, Entry

    entry = Entry.decode(data)
    value = "" if entry.outcome == CANCELLED else f" {show(_decoded(entry.data))}"
    return f"{entry.operation} {entry.outcome}{value}"


def _command_text(command: Command) -> str:
    from meshrt.durable.workflows.rules import commands

    match command:
        case commands.Begin(operation):
            return f"begin {operation}"
        case commands.Wait(operation, ms):
            limit = "without a timeout" if ms == INT_MAX else f"for up to {ms} ms"
            return f"{operation} {limit}"
        case commands.Retry(error, ms):
            return f"retry in {ms} ms: {error}"
        case commands.Restart(data):
            return f"tail call with ({show(_decoded(data, is_sequence=True))})"
        case commands.Finish(None):
            return "finish as cancelled"
        case commands.Finish(bytes(data)):
            return f"return {show(_decoded(data))}"
        case (
            commands.Note(error)
            | commands.Retract(error)
            | commands.Fail(error)
            | commands.Refuse(error)
            | commands.Release(error)
            | commands.Postpone(error)
        ) if error:
            return f"{command.TAG}: {error}"
    return command.TAG.replace("_", " ")


def _decoded(data: bytes, *, is_sequence: bool = False) -> Iterator[object]:
    # This is a generator, so that `show` handles data that cannot be decoded.
    from meshrt.cluster.terms.stored import decode_term

    value = decode_term(data)
    yield from value if is_sequence else (value,)
