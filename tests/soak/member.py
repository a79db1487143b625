"""Launcher for `member.mpl` that adds test-only built-ins. Usage: python member.py NAME …"""

import random
import socket
import sys
from pathlib import Path
from typing import Any

from meshrt.library.functions import mesh
from scripts.benchmarks.memory import resident

PROGRAM = Path(__file__).parent / "member.mpl"


@mesh("Soak.random", "(Int, Int) -> Int")
def any_number(low: int, high: int) -> int:
    """Return a random integer from `low` to `high`, inclusive."""
    return random.randint(low, high)


@mesh("Soak.memory", "() -> Int")
def memory() -> int:
    """Return the resident memory of this OS process, in bytes."""
    return resident()


@mesh("Soak.text", "(Int) -> String")
def text(size: int) -> str:
    """Return a string of `size` bytes."""
    return "x" * size


@mesh("Soak.links", "(Pid) -> String")
def links(pid: Any) -> str:
    """Return a local pid and the pids linked to it, separated by commas."""
    return ",".join(map(str, [pid, *pid.links]))


@mesh("Soak.cut", "(String) -> Int")
def cut(name: str) -> int:
    """Break the connection to a node, as a network fault would. Return 0, or 1 if not connected."""
    from meshrt.cluster.node.api import program_node

    session = program_node().cluster.sessions.find(name)
    if session is None:
        return 1
    stream = session.connection._stream  # type: ignore[attr-defined]
    try:
        # Shut down the socket underneath TLS, without notifying the layers above it.
        socket.socket.shutdown(stream._socket, socket.SHUT_RDWR)
    except OSError:
        return 1
    return 0


def main() -> int:
    """Compile and run the program."""
    from meshc.build.pipeline import compile_program
    from meshc.build.program import ENTRY_MODULE
    from meshc.discovery import discover
    from meshrt.program.startup import start
    from meshrt.system.loading.loader import install

    program, _warnings = compile_program(discover(str(PROGRAM)))
    install(program.codes)
    return start(ENTRY_MODULE, uses_processes=program.uses_processes)


if __name__ == "__main__":
    sys.exit(main())
