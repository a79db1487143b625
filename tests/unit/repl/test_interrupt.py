"""Ctrl-C in the REPL, whose signal handler can run between any two instructions."""

from collections.abc import Generator
from typing import Any

import trio

from meshc.cli.commands.repl import LocalEvaluator
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.program.startup import run


def test_interrupt_wakes_a_dispatcher_that_is_about_to_sleep() -> None:
    backend = LocalEvaluator()

    async def fail_if_stuck() -> None:
        await trio.sleep(10)
        scheduler.hooks.end(1)

    def main(me: Process) -> Generator[Any, Any]:
        check_lifetime = scheduler.hooks.check_lifetime

        # The dispatcher calls this hook after it has found its run queue empty.
        def interrupt_once() -> None:
            scheduler.hooks.check_lifetime = check_lifetime
            backend.interrupt()

        scheduler.hooks.check_lifetime = interrupt_once
        scheduler.nursery.start_soon(fail_if_stuck)
        backend.evaluator.process, backend.evaluator.running = me, True
        me.awaiting = object()
        try:
            yield
        finally:
            scheduler.hooks.end(0)

    assert run(main) == 0
