"""Deadlock detection: the warning that `main` waits for something that can never happen.

`lifecycle` calls `warn_if_deadlocked` once, when `main` is waiting and the scheduler has no work,
timer or hold left. Only code outside the scheduler can then wake a process. If any such code may
exist, there is no warning, because a false alarm would be worse than a missing one.
"""

from meshrt.process.core.carrier import TASK_NAME
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.process.observe.process_info import position
from meshrt.system import log
from meshrt.system.loading.loader import python_setup
from meshrt.system.run_mode import RUN_MODE
from meshrt.values.preemption_marks import FOREIGN


def warn_if_deadlocked(main: Process) -> None:
    """Log the line at which `main` waits, unless something outside the scheduler may wake it."""
    _, file, line = position(main)
    if not file or _has_outside_sender():
        return
    if main.waiting:
        problem = "no process can ever send it a matching message"
        if main.unread:
            problem += f" (messages in its mailbox that match no arm: {main.unread})"
        advice = "Add an `after` arm, or monitor the process that should send the message"
    else:
        problem = "every other process is waiting too"
        advice = "Use a timeout, or send the message that the other process is waiting for"
    text = f"{file}:{line}: `main` waits forever, because {problem}. {advice}"
    log.report("warning", "mesh.runtime", text)


def _has_outside_sender() -> bool:
    # Python code can keep a pid or a callback for a thread or a signal handler of its own.
    has_python = bool(FOREIGN) or RUN_MODE.is_hosted or python_setup() is not None
    is_controlled = RUN_MODE.is_debugged or RUN_MODE.is_simulated or TEST_MODE.is_active
    # Any other task serves a connection, a store or a console.
    has_task = any(task.name != TASK_NAME for task in scheduler.nursery.child_tasks)
    return has_python or is_controlled or has_task
