"""Held effects: the messages and timers of a key's handler, which take effect when it returns.

A key that panics continues with its previous state. A handler that casts a deposit and then panics
would thus create money, unless the cast is undone as well. The handler therefore adds its casts,
sends, timers and publications to a queue. `release` performs them in order, and `discard` drops
them.

The queue is also released before a spawn, and before an operation that can wait. A request can
therefore not overtake an earlier cast, and no handler waits for the answer to a message that it
still holds. Preemption releases nothing, because the outcome must not depend on timing.

A release never waits and never fails, so no exit signal can separate the new state from a part of
its effects. An operation checks its values and waits for a full connection before it is held.

The turn of an entity has such a queue from its first cast to a key. Its later sends and casts to
services join the queue, so that they do not overtake that cast. The queue is released when the turn
has succeeded and its state is known to be storable. That cannot wait for the commit, because the
calls of the next turn do not.

`Timer.cancel` takes effect at once, because the timer could fire while the handler is preempted,
and `discard` starts the timer again. `Group.local` already shows a held change of the key's own
groups. If a key runs the inline handler of a plain service, it holds the sends of that handler, and
releases them right after it.
"""

from collections.abc import Callable, Generator
from functools import wraps
from typing import Any, Final

from meshrt.process.core.instrument import INSTRUMENTS, Work, preemption_point
from meshrt.process.core.pid import Pid
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.values.preemption_marks import preemptible, preemptible_in_callback
lazy from meshrt.system.crash.report import report


class HeldEffects:
    """The effects of one key since the start of its handler, or since the last release.

    Attributes:
        effects: The calls that a release makes, in order.
        undo: The calls that a panic makes, to revert the effects that could not wait.
        timers: The IDs of the held timers that the handler has not cancelled.
        groups: For each group that the handler has joined or left, whether the key is a member.
    """

    __slots__ = ("effects", "groups", "timers", "undo")

    def __init__(self) -> None:
        self.effects: list[Work] = []
        self.undo: list[Callable[[], None]] = []
        self.timers: set[int] = set()
        self.groups: dict[tuple[str, str], bool] = {}

    def add(self, function: Callable[..., object], *arguments: object) -> None:
        """Call `function(*arguments)` at the next release. It must neither wait nor raise."""
        work: Work = function, arguments
        for instrument in INSTRUMENTS:
            work = instrument.effect_held(scheduler.running, work)
        self.effects.append(work)


HELD: Final[dict[int, HeldEffects]] = per_run({})
"""The queue of each key or turn that has one, by process number, which is 0 for an inline turn.

Hot paths test it before `release`.
"""

TURNS: Final[dict[object, Any]] = per_run({})
"""The running turns of entities, by process. The entity runtime maintains it."""

RELEASING: Final[list[None]] = per_run([])
"""A flag that is non-empty during a release, in which a full connection parks no process."""


def held_effects() -> HeldEffects | None:
    """Return the queue of the running key, or None if effects must be performed at once.

    A `terminate` block has no queue, because it has no state to roll back.
    """
    me = scheduler.running
    if me is None or me.key_pid is None or me.exit_reason is not None or RELEASING:
        return None
    if (held := HELD.get(me.number)) is None:
        held = HELD[me.number] = HeldEffects()
    return held


def held_messages(*, is_cast_to_key: bool = False) -> HeldEffects | None:
    """Return the queue for a send or a cast of the running key or turn, or None to send at once."""
    me = scheduler.running
    if me not in TURNS or RELEASING:
        return held_effects()
    number = 0 if me is None else me.number
    if is_cast_to_key and number not in HELD:
        HELD[number] = HeldEffects()
    return HELD.get(number)


def perform(function: Callable[..., object], *arguments: object) -> None:
    """Call `function(*arguments)` at the next release of a key, and at once in other processes."""
    if (held := held_effects()) is None:
        function(*arguments)
    else:
        held.add(function, *arguments)


@preemption_point
def send_held(pid: Pid, message: object) -> None:
    """Send a message of the program. Generated code calls this if the sender may hold it."""
    if (held := held_messages()) is not None and pid.admit(message):
        held.add(pid.send, message)
    else:
        pid.send(message)


def release() -> None:
    """Perform the held effects of the running process, if it has any."""
    if (held := take()) is not None:
        release_taken(held)


def take() -> HeldEffects | None:
    """Remove the queue of the running process, and return it if there is one."""
    return HELD.pop(getattr(scheduler.running, "number", 0), None)


def release_taken(held: HeldEffects) -> None:
    """Perform the effects of a result of `take`."""
    RELEASING.append(None)
    try:
        for function, arguments in held.effects:
            try:
                function(*arguments)
            except Exception as failure:
                # A receiver has moved to another node since the check, and cannot get the value.
                report(failure)
    finally:
        RELEASING.pop()


def discard(number: int) -> None:
    """Drop the held effects of the process `number`, whose handler has not returned."""
    if (held := HELD.pop(number, None)) is not None:
        for undo in held.undo:
            undo()


def releasing(function: Callable[..., Any], *, suspends: bool) -> Callable[..., Any]:
    """Return a library function that releases the queue and then calls `function`.

    `suspends` says that `function` takes the process and returns a generator.
    """

    # A function that parks its process needs a preemptible caller.
    @preemptible
    def call(*arguments: Any, **options: Any) -> Any:
        if HELD:
            release()
        result = function(*arguments, **options)
        if suspends and (getattr(arguments[0], "key_pid", None) or arguments[0] in TURNS):
            return _release_after(result)
        return result

    return wraps(function)(call)


@preemptible_in_callback
def _release_after(steps: Generator[Any, Any, Any]) -> Generator[Any, Any, Any]:
    """Release the effects of a callback, such as the body of a transaction that has committed."""
    result = yield from steps
    release()
    return result
