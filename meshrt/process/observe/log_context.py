"""The fields `pid`, `process` and `process_key` of log records."""

from threading import get_ident
from typing import Final

from meshrt.process.behaviours.definitions import definition
from meshrt.process.behaviours.service import Server
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import scheduler
from meshrt.system import log

# The number and the name of the process that logged last. Finding a name can walk the stack.
_last: Final[RunLocal[tuple[int, str]]] = RunLocal()


def install() -> None:
    """Add the running process to each log record."""
    log.CONTEXT["process"] = _running_process


def _running_process() -> dict[str, str]:
    process = scheduler.running
    if not isinstance(process, Process) or get_ident() != scheduler.thread:
        return {}
    if _last.value is None or _last.value[0] != process.number or not _last.value[1]:
        _last.value = process.number, definition(process)[1]
    name = "main" if process is scheduler.main else _last.value[1]
    pid = str(process.key_pid or process)
    fields = {"pid": pid, "process": name} if name else {"pid": pid}
    if isinstance(role := process.role, Server) and role.key is not None:
        fields["process_key"] = str(role.key)
    return fields
