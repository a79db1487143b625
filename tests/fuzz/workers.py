"""Worker processes and progress reports for the fuzzers."""

import multiprocessing
import signal
import sys
import time
from collections.abc import Callable, Iterable, Iterator


def in_parallel[Task, Result](
    function: Callable[[Task], Result], tasks: Iterable[Task], jobs: int
) -> Iterator[Result]:
    """Run the tasks in `jobs` OS processes and yield their results in order of completion."""
    if jobs == 1:
        yield from map(function, tasks)
        return
    # Workers inherit the signal mask, so only the parent handles Ctrl-C. It then terminates them.
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
    with multiprocessing.get_context("fork").Pool(jobs) as pool:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGINT])
        yield from pool.imap_unordered(function, tasks)


class Progress:
    """A progress line on standard error for a run of `total` inputs."""

    def __init__(self, total: int) -> None:
        self._total = total
        self._begin = self._last_report = time.monotonic()

    def report(self, done: int, failed: int) -> None:
        """Print the line, at most every second on a terminal and every 15 seconds otherwise."""
        is_terminal = sys.stderr.isatty()
        if time.monotonic() - self._last_report > (1 if is_terminal else 15):
            self._last_report = time.monotonic()
            left = (self._last_report - self._begin) / done * (self._total - done)
            start, stop = ("\r\x1b[K", "") if is_terminal else ("", "\n")
            line = f"{done:,}/{self._total:,} inputs, {failed} failed, {left:.0f} s left"
            print(start + line, end=stop, file=sys.stderr, flush=True)
