"""Signals: SIGTERM reaches one machine, and `scheduling` takes the place of the timer signal.

`Sim.stop` calls the runtime's own handler, so the whole shutdown is the real one. Only
`ShutdownDeadline` and the watchdog for stalled output are off, because they guard against blocked
threads, which a simulation rejects.
"""

import signal
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext

from meshrt.sim import patches
from meshrt.sim.kernel import sim


@patches.each_copy("meshrt.process.lifecycle")
def _deliver_sigterm(module: object) -> None:
    @contextmanager
    def signals(handler: Callable[[int, None], None]) -> Iterator[None]:
        sim.running.terminate = lambda: handler(signal.SIGTERM, None)
        yield

    patches.replace(module, "_signals", signals)
    # These watchdogs need real time, and would act on the whole OS process.
    patches.replace(module, "discard_when_stalled", lambda: None)
    patches.replace(module, "_needs_deadline", lambda: False)


@patches.each_copy("meshrt.process.scheduling.preemption")
def _disable_timer_signal(module: object) -> None:
    patches.replace(module, "enabled", nullcontext)
