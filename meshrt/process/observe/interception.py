"""Send interception: the only module that replaces `Process.send` or changes `FAST_SEND`.

Observation adds no cost to sending until a tool enables it. `mailbox_watch` replaces the delivery
of messages, and `message_trace` sees them before delivery. Both turn off the fast paths that bypass
`Process.send`, and both are removed at the end of the run. A simulation observes `send` too, and
decides for each seed whether the fast paths stay on.
"""

from collections.abc import Callable
from typing import Any, Final

from meshrt.process.core.process import FAST_SEND, Process
from meshrt.process.core.run_state import per_run

Send = Callable[[Process, object], None]

_PLAIN_SEND: Final[Send] = Process.send
_PLAIN_SEND_ALL: Final = Process.send_all


class _Interceptors:
    """The functions that intercept `send` in this run."""

    __slots__ = ("deliver", "tap")

    def __init__(self) -> None:
        self.deliver: Send = _PLAIN_SEND
        self.tap: Send | None = None

    def clear(self) -> None:
        """Restore the original `send`."""
        self.deliver, self.tap = _PLAIN_SEND, None
        _apply()


_interceptors: Final = per_run(_Interceptors())

# Not per run: a debugger or a simulation may set these before the program starts.
_debugging = False
_observer: Send | None = None


def replace_delivery(deliver: Send) -> None:
    """Deliver messages with `deliver(process, message)` until the run ends."""
    _interceptors.deliver = deliver
    _apply()


def set_tap(tap: Send | None) -> None:
    """Call `tap(process, message)` before each delivery. None removes the tap."""
    _interceptors.tap = tap
    _apply()


def set_observer(observer: Send) -> None:
    """Call `observer(process, message)` in each `send`, in this run and all later ones.

    The fast paths stay on, and the observer does not see their messages.
    """
    global _observer
    _observer = observer
    _apply()


def disable_fast_send() -> None:
    """Turn off the fast paths for the rest of this OS process.

    A debugger cannot park a handler that runs on the stack of its caller."""
    global _debugging
    _debugging = True
    _apply()


def _apply() -> None:
    tapped = _interceptors.tap is not None or _observer is not None
    send: Any = _tapped_send if tapped else _interceptors.deliver
    is_fast = _interceptors.tap is None and _interceptors.deliver is _PLAIN_SEND and not _debugging
    send_all: Any = _PLAIN_SEND_ALL if is_fast else _send_each
    Process.send = send  # type: ignore[method-assign]
    Process.send_all = send_all  # type: ignore[method-assign]
    FAST_SEND[:] = [None] if is_fast else []


def _tapped_send(process: Process, message: object) -> None:
    if _observer is not None:
        _observer(process, message)
    # A caller may still hold this function as a bound method after the tap was removed.
    if _interceptors.tap is not None:
        _interceptors.tap(process, message)
    _interceptors.deliver(process, message)


def _send_each(process: Process, messages: tuple[Any, ...]) -> None:
    for message in messages:
        process.send(message)
