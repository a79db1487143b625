"""The deferral of SIGUSR2, which requests a rolling restart, while a program is being loaded.

By default the signal kills an OS process. A deployment script cannot tell when the launcher has
installed its handler, so every entry point that may become a launcher calls `defer` before it reads
the program. The shell scripts that start Python ignore the signal. That loses no request, because
the program is read afterwards.
"""

# Every program imports this module, and `signal` would import `enum`.
import _signal  # type: ignore[import-not-found]

_deferred: list[int] = []


def _record(number: int, _frame: object) -> None:
    _deferred.append(number)


def defer() -> None:
    """Record SIGUSR2 from now on. Does nothing on Windows, or outside of the main thread."""
    try:
        _signal.signal(_signal.SIGUSR2, _record)
    except AttributeError, ValueError:
        return


def take_deferred() -> bool:
    """Return whether the signal has been recorded since the last call."""
    has_arrived = bool(_deferred)
    _deferred.clear()
    return has_arrived


def stop_deferring() -> None:
    """Restore the default action after `defer`, because the program has no launcher."""
    try:
        if _signal.getsignal(_signal.SIGUSR2) is _record:
            _signal.signal(_signal.SIGUSR2, _signal.SIG_DFL)
    except AttributeError, ValueError:
        return
