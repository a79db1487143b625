"""The options and the result of one simulated run, as plain data that can be pickled."""

from typing import Any, Final, NamedTuple
from zlib import crc32

from meshrt.sim.coverage import Coverage

Position = tuple[str, int]
"""A file and a line of the Mesh program."""

TEST: Final = "test"
"""The name of the machine that runs the function of `Sim.run`. No fault affects it."""

MISSING_BUILD: Final = "missing build"
"""The kind of the `Failure` by which a run requests the build that has the failure's `name`."""


class CompiledBuild(NamedTuple):
    """A program that machines can run.

    Attributes:
        codes: The marshalled code of each module by Python name, with dependencies first.
        path: The absolute path of the test file, or of the directory of another build.
        directories: The roots of the project and its packages, which may have Python modules.
    """

    codes: bytes
    path: str
    directories: frozenset[str]


MACHINE: Final = "<machine>"
"""In the arguments of a fault, the machine that it strikes."""

TIMEOUTS_FAULT: Final = 0
"""The number by which `Options.faults` selects the short timeouts of a seed that has them."""

Variables = tuple[tuple[str, str], ...]
"""The names and values of environment variables."""


def with_machine(arguments: tuple[Any, ...], name: str) -> tuple[Any, ...]:
    """Return the arguments of a fault with `name` in place of `MACHINE`."""
    return tuple(
        with_machine(value, name)
        if isinstance(value, tuple)
        else name
        if value == MACHINE
        else value
        for value in arguments
    )


def settings_text(variables: Variables) -> str:
    """Return variables as `NAME=value, NAME=value`."""
    return ", ".join(f"{name}={value}" for name, value in variables)


def event_digest(event: str) -> str:
    """Return six hexadecimal digits that identify the event of a boundary on a command line."""
    return f"{crc32(event.encode(errors='replace')) & 0xFFFFFF:06x}"


class Statement(NamedTuple):
    """A call of `Sim.<function>` or `Timer.sleep`. `body` is the function that `Sim.at` takes."""

    function: str
    arguments: tuple[Any, ...]
    body: tuple[Statement, ...] = ()


Script = tuple[tuple[Statement, ...], ...]
"""For each call of `Sim.chaos` in the source, the statements that replace it."""


class Options(NamedTuple):
    """The options of one run.

    Attributes:
        seed: The seed. Even seeds schedule processes uniformly, and odd seeds by priority.
        faults: The numbers of the faults of `Sim.chaos` that are injected, or None for all.
        anchors: For the faults that must strike at a fixed event: the number of the fault, the
            `event_digest`, and the event's count since the call of `Sim.chaos`.
        script: The statements to run instead of `Sim.chaos`, or None.
        timeouts: The variables that shorten the timeouts of all machines.
        needs_turns: Whether each handler must run in a turn of its own process.
    """

    seed: int
    faults: frozenset[int] | None = None
    anchors: tuple[tuple[int, str, int], ...] = ()
    script: Script | None = None
    timeouts: Variables = ()
    needs_turns: bool = False

    @property
    def uses_fast_paths(self) -> bool:
        """Whether the run keeps the runtime's fast paths. Both kinds of scheduling get a share."""
        return self.seed % 8 in (3, 6) and not self.needs_turns

    @property
    def has_dormant_keys(self) -> bool:
        """Whether idle keys arrive without a process, as in production. Otherwise all get one."""
        return self.seed % 3 != 1


class Event(NamedTuple):
    """An entry of the trace.

    Attributes:
        time: The virtual time in seconds.
        machine: The machine on which the event happened, or "" for a fault or a jump.
        kind: A word such as `fault`, `note`, `message`, `commit`, `lost` or `failure`.
            `meshrt.sim.events` lists them.
        text: The description, such as `role = leader` for a note or `crash a` for a fault.
        source, target: The sender and the receiver of a message. A note has its key as `source`.
        subject: The key, entity or run that the event concerns, such as `Order(7)`, or "".
        position: The position in the program that caused the event, if it is known.
        start: The index of the event that began the same operation, such as a send or a call. That
            event has its own index. It is -1 for an event that stands alone.
        is_detail: Whether a report leaves the event out, because others say the same. It still
            shows the start of an operation that is slow or never finishes.
        is_poll: Whether it is a request or a reply of a condition of `Sim.eventually`.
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
    is_poll: bool = False


class Fault(NamedTuple):
    """A fault that `Sim.chaos` has injected as `Sim.<kind>(*arguments)`.

    Attributes:
        number: The number by which `Options.faults` selects it.
        call: The index of its call of `Sim.chaos` in `Result.chaos_calls`.
        machine: The machine that replaces `MACHINE` in the arguments.
        offset, duration: The milliseconds from that call to the fault, and from then to its repair.
        event: The last event that the machine had reached, or "" if the fault is not tied to one.
        occurrence: The count of that event since the call.
        is_aimed: Whether the fault struck at the event, and not at a later time.
    """

    number: int
    call: int
    kind: str
    arguments: tuple[Any, ...]
    machine: str
    offset: int
    duration: int
    event: str = ""
    occurrence: int = 0
    is_aimed: bool = False


class Failure(NamedTuple):
    """The reason why a run failed.

    Attributes:
        kind: `assertion`, `always`, `eventually`, `panic`, `deadlock`, `deployment`,
            `not simulated`, `CPU limit`, `blocked` or `internal error`.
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
        faults: The faults that `Sim.chaos` injected, in order.
        planned: The number of faults that `Sim.chaos` planned, including the disabled ones.
        sometimes: For each `Sim.sometimes` that was reached, whether it held, and its position.
        time: The virtual time at the end of the run, in seconds.
        steps: The number of steps that processes took.
        starts: The number of times that a machine started with each build, including the test's.
        has_unchecked_code: Whether the program loaded C code although seccomp is not available.
        truncation: The point at which the run was truncated, or None.
        chaos_calls: The milliseconds of each call of `Sim.chaos` in the source, in the order of
            their first use. A call that has run several times has its longest duration.
        is_in_chaos: Whether the run finished during `Sim.chaos`, or during its script.
        timeouts: As in `Options`.
        coverage: The faults that struck and the events that occurred, or None if nothing ran.
        rerun: The options with which the run has asked to start again, or None.
    """

    failure: Failure | None
    trace: list[Event]
    faults: list[Fault]
    planned: int
    sometimes: dict[str, tuple[bool, Position | None]]
    time: float
    steps: int
    starts: dict[str, int]
    has_unchecked_code: bool = False
    truncation: Truncation | None = None
    chaos_calls: tuple[int, ...] = ()
    is_in_chaos: bool = False
    timeouts: Variables = ()
    coverage: Coverage | None = None
    rerun: Options | None = None

    def replacing(self, old: str, new: str) -> Result:
        """Return the result with the path `new` in place of `old` in its trace and its failure."""

        def moved(position: Position | None) -> Position | None:
            return position and (position[0].replace(old, new), position[1])

        trace = [
            event._replace(text=event.text.replace(old, new), position=moved(event.position))
            if old in event.text or (event.position and old in event.position[0])
            else event
            for event in self.trace
        ]
        if failure := self.failure:
            at = moved(failure.position)
            failure = failure._replace(message=failure.message.replace(old, new), position=at)
        return self._replace(trace=trace, failure=failure)
