"""Python context managers that do not block other processes.

`__enter__` and `__exit__` run in the process's pinned thread, and the body runs in the process.
"""

from collections.abc import Callable, Generator
from contextlib import AbstractContextManager
from typing import Any, Final

from outcome import capture

from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import begin_thread_work
from meshrt.process.core.reason import ExitSignal
from meshrt.process.core.suspending import call
from meshrt.python.calls.awaitables import to_manager
from meshrt.python.calls.thread import CallSite, in_thread, worker_of
from meshrt.python.exception_mapping import own_panic
from meshrt.values.preemption_marks import preemptible_in_callback

_site: Final = CallSite(True)


@preemptible_in_callback
def run_with_manager(
    me: Process,
    make: Callable[[], AbstractContextManager[Any]],
    convert: Callable[[Any], Any],
    body: Callable[[Any], Any],
) -> Generator[Any, Any, Any]:
    """Enter the manager from `make()`, and return the result of `body` for its converted value."""

    entered: list[AbstractContextManager[Any]] = []

    def enter() -> Any:
        manager = to_manager(make())
        value = manager.__enter__()
        entered.append(manager)
        return value

    def leave(failure: BaseException | None) -> None:
        for manager in entered:
            if failure is None:
                manager.__exit__(None, None, None)
            else:
                manager.__exit__(failure.__class__, failure, failure.__traceback__)

    worker, _ = worker_of(me, pins=True)
    try:
        value = yield from in_thread(me, _site, enter)
        try:
            result = yield from call(me, body, convert(value))
        except Exception as error:
            failure = own_panic(error)
            yield from in_thread(me, _site, lambda: leave(failure))
            raise failure from None
        yield from in_thread(me, _site, lambda: leave(None))
    except ExitSignal as signal:
        # An exiting process cannot wait, so queue `__exit__` after the thread's current call.
        reason = signal
        # No other process may take the thread, which needs this process's context variables.
        worker.abandoned = True
        worker.calls.put(lambda: capture(leave, reason))
        worker.calls.put(begin_thread_work(me))
        raise
    return result
