"""The trace lines of the requests to runs and of their replies, whose fields are serialized.

The functions import the running machine's copy of the runtime. `show` prints a sequence of values.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Any, Final

from meshrt.values import INT_MAX

Show = Callable[[Iterable[object]], str]

# The handlers that reply with the record of a run.
_READS: Final = ("status", "result", "await", "claim")


def is_routine(handler: str) -> bool:
    """Return whether a report can leave out the commits of a handler, which only serves others."""
    return handler in ("claim", "subscribe", "notify", "notify_page", "grant", "forget_crashes")


def request_text(handler: str, arguments: tuple[Any, ...], show: Show) -> str:
    """Describe a request. The result follows the name of the run, as in `.signal(approval, 1)`."""
    if handler == "start":
        return f".start({show(_decoded(arguments[2], is_sequence=True))})"
    if handler == "signal":
        return f".signal({arguments[0].rpartition(' :: ')[0]}, {show(_decoded(arguments[1]))})"
    if handler == "lose":
        return ": its executor is gone"
    if handler == "wake":
        return ": its timer fires"
    if handler != "advance":
        return f".{handler}()"
    from meshrt.workflows.rules.lifecycle import Progress

    progress, command, options = arguments
    outcomes = [_entry_text(data, show) for data in Progress(*progress).entries]
    return ": " + "; ".join([*outcomes, _command_text(command, options, show)])


def reply_text(handler: str, reply: Any, show: Show) -> str:
    """Describe the reply to a request."""
    if handler == "advance":
        return str(reply[0])
    if handler not in _READS or not reply:
        return show((reply,))
    from meshrt.workflows.rules.record import BLOCKED, Record

    record = Record(*reply)
    if record.result:
        return f"{record.state} with {show(_decoded(record.result))}"
    text = f"{record.state} at {record.pending}" if record.pending else record.state
    return f"{text}: {record.error}" if record.state == BLOCKED else text


def _entry_text(data: bytes, show: Show) -> str:
    from meshrt.workflows.rules.journal import CANCELLED, Entry

    entry = Entry.decode(data)
    value = "" if entry.outcome == CANCELLED else f" {show(_decoded(entry.data))}"
    return f"{entry.operation} {entry.outcome}{value}"


def _command_text(command: str, options: tuple[Any, ...], show: Show) -> str:
    from meshrt.workflows.rules.journal import Operation

    match command, *options:
        case "begin", operation, *_:
            return f"begin {Operation(*operation)}"
        case "wait", operation, ms, *_:
            limit = "without a timeout" if ms == INT_MAX else f"for up to {ms} ms"
            return f"{Operation(*operation)} {limit}"
        case "retry", error, ms:
            return f"retry in {ms} ms: {error}"
        case "restart", bytes(data):
            return f"tail call with ({show(_decoded(data, is_sequence=True))})"
        case "finish", None:
            return "finish as cancelled"
        case "finish", bytes(data):
            return f"return {show(_decoded(data))}"
        case _, str(error) if error:
            return f"{command}: {error}"
    return command.replace("_", " ")


def _decoded(data: bytes, *, is_sequence: bool = False) -> Iterator[object]:
    # This is a generator, so that `show` handles data that cannot be decoded.
    from meshrt.entities.rules.serialization import decode_term

    value = decode_term(data)
    yield from value if is_sequence else (value,)
