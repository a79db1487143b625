"""The OS processes of this machine, from Linux's `/proc`. Elsewhere there seem to be none."""

from pathlib import Path


def status_fields(pid: int) -> list[str]:
    """Return the fields of `/proc/PID/stat` from the state on, or none if the process is gone."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except OSError:
        return []


def is_running(pid: int) -> bool:
    """Return whether a process exists and is not a zombie."""
    return status_fields(pid)[:1] not in ([], ["Z"])


def descendants(*pids: int) -> set[int]:
    """Return the descendants of processes."""
    # Not every kernel has `/proc/PID/task/TID/children`.
    everyone = (int(path.name) for path in Path("/proc").glob("[0-9]*"))
    parents = {pid: int(fields[1]) for pid in everyone if (fields := status_fields(pid))}
    found: set[int] = set()
    generation = set(pids)
    while generation := {pid for pid, parent in parents.items() if parent in generation} - found:
        found |= generation
    return found
