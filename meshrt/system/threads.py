"""The runtime's threads in a Python host: whether one can start, and whether a caller can wait.

Each of these cases would otherwise hang the caller forever.
"""

import sys
import threading
from concurrent.futures import Future
from typing import Any, Final

_EXITING: Final = (
    "Python is exiting, and no longer runs Mesh's threads. Make the call before the end of the "
    "program, for example in a `finally` block, and not in `__del__`"
)


class _Role(threading.local):
    is_client = False


ROLE: Final = _Role()
"""The role of the current thread. `is_client` is true in the thread of a client's connection."""


class ReentrantFuture[T](Future[T]):
    """A future whose caller may make another call from a signal handler or a finalizer.

    These can interrupt `Future.result` while it holds the future's lock. The thread that completes
    the future would then wait for that lock, and never answer the second call.
    """

    def __init__(self) -> None:
        super().__init__()
        self._pending = threading.Lock()
        self._pending.acquire()
        self._is_finished = False
        self.add_done_callback(ReentrantFuture._release)

    def _release(self: Any) -> None:
        self._is_finished = not self.cancelled()
        self._pending.release()

    def cancelled(self) -> bool:
        """Return whether the future was cancelled. In a done callback, this needs no lock."""
        return not self._is_finished and super().cancelled()

    def result(self, timeout: float | None = None) -> T:
        """Return the result. Without a timeout, the future's lock is free until it is done."""
        if timeout is None:
            with self._pending:
                pass
        return super().result(timeout)


def check_thread_can_wait() -> None:
    """Raise RuntimeError if no other thread of the runtime could answer the current one."""
    if sys.is_finalizing():
        raise RuntimeError(_EXITING)
    if ROLE.is_client:
        # The garbage collector runs finalizers in whichever thread it interrupts.
        raise RuntimeError(
            "this thread runs the Mesh client, and cannot wait for a call. Do not call Mesh from "
            "`__del__` or from a weak reference's callback: put the work into a queue instead"
        )


def start_thread(thread: threading.Thread) -> None:
    """Start a thread that runs Trio. Raises RuntimeError, whose message says what to do."""
    if sys.is_finalizing():
        raise RuntimeError(_EXITING)
    if library := _patching_library():
        raise RuntimeError(
            f"{library} has replaced the threads or the `select` module, which Mesh needs. Use "
            "real threads, such as `gunicorn --worker-class gthread` or `celery --pool threads`"
        )
    try:
        thread.start()
    except RuntimeError as error:
        # Python starts no thread once the interpreter has begun to shut down.
        is_exiting = "shutdown" in str(error)
        advice = "Make the call before the program ends" if is_exiting else "Raise the thread limit"
        raise RuntimeError(f"Mesh cannot start its thread: {error}. {advice}") from None


def _patching_library() -> str | None:
    """Return the name of the library whose monkey-patching breaks Trio, if there is one."""
    gevent, eventlet = sys.modules.get("gevent.monkey"), sys.modules.get("eventlet.patcher")
    if gevent is not None and any(map(gevent.is_module_patched, ("threading", "select"))):
        return "gevent"
    if eventlet is not None and any(map(eventlet.is_monkey_patched, ("thread", "select"))):
        return "eventlet"
    return None
