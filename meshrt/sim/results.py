"""The options and the result of one simulated run, as plain data that can be pickled."""

from __future__ import annotations

from typing import Final, NamedTuple

Position = tuple[str, int]
"""A file and a line of the Mesh program."""

TEST: Final = "test"
"""The name of the machine that runs the function of `Sim.run`. No fault affects it."""


class Options(NamedTuple):
    """The options of one run.

    Attributes:
        seed: The seed. Even seeds schedule processes uniformly, and odd seeds by priority.
        faults: The numbers of the faults of `Sim.chaos` that are injected, or None for all.
    """

    seed: int
    faults: frozenset[int] | None = None

    @property
    def uses_fast_paths(self) -> bool:
        """Whether the run keeps the runtime's fast paths. Both kinds of scheduling get a share."""
        return self.seed % 8 in (3, 6)


class Event(NamedTuple):
    """An entry of the trace.

    Attributes:
        time: The virtual time in seconds.
        machine: The machine on which the event happened, or "" for a fault or a jump.
        kind: A word such as `fault`, `note`, `message`, `commit`, `lost` or `failure`.
            docs/internals/simulation.md lists them.
        text: The description, such as `role = leader` for a note or `crash a` for a fault.
        source, target: The sender and the receiver of a message. A note has its key as `source`.
        subject: The entity or the run that the event concerns, such as `Order(7)`, or "".
        position: The position in the program that caused the event, if it is known.
        start: The index of the event that began the same operation, such as a send or a call. That
            event has its own index. It is -1 for an event that stands alone.
        is_detail: Whether a report leaves the event out, because others say the same. It still
            shows the start of an operation that is slow or never finishes.
    """

    time: float
    machine: str
    kind: str
    text: str
    source: str = ""
    target: str = ""
    subject: str = ""
    position: Position | None = None
    start: int = -1
    is_detail: bool = False


class Fault(NamedTuple):
    """A fault or a repair that `Sim.chaos` performed, as a call of `Sim.<function>(*arguments)`.

    A fault and its repair have the same `number`, by which `Options.faults` selects them. The
    faults of each call of `Sim.chaos` follow an entry for that call, which has the number -1.
    """

    time: float
    number: int
    function: str
    arguments: tuple[object, ...]


class Failure(NamedTuple):
    """The reason why a run failed.

    Attributes:
        kind: `assertion`, `always`, `eventually`, `panic`, `deadlock`, `not simulated`,
            `CPU limit`, `blocked` or `internal error`.
        name: The identity of the failure, which does not depend on times or values. Shrinking
            preserves `kind` and `name`.
        message: The complete description without the position. It may have several lines.
        position: The position in the program, if there is one.
        time: The virtual time in seconds.
        keys: The keys of the notes that the failed check has read.
    """

    kind: str
    name: str
    message: str
    position: Position | None
    time: float
    keys: tuple[str, ...] = ()


class Truncation(NamedTuple):
    """The point at which the CPU limit stopped a run that was still making progress.

    Attributes:
        seed: The seed of the run.
        time: The virtual time in seconds.
        position: The position at which the function of `Sim.run` was waiting, if it is known.
    """

    seed: int
    time: float
    position: Position | None


class Result(NamedTuple):
    """The result of one run.

    Attributes:
        failure: The first failure, or None if the run passed or was truncated.
        trace: The events in the order in which they happened.
        faults: The faults and repairs that `Sim.chaos` performed, in order.
        planned: The number of faults that `Sim.chaos` planned, including the disabled ones.
        sometimes: For each `Sim.sometimes` that was reached, whether it held, and its position.
        time: The virtual time at the end of the run, in seconds.
        steps: The number of steps that processes took.
        incarnations: The number of times that a machine started, including the test's machine.
        has_unchecked_code: Whether the program loaded C code although seccomp is not available.
        truncation: The point at which the run was truncated, or None.
    """

    failure: Failure | None
    trace: list[Event]
    faults: list[Fault]
    planned: int
    sometimes: dict[str, tuple[bool, Position | None]]
    time: float
    steps: int
    incarnations: int
    has_unchecked_code: bool = False
    truncation: Truncation | None = None

    @property
    def injected_faults(self) -> set[int]:
        """The numbers of the faults that `Sim.chaos` injected."""
        return {fault.number for fault in self.faults if fault.function != "chaos"}

    def replacing(self, old: str, new: str) -> Result:
        """Return the result with the path `new` in place of `old` in its trace and its failure."""
        trace = [
            event._replace(text=event.text.replace(old, new)) if old in event.text else event
            for event in self.trace
        ]
        if failure := self.failure:
            at = failure.position and (failure.position[0].replace(old, new), failure.position[1])
            failure = failure._replace(message=failure.message.replace(old, new), position=at)
        return self._replace(trace=trace, failure=failure)
