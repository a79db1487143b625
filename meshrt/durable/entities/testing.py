"""`Entity.advance` and `Entity.restart`, which control the entities and keys of a test.

Mesh code, the log and the driver all read `meshrt.system.wall_clock`, which a test stops when it
creates its store. `Entity.advance` stops at each stored timer and at each of `Driver.due_times`. It
then waits until the inbox is idle and all `Driver.idle_checks` are true. Jobs stay in the main OS
process while the clock is stopped, because a worker would read the real time.

A delayed cast of a sharded service has a second timer in `TEST_MODE.timers`, and ignores its real
one while the clock is stopped. The schedules of modules that the test file does not import do not
run.
"""

from collections import Counter
from collections.abc import Generator
from itertools import chain, repeat
from math import inf
from typing import Any, Final

import trio

from meshrt.cluster.remote.sharding_interface import SHARDING
from meshrt.durable.entities import runtime
from meshrt.durable.entities.driver import Driver
from meshrt.durable.entities.rules.turn import RUNNING
from meshrt.durable.schema.source_names import handler_title
from meshrt.durable.store.opening import MemoryStore
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.system.wall_clock import wall_clock
from meshrt.values.calendar.civil import LAST
from meshrt.values.panic import Panic

MAX_ROUNDS: Final = 20_000
"""The rounds of one `Entity.advance`. A round is a due time of timers, or a commit that handles
stored casts or timers.

Limit (entities, rounds): The test panics. Look for a cast that repeats forever, or advance in
smaller steps.

The stops of the clock and the commits are counted separately.

The wait for `Driver.idle_checks` has no limit.
"""

_DRAIN_SECONDS: Final = 1.0
"""The real time after a test in which its due casts and timers still run.

Limit (entities, seconds): The test finishes, so their later failures go unnoticed.

A test may return while a step still waits, or while its casts repeat forever.
"""

_KEY_SECONDS: Final = 60.0
"""The real time for which `Entity.advance` waits for busy keys before it moves the clock again.

Limit (sharded services, seconds): The test panics.

This is the default limit of a turn too.
"""


def advance(me: Process, ms: int) -> Generator[Any, Any]:
    """Move the test's clock from one due timer to the next, until `ms` milliseconds have passed.

    Panics if a stored message has failed since the last call, because it has no caller that could
    notice. Also panics after `MAX_ROUNDS`.
    """
    if TEST_MODE.cluster is not None and (yield from TEST_MODE.cluster.advance(me, ms)):
        return
    _require_test(me, "Entity.advance")
    if me.key_pid is not None:
        raise Panic("`Entity.advance` cannot be used in a key of a sharded service")
    store = runtime.sandbox().store
    target = wall_clock.now() + ms
    if ms < 0 or target > LAST:
        raise Panic(f"`Entity.advance` cannot move the clock by {ms} ms")
    stops: Counter[str] = Counter()
    driver = runtime.current_driver() if runtime.TYPES else None
    is_complete = yield from me.trio(_run_until, driver, store, target, stops)
    _raise_errors(store)
    if not is_complete:
        cause = "".join(f"The {title} was due {n} times. " for title, n in stops.most_common(1))
        if store.last_message:
            cause += f"The last message stored was {handler_title(*store.last_message)}. "
        raise Panic(
            f"`Entity.advance` gave up after {MAX_ROUNDS} rounds of casts and timers, with "
            f"{target - wall_clock.now()} of {ms} ms left. {cause}Advance the clock by less, or "
            "make the repeated work less frequent"
        )


def finish_test(me: Process) -> Generator[Any, Any]:
    """Handle the messages that are due at the end of a test. Panics if a stored one has failed."""
    if TEST_MODE.is_active and (driver := runtime.running_driver()):
        store = runtime.sandbox().store
        yield from me.trio(_drain, driver, store)
        _raise_errors(store)


async def _drain(driver: Driver, store: MemoryStore) -> None:
    with trio.move_on_after(_DRAIN_SECONDS):
        await _run_until(driver, store, wall_clock.now(), Counter())


def _raise_errors(store: MemoryStore) -> None:
    errors = store.errors
    store.errors = []
    if errors:
        raise Panic(f"a stored cast or timer failed: {'; '.join(dict.fromkeys(errors))}")


async def _run_until(
    driver: Driver | None, store: MemoryStore, target: int, stops: Counter[str]
) -> bool:
    """Handle the messages that are due up to `target`. Return False after `MAX_ROUNDS`.

    `stops` counts the stops at each of the `Driver.due_times`, by its title.
    """
    last_round = store.rounds + MAX_ROUNDS

    def is_done() -> bool:
        assert driver is not None
        is_idle = driver.host.inbox.is_idle and all(check() for check in driver.idle_checks)
        return is_idle or store.rounds > last_round

    for _ in range(MAX_ROUNDS):
        await _run_keys()
        if driver:
            driver.host.inbox.scanner.restart()
            await driver.until(is_done)
        if store.rounds > last_round:
            return False
        now = wall_clock.now()
        next_cast = TEST_MODE.timers.next_due()
        cast_due = inf if next_cast is None else now + next_cast - wall_clock.advanced
        if cast_due <= now or _busy_key():
            continue
        if now >= target or (driver and driver.is_stopped):
            return True
        times = [(title, due_time()) for title, due_time in driver.due_times] if driver else []
        times.append(("delayed cast of a sharded service", cast_due))
        limit = int(min([target, *[due for _, due in times]]))
        wall_clock.advance_to(await store.next_due(runtime.TYPES, now, limit))
        stops.update(title for title, due in times if due <= wall_clock.now())
    return False


async def _run_keys() -> None:
    """Deliver the due casts of keys, and wait until no key is busy. Panics after `_KEY_SECONDS`."""
    TEST_MODE.timers.fire(wall_clock.advanced)
    scheduler.wake()
    deadline = trio.current_time() + _KEY_SECONDS
    # An event for this would slow down the message loop of every key.
    for pause in chain([0.0] * 10, repeat(0.001)):
        if not (title := _busy_key()):
            return
        if trio.current_time() > deadline:
            raise Panic(f"`Entity.advance` gave up after {_KEY_SECONDS:g} s: {title} is still busy")
        await trio.sleep(pause)


def _busy_key() -> str:
    return "" if SHARDING.value is None else SHARDING.value.busy_key()


def restart(me: Process) -> Generator[Any, Any]:
    """Stop the test's runtime. The next call starts a new one on the same store."""
    if TEST_MODE.cluster is not None:
        TEST_MODE.cluster.check_restart()
    _require_test(me, "Entity.restart")
    if driver := runtime.running_driver():
        yield from me.trio(driver.leave)


def _require_test(me: Process, function: str) -> None:
    if not TEST_MODE.is_active:
        raise Panic(f"`{function}` can be used only in a test")
    if me in RUNNING:
        raise Panic(f"`{function}` cannot be used in the handler of an entity")
