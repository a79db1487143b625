"""Confirmation, progress and interruption of the actions that change the store."""

import argparse
import signal
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Final

from meshc.cli.output.reports import Rejected, Report, as_text
from meshc.cli.output.text import try_write
from meshrt.durable.store.interface import StoreError
from meshrt.durable.store.pace import Progress
from meshrt.durable.store.tables import SqlStore

# The seconds between two lines of progress.
_PROGRESS_INTERVAL: Final = 2.0


class Interrupted(Exception):
    """An action that a signal has stopped. `status` is the exit status."""

    def __init__(self, text: str, number: int) -> None:
        super().__init__(text)
        self.status = 128 + number


def show(preview: Report, options: argparse.Namespace) -> Report:
    """Print the preview of a change, and return the part that the final report must still have."""
    if options.json:
        return preview
    try_write(as_text(preview))
    return {}


async def confirm(
    store: SqlStore, preview: Report, question: str, options: argparse.Namespace
) -> None:
    """Ask about a preview that `show` has received, unless `--yes` is given. Raises `Rejected`."""
    if options.yes:
        return
    # The server may close an idle connection while the user reads. The store reconnects.
    await store.aclose()
    if not all(stream is not None and stream.isatty() for stream in (sys.stdin, sys.stderr)):
        raise Rejected("nothing was changed. Pass --yes to confirm without a terminal")
    if options.json or not sys.stdout.isatty():
        _write(as_text(preview))
    _write(f"{question} [y/N] ")
    try:
        reply = sys.stdin.readline()
    except OSError, UnicodeError:
        reply = ""
    except KeyboardInterrupt:
        _write("\n")
        raise Interrupted("nothing was changed", signal.SIGINT) from None
    if reply.strip().lower() not in ("y", "yes"):
        raise Rejected("nothing was changed")


class Meter:
    """The progress of a phase. `text` describes it, with `{}` for the number of rows.

    Attributes:
        count: The number of rows that are done.
    """

    def __init__(self, text: str) -> None:
        self._text = text
        self.count = 0
        self._shown_at = time.monotonic()

    def __str__(self) -> str:
        text = self._text.replace("{} rows", "{} row") if self.count == 1 else self._text
        return text.format(self.count)

    def update(self, count: int) -> None:
        """Record the number of rows, and print it if the phase takes long."""
        self.count, now = count, time.monotonic()
        if now - self._shown_at >= _PROGRESS_INTERVAL:
            self._shown_at = now
            _write(f"{self}…\n")


@contextmanager
def changing(meter: Meter) -> Iterator[Progress]:
    """Yield a progress function that raises `Interrupted` after SIGINT, SIGTERM or SIGHUP.

    The action thus stops between two statements, knows what it has changed, and can clean up.
    A second signal of the same kind stops it at once.
    """
    received: list[int] = []

    def receive(number: int, _frame: object) -> None:
        received.append(number)
        signal.signal(number, signal.SIG_DFL)

    def progress(count: int) -> None:
        meter.update(count)
        if received:
            raise Interrupted("", received[0])

    try:
        with _handling_signals(receive):
            yield progress
    except Interrupted:
        raise Interrupted(f"interrupted: {meter}", received[0]) from None
    except StoreError as error:
        raise Rejected(f"{error} ({meter} before this error)") from None


@contextmanager
def all_or_nothing(outcome: str) -> Iterator[Callable[[], None]]:
    """Stop a blocking action at once on SIGINT, SIGTERM or SIGHUP, and raise `Interrupted`.

    `outcome` describes the state after the action has cleaned up. The action calls the yielded
    function before its last step, which then finishes in spite of one signal.
    """
    received: list[int] = []
    is_finishing = False

    def receive(number: int, _frame: object) -> None:
        received.append(number)
        signal.signal(number, signal.SIG_DFL)
        if not is_finishing and len(received) == 1:
            # psycopg cancels its statement after this exception, and Mesh code never catches it.
            raise KeyboardInterrupt

    def finish() -> None:
        nonlocal is_finishing
        is_finishing = True

    try:
        with _handling_signals(receive):
            yield finish
    except KeyboardInterrupt:
        raise Interrupted(f"interrupted: {outcome}", [*received, signal.SIGINT][0]) from None


@contextmanager
def _handling_signals(receive: Callable[[int, object], None]) -> Iterator[None]:
    numbers = signal.SIGINT, signal.SIGTERM, signal.SIGHUP
    # `nohup` makes the command ignore SIGHUP.
    handled = [number for number in numbers if signal.getsignal(number) != signal.SIG_IGN]
    previous = {number: signal.signal(number, receive) for number in handled}
    try:
        yield
    finally:
        for number, handler in previous.items():
            signal.signal(number, handler)


def _write(text: str) -> None:
    # A closed terminal must not keep the action from cleaning up.
    with suppress(OSError):
        sys.stderr.write(text)
        sys.stderr.flush()
