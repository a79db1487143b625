"""A minimal init, for a program that starts as process 1 of a container.

Linux treats process 1 of a PID namespace specially (see pid_namespaces(7)): it inherits all
orphans, and it ignores every signal for which it has no handler. The program therefore runs in a
child, where signals have their usual effect. Because process 1 does the reaping, it cannot take the
exit status of a subprocess for which the program waits.
"""

from __future__ import annotations

import os
import signal
import sys

# `si_code` of a signal that the kernel has generated, as it does for a terminal.
_SI_KERNEL = 0x80


def fork_under_init() -> None:
    """Fork, and return in the child. Call this in process 1, before it starts a thread.

    The parent forwards signals to the child and reaps orphans. It exits with the status of the
    child, or with 128 + N if signal N has killed the child.
    """
    # The kernel queues a blocked signal even for process 1.
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
    # If SIGCHLD were ignored, the kernel would discard the child's exit status.
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    try:
        child = os.fork()
    except OSError as error:
        sys.exit(f"error: process 1 cannot start the program: {error.strerror}")
    if child:
        os._exit(_supervise(child))
    # A signal to a shared process group would arrive twice, and the second aborts the graceful
    # shutdown. However, only the foreground group can read from a terminal.
    if not _has_terminal():
        os.setpgid(0, 0)
    signal.pthread_sigmask(signal.SIG_SETMASK, mask)


def _supervise(child: int) -> int:
    """Forward signals and reap orphans until `child` exits. Return the status to exit with."""
    assert sys.platform == "linux"
    while True:
        info = signal.sigwaitinfo(signal.valid_signals())
        if info.si_signo == signal.SIGCHLD:
            while (exited := os.waitpid(-1, os.WNOHANG))[0]:
                if exited[0] == child:
                    code = os.waitstatus_to_exitcode(exited[1])
                    return code if code >= 0 else 128 - code
        # A terminal sends Ctrl-C to the child as well, but a hangup only to the session leader.
        elif info.si_code != _SI_KERNEL or info.si_signo == signal.SIGHUP:
            os.kill(child, info.si_signo)


def _has_terminal() -> bool:
    try:
        os.close(os.open("/dev/tty", os.O_RDONLY | os.O_NONBLOCK))
    except OSError:
        return False
    return True
