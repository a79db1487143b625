"""The number of CPU cores that a program may use. See sched_setaffinity(2) and cgroups(7)."""

from __future__ import annotations

import math
import os
from collections.abc import Callable, Iterator

from meshrt.system import settings

# The root and the mount point of each hierarchy, by cgroup version. A sandbox may provide these
# directories without listing them as mounts.
_USUAL_MOUNTS = {
    1: [("/", "/sys/fs/cgroup/cpu"), ("/", "/sys/fs/cgroup/cpu,cpuacct")],
    2: [("/", "/sys/fs/cgroup")],
}
_LIMIT_FILES = {1: ("cpu.cfs_quota_us", "cpu.cfs_period_us"), 2: ("cpu.max",)}


def usable_cores() -> int:
    """Return `MESH_CORES`, or else the number of cores that the OS allows this OS process.

    That is the smaller of its CPU affinity, which reflects a cpuset, and its cgroup's CPU limit.
    """
    if count := settings.CORES.get():
        return count
    if hasattr(os, "sched_getaffinity"):
        return min([len(os.sched_getaffinity(0)), *cgroup_limits(_read)])
    return os.cpu_count() or 1


def cgroup_limits(read: Callable[[str], str]) -> Iterator[int]:
    """Yield the CPU limits of this OS process's cgroup and its ancestors, in both versions.

    A limit is rounded to the nearest number of cores, and is at least 1. `read` returns the text of
    a file, or "" if the file is unreadable.
    """
    memberships, mounts = read("/proc/self/cgroup"), read("/proc/self/mountinfo")
    for version, names in _LIMIT_FILES.items():
        group = _group(memberships, version)
        for root, mount_point in dict.fromkeys(_mounts(mounts, version) + _USUAL_MOUNTS[version]):
            for directory in _directories(group, root, mount_point):
                # An unlimited group has the quota `max` or -1.
                match " ".join(read(f"{directory}/{name}") for name in names).split():
                    case [quota, period] if (quota + period).isdecimal() and int(period):
                        yield max(1, math.floor(int(quota) / int(period) + 0.5))


def _group(memberships: str, version: int) -> str:
    """Return the path of the cgroup, from lines of the form `ID:CONTROLLERS:PATH`."""
    for line in memberships.splitlines():
        controllers, _, path = line.partition(":")[2].partition(":")
        if ("cpu" if version == 1 else "") in controllers.split(","):
            return path
    return "/"


def _mounts(mountinfo: str, version: int) -> list[tuple[str, str]]:
    """Return the root and the mount point of each mount that can have CPU limits. See proc(5)."""
    mounts = []
    for line in mountinfo.splitlines():
        match line.split():
            case [_, _, _, root, mount_point, *_, "-", kind, _, options]:
                has_cpu = kind == "cgroup" and "cpu" in options.split(",")
                if has_cpu if version == 1 else kind == "cgroup2":
                    mounts.append((_unescape(root), _unescape(mount_point)))
    return mounts


def _unescape(path: str) -> str:
    return path.replace(r"\040", " ").replace(r"\134", "\\")


def _directories(group: str, root: str, mount_point: str) -> list[str]:
    """Return the directories of `group` and its ancestors in a mount of the cgroup `root`."""
    names, prefix = ([name for name in path.split("/") if name] for path in (group, root))
    if names[: len(prefix)] != prefix or ".." in names[len(prefix) :]:
        return []
    names = names[len(prefix) :]
    return ["/".join([mount_point, *names[:depth]]) for depth in range(len(names) + 1)]


def _read(path: str) -> str:
    try:
        with open(path, "rb") as file:
            return os.fsdecode(file.read())
    except OSError:
        return ""
