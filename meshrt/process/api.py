"""The names of the actor runtime that generated code and the standard library import.

`compiler.md` and `runtime.md` in docs/internals describe the contract with generated code.
"""

from meshrt.process.core import spawning
from meshrt.process.core.instrument import preemption_point
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import (
    NULL_PID,
    PROCESSES,
    TIMEOUT,
    Process,
    current,
    local,
)
from meshrt.process.core.reason import ExitSignal, Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import FUNCTIONS, register_functions, start_value, terminating
from meshrt.process.core.suspending import Suspending

# Compiled code calls these. The runtime imports the originals, after which it is not preempted.
spawn = preemption_point(spawning.spawn)
spawn_link = preemption_point(spawning.spawn_link)
spawn_value = preemption_point(spawning.spawn_value)
spawn_value_link = preemption_point(spawning.spawn_value_link)

__all__ = [
    "FUNCTIONS",
    "NULL_PID",
    "PROCESSES",
    "TIMEOUT",
    "ExitSignal",
    "Pid",
    "Process",
    "Reason",
    "Suspending",
    "current",
    "local",
    "register_functions",
    "scheduler",
    "spawn",
    "spawn_link",
    "spawn_value",
    "spawn_value_link",
    "start_value",
    "terminating",
]
