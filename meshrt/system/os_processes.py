"""Inspection of other OS processes through proc(5). Without it, all results are empty."""

import os
from collections.abc import Callable
from contextlib import suppress
from typing import Any, Final, NamedTuple

WORKER_LISTS: Final[list[Callable[[], dict[int, dict[str, Any]]]]] = []
"""Functions that return the `kind` of this OS process's workers by pid, and maybe their `calls`."""


class Usage(NamedTuple):
    """The resources that an OS process uses.

    Attributes:
        memory: The resident bytes, without mapped files.
        cpu_time: The CPU time of all threads, in seconds.
        is_runnable: Whether the main thread is running or waits for a core.
    """

    memory: int = 0
    cpu_time: float = 0.0
    is_runnable: bool = False


def usage_of(pid: int) -> Usage:
    """Return the usage of an OS process."""
    pages = read_text(f"/proc/{pid}/statm").split()
    status = read_text(f"/proc/{pid}/stat").rpartition(")")[2].split()
    if not (pages and status):
        return Usage()
    memory = (int(pages[1]) - int(pages[2])) * os.sysconf("SC_PAGE_SIZE")
    cpu_time = (int(status[11]) + int(status[12])) / os.sysconf("SC_CLK_TCK")
    return Usage(memory, cpu_time, status[0] == "R")


def descendants_of(pid: int) -> list[int]:
    """Return the children of an OS process, their children, and so on."""
    family = [pid]
    for parent in family:
        with suppress(OSError):
            for thread in os.listdir(f"/proc/{parent}/task"):
                family += map(int, read_text(f"/proc/{parent}/task/{thread}/children").split())
    return family[1:]


def read_text(path: str) -> str:
    """Return the text of a file of the kernel, or "" if it is unreadable."""
    try:
        with open(path, "rb", buffering=0) as file:
            return os.fsdecode(file.read())
    except OSError:
        return ""
