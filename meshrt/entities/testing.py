"""`Entity.advance` and `Entity.restart`, which control the entities of a test."""

from __future__ import annotations

from collections.abc import Generator
from typing import Any, Final

from meshrt.entities import runtime
from meshrt.entities.rules.turn import RUNNING
from meshrt.process.core.entity_hooks import entity_hooks
from meshrt.process.core.process import Process
from meshrt.values.panic import Panic

# Stored times have 64 bits, and the runtime adds up to a day to the clock.
_LAST_TIME: Final = 2**62


def advance(me: Process, ms: int) -> Generator[Any, Any, None]:
    """Move the test's clock, and wait until no stored message is due.

    Panics if a stored message has failed since the last call. It has no caller that could notice.
    """
    _require_test(me, "Entity.advance")
    sandbox = runtime.sandbox()
    if not 0 <= ms <= _LAST_TIME - sandbox.time:
        raise Panic(f"`Entity.advance` cannot move the clock by {ms} ms")
    sandbox.time += ms
    if runtime.TYPES:
        driver = runtime.current_driver()
        driver.host.inbox.scanner.restart()
        yield from me.trio(
            driver.until,
            lambda: driver.host.inbox.is_idle and all(check() for check in driver.idle_checks),
        )
    errors, sandbox.store.errors = sandbox.store.errors, []
    if errors:
        raise Panic(f"a stored cast or timer failed: {'; '.join(dict.fromkeys(errors))}")


def restart(me: Process) -> Generator[Any, Any, None]:
    """Stop the test's runtime. The next call starts a new one on the same store."""
    _require_test(me, "Entity.restart")
    if driver := runtime.running_driver():
        yield from me.trio(driver.leave)


def _require_test(me: Process, function: str) -> None:
    if not entity_hooks.is_testing:
        raise Panic(f"`{function}` can be used only in a test")
    if me in RUNNING:
        raise Panic(f"`{function}` cannot be used in the handler of an entity")
