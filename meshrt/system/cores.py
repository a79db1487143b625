"""The CPU cores and memory that a program may use. See sched_setaffinity(2) and cgroups(7)."""

import math
import os
from collections.abc import Callable, Iterator

from meshrt.system import settings
from meshrt.system.os_processes import read_text

# The mount points of each hierarchy. A sandbox may provide them without listing them as mounts.
_USUAL_MOUNTS = {
    "cpu": ("/sys/fs/cgroup/cpu", "/sys/fs/cgroup/cpu,cpuacct"),
    "memory": ("/sys/fs/cgroup/memory",),
    "": ("/sys/fs/cgroup",),
}
# The files of each controller, in cgroup versions 1 and 2.
_LIMIT_FILES = {
    "cpu": (("cpu.cfs_quota_us", "cpu.cfs_period_us"), ("cpu.max",)),
    "memory": (("memory.limit_in_bytes",), ("memory.max",)),
}


def usable_cores() -> int:
    """Return `MESH_CORES`, or else `allowed_cores()`."""
    return settings.CORES.get() or allowed_cores()


def allowed_cores() -> int:
    """Return the number of cores that the OS allows this OS process.

    That is the smaller of its CPU affinity, which reflects a cpuset, and its cgroup's CPU limit.
    """
    if hasattr(os, "sched_getaffinity"):
        return min([len(os.sched_getaffinity(0)), *cgroup_limits(read_text)])
    return os.cpu_count() or 1


def cgroup_limits(read: Callable[[str], str]) -> Iterator[int]:
    """Yield the CPU limits of this OS process's cgroup and its ancestors, in both versions.

    A limit is rounded to the nearest number of cores, and is at least 1. `read` returns the text of
    a file, or "" if the file is unreadable.
    """
    for words in _limit_files(read, "cpu"):
        # An unlimited group has the quota `max` or -1.
        match words:
            case [quota, period] if (quota + period).isdecimal() and int(period):
                yield max(1, math.floor(int(quota) / int(period) + 0.5))


def usable_memory(read: Callable[[str], str] = read_text) -> int:
    """Return the bytes of physical memory, or the limit of the cgroup if that is lower."""
    texts = map("".join, _limit_files(read, "memory"))
    limits = [int(text) for text in texts if text.isdecimal()]
    return min([os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE"), *limits])


def _limit_files(read: Callable[[str], str], controller: str) -> Iterator[list[str]]:
    """Yield the words of a controller's limit in the cgroup and in each of its ancestors."""
    memberships, mountinfo = read("/proc/self/cgroup"), read("/proc/self/mountinfo")
    # Version 2 has one hierarchy, whose name is empty.
    for hierarchy, names in zip((controller, ""), _LIMIT_FILES[controller], strict=True):
        group = _group(memberships, hierarchy)
        usual = [("/", mount_point) for mount_point in _USUAL_MOUNTS[hierarchy]]
        for root, mount_point in dict.fromkeys(_mounts(mountinfo, hierarchy) + usual):
            for directory in _directories(group, root, mount_point):
                yield " ".join(read(f"{directory}/{name}") for name in names).split()


def _group(memberships: str, hierarchy: str) -> str:
    """Return the path of the cgroup, from lines of the form `ID:CONTROLLERS:PATH`."""
    for line in memberships.splitlines():
        controllers, _, path = line.partition(":")[2].partition(":")
        if hierarchy in controllers.split(","):
            return path
    return "/"


def _mounts(mountinfo: str, hierarchy: str) -> list[tuple[str, str]]:
    """Return the root and the mount point of each mount of a hierarchy. See proc(5)."""
    mounts = []
    for line in mountinfo.splitlines():
        match line.split():
            case [_, _, _, root, mount_point, *_, "-", kind, _, options]:
                is_named = kind == "cgroup" and hierarchy in options.split(",")
                if is_named if hierarchy else kind == "cgroup2":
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
