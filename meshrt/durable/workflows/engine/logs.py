"""The names of runs in logs, crash reports and `meshc observe`, and the log of their failures."""

from functools import partial
from threading import get_ident
from time import monotonic
from typing import Any, Final

from meshrt.durable.entities.interface.runtime import failure_log
from meshrt.durable.workflows.rules.record import (
    Address,
    is_clustered_work,
    short_name,
    source_name,
)
from meshrt.process.behaviours.job import owners
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.providers import PROVIDERS
from meshrt.system import log
from meshrt.system.redaction import abbreviate

_MAX_ID_LENGTH: Final = 200

# The run of each executor and of each step's process, the name of the step or "", and its attempt.
_labels: Final[dict[object, tuple[Address, str, int]]] = per_run({})

# Each kind of failure has its own limit, so that timeouts cannot hide a blocked run.
_failure_logs: Final[dict[str, failure_log.FailureLog]] = per_run({})


def title(address: Address, step: str = "") -> str:
    """Return the name of a run, or of one of its steps, in a message."""
    run = f"the run `{abbreviate(address.id, _MAX_ID_LENGTH)}` of {source_name(address.type)}"
    return f"the step `{source_name(step)}` in {run}" if step else run


def label(process: Process, address: Address, step: str = "", attempt: int = 0) -> None:
    """Record that a process works for a run until it exits. So do the jobs that it starts."""
    if not is_clustered_work(address.type):
        _labels[process] = address, step, attempt
        process.at_exit(_labels.pop)


def write_failure(level: str, kind: str, address: Address, text: str) -> None:
    """Log `text` about a run, or only count it if its workflow has had too many such lines.

    `kind` names the failures in the line that reports their number, such as `blocked runs`.
    """
    if kind not in _failure_logs:
        write = partial(log.write, level, logger="mesh.workflows")
        _failure_logs[kind] = failure_log.FailureLog(write, kind, "meshc workflows list")
    failures = _failure_logs[kind]
    name = source_name(address.type)
    now = monotonic()
    if (count := failures.count(name, now)) == 1:
        due = now + failure_log.INTERVAL
        scheduler.timers.start(due, lambda _timer: failures.flush(due))
    if count <= failure_log.LINES:
        log.report(level, "mesh.workflows", text, fields=_fields_of(address))


def _label_of(process: Any) -> tuple[Address, str, int] | None:
    return next((_labels[p] for p in (process, *owners(process)) if p in _labels), None)


def _title_of(process: Process | None) -> str:
    labels = _label_of(process)
    return "" if labels is None else title(*labels[:2])


def _fields_of(address: Address) -> dict[str, Any]:
    return {"workflow": short_name(address.type), "workflow_run": address.id}


def _log_fields() -> dict[str, Any]:
    # Another thread has nothing to do with the process that happens to be running.
    if get_ident() != scheduler.thread or (labels := _label_of(scheduler.running)) is None:
        return {}
    address, step, attempt = labels
    step_fields = {"workflow_step": short_name(step), "workflow_attempt": attempt} if step else {}
    return _fields_of(address) | step_fields


log.CONTEXT["workflow"] = _log_fields
PROVIDERS.title_of = _title_of
