"""Free TCP ports for servers in tests.

A port stays unbound until its server starts. A lock file keeps other tests on this machine from
choosing it in the meantime.
"""

import atexit
import errno
import fcntl
import os
import random
import socket
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

# Below the ephemeral port range, which the OS uses for outgoing connections.
_PORTS = range(20_000, 32_000)
_LOCKS = Path(tempfile.gettempdir()) / f"mesh-test-ports-{os.getuid()}"

_until_exit = ExitStack()
atexit.register(_until_exit.close)


def free_ports(count: int) -> list[int]:
    """Reserve `count` free ports until this OS process exits."""
    return _until_exit.enter_context(reserved_ports(count))


def consecutive_ports(count: int) -> list[int]:
    """Reserve `count` consecutive free ports until this OS process exits."""
    _LOCKS.mkdir(exist_ok=True)
    for first in random.SystemRandom().sample(_PORTS[:-count], 1000):
        ports = list(range(first, first + count))
        with ExitStack() as held:
            if all(_reserve(port, held) for port in ports):
                _until_exit.push(held.pop_all())
                return ports
    raise RuntimeError("no free ports")


@contextmanager
def reserved_ports(count: int) -> Iterator[list[int]]:
    """Reserve `count` free ports for the duration of the context."""
    _LOCKS.mkdir(exist_ok=True)
    found: list[int] = []
    with ExitStack() as held:
        # pytest seeds `random` identically in all workers.
        for port in random.SystemRandom().sample(_PORTS, 1000):
            if len(found) == count:
                break
            if _reserve(port, held):
                found.append(port)
        else:
            raise RuntimeError("no free ports")
        yield found


def _reserve(port: int, held: ExitStack) -> bool:
    """Lock `port` until `held` closes, and return whether it is available."""
    lock = held.enter_context(open(_LOCKS / str(port), "w"))  # noqa: SIM115
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return _is_free(port)


def _is_free(port: int) -> bool:
    """Return whether a server can bind `port` on any address, even without `SO_REUSEADDR`."""
    for family in (socket.AF_INET, socket.AF_INET6):
        try:
            with socket.socket(family) as sock:
                sock.bind(("", port))
        except OSError as error:
            if error.errno == errno.EADDRINUSE:
                return False
    return True
