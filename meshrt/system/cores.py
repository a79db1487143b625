"""The number of CPU cores that a program may use."""

from __future__ import annotations

import os
import sys

from meshrt.system import settings


def usable_cores() -> int:
    """Return `MESH_CORES`, or else the number of cores that the OS allows this OS process."""
    if count := settings.CORES.get():
        return count
    if hasattr(os, "sched_getaffinity"):
        return min(len(os.sched_getaffinity(0)), _quota())
    return os.cpu_count() or 1


def _quota() -> int:
    """Return the CPU limit of this OS process's cgroup in cores, as set by containers."""
    try:
        with open("/sys/fs/cgroup/cpu.max") as file:
            quota, period = file.read().split()
        return max(1, round(int(quota) / int(period)))
    except (OSError, ValueError):
        return sys.maxsize
