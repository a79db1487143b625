"""Process introspection: the status and source location of a process."""

import sys
from collections.abc import Iterator
from math import inf
from types import FrameType
from typing import Any

from meshrt.process.behaviours.definitions import key_title
from meshrt.process.behaviours.service import WATCH_PREFIX, Server, StopHandler
from meshrt.process.core.entry_points import code_of
from meshrt.process.core.key_pid import KeyPid, passive_keys
from meshrt.process.core.key_role import key_role
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NAMES, PROCESSES, Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.scheduling.thread_pool import Call
from meshrt.system.crash.report import is_part, title


def live_pids() -> list[Pid]:
    """Return the result of `Process.list`. No process starts or exits during the call."""
    pids: list[Pid] = [process.key_pid or process for process in PROCESSES.values()]
    return [*pids, *(key.pid for key in passive_keys())]


def information(pid: Pid) -> list[tuple[str, str]]:
    """Return the fields of `Process.info` as pairs of strings.

    A remote or exited process has only `pid` and `status`.
    """
    if not isinstance(pid, Process):
        return [("pid", str(pid)), ("status", pid.status if isinstance(pid, KeyPid) else "remote")]
    if not pid.alive:
        return [("pid", str(pid)), ("status", "ended")]
    function, file, line = position(pid)
    limit = getattr(pid.mailbox, "limit", inf)
    return [
        ("pid", str(pid.key_pid or pid)),
        ("status", status(pid)),
        ("mailbox", str(pid.unread)),
        ("limit", "none" if limit == inf else str(limit)),
        ("dropped", str(getattr(pid.mailbox, "dropped", 0))),
        ("links", _listing(pid.links)),
        ("monitors", _listing([target for _, target, _ in pid.held_monitors()])),
        ("watchers", _listing(pid.watchers)),
        ("names", ", ".join(NAMES.of(pid))),
        ("label", getattr(pid, "label", "") or key_title(pid)),
        ("function", function),
        ("file", file),
        ("line", str(line)),
    ]


def _listing(pids: list[Pid]) -> str:
    return ", ".join(sorted(str(pid.key_pid or pid) for pid in pids))


def status(process: Process) -> str:
    """Return the status of a live process.

    It is `running`, `starting`, `receiving`, `waiting` (sleeping or awaiting a reply), `operating`
    (in file or socket I/O), `computing` (preempted), `ending` or `runnable`.
    """
    if process is scheduler.running:
        return "running"
    if process.exit_reason is not None:
        return "ending"
    if process.start is not None:
        # A key that has moved gets its process only on demand, which a program must not notice.
        key = key_role(process)
        is_woken = key is not None and key.has_state and not process.unread
        return "receiving" if is_woken else "starting"
    if process.waiting:
        return "receiving"
    if process.awaiting is not None:
        return process.awaiting.site.status if isinstance(process.awaiting, Call) else "waiting"
    if process.operation is not None:
        return "operating"
    return "computing" if process in scheduler.background else "runnable"


def position(process: Process) -> tuple[str, str, int]:
    """Return the function, file and line of the process's innermost Mesh frame.

    An idle service has no such frame, so its name and the line of its first handler are returned.
    The result is `("", "", 0)` for a process that runs no user code.
    """
    if process.start is not None:
        code = code_of(*process.start)
        return ("", "", 0) if code is None else (title(code), code.co_filename, code.co_firstlineno)
    if process is scheduler.running:
        frame = _innermost(sys._getframe())
    elif process.parked_frame is not None:
        frame = _innermost(process.parked_frame)
    else:
        frame = next(reversed([*_waiting(process)]), None)
    if frame is None:
        return _of_service(process)
    function_frame: FrameType | None = frame
    while function_frame is not None and is_part(function_frame.f_code):
        function_frame = function_frame.f_back
    function_frame = function_frame or frame
    return (
        title(function_frame.f_code, function_frame.f_lineno),
        frame.f_code.co_filename,
        frame.f_lineno,
    )


def frames(process: Process) -> list[FrameType]:
    """Return the Mesh frames of a process that is not running, innermost first."""
    if process.start is not None or not process.alive:
        return []
    frame = process.parked_frame
    if frame is None:
        return [*_waiting(process)][::-1]
    mesh_frames = []
    while frame := _innermost(frame):
        mesh_frames.append(frame)
        frame = frame.f_back
    return mesh_frames


def stack(process: Process, limit: int) -> list[dict[str, Any]]:
    """Return the `function`, `file` and `line` of the innermost `limit` calls of a process."""
    calls = []
    line = 0
    for frame in frames(process):
        # A part of a function has the line, and its caller has the name.
        code, line = frame.f_code, line or frame.f_lineno
        if not is_part(code):
            name = title(code, frame.f_lineno)
            calls.append({"function": name, "file": code.co_filename, "line": line})
            line = 0
            if len(calls) == limit:
                break
    return calls


def _of_service(process: Process) -> tuple[str, str, int]:
    role = process.role
    handlers = role.service.handlers.values() if isinstance(role, Server) else ()
    codes = [
        each.function.__code__
        for each in handlers
        if not (isinstance(each, StopHandler) or each.full_name[1].startswith(WATCH_PREFIX))
    ]
    if not codes:
        return "", "", 0
    first = min(codes, key=lambda code: code.co_firstlineno)
    return title(first).rpartition(".")[0], first.co_filename, first.co_firstlineno


def _innermost(frame: FrameType | None) -> FrameType | None:
    while frame is not None and "__mesh__" not in frame.f_globals:
        frame = frame.f_back
    return frame


def _waiting(process: Process) -> Iterator[FrameType]:
    """Yield the Mesh frames of a suspended process, outermost first.

    This follows the chain of delegating coroutines and generators.
    """
    steps: Any = process.carrier.task.coro
    while steps is not None:
        frame = getattr(steps, "cr_frame", None) or getattr(steps, "gi_frame", None)
        if frame is not None and "__mesh__" in frame.f_globals:
            yield frame
        steps = getattr(steps, "cr_await", None) or getattr(steps, "gi_yieldfrom", None)
