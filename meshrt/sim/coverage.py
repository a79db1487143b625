"""The coverage of a test: the faults that have struck, and the events and calls that it reached.

A partition or a cut counts only once it has held a segment, a drop or a delay once it has hit an
operation, and an outage once it has failed a request. Only all seeds together can judge these
facts.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from difflib import get_close_matches
from typing import Final

from meshrt.values.printer import format_value

ACTION_SECONDS: Final = 30
"""The virtual time for which a finished test waits for the functions of `Sim.at`.

Limit (simulation, seconds): The run stops waiting. The test fails if such a function finishes in no
seed.

A suggested regression test is late by at most the time of a graceful shutdown.
"""

_LISTED_EVENTS: Final = 5

# The kinds of event whose names start with a module.
_QUALIFIED_EVENTS: Final = ("commit", "reply", "step", "send", "call", "process")

_Position = tuple[str, int] | None

Anchor = tuple[str, int, _Position]
"""The event and the count of a call of `Sim.at`, and its file and line."""


@dataclass
class Coverage:
    """The coverage of one run or of several.

    Attributes:
        struck: The number of faults of each kind that have struck, including those of the test.
        offered: The kinds from which `Sim.chaos` has chosen.
        short_timeouts: The number of runs with short timeouts.
        events: The largest number of times that each event has occurred in one run.
        anchors: For each `Sim.at`, the most occurrences of its event that it has seen in one run.
        finished_anchors: The calls of `Sim.at` whose functions have returned.
        module_names: The Mesh names of the program's modules, if it has called `Sim.at`.
        finished_chaos_calls: The positions of the calls of `Sim.chaos` that have returned.
        blocked_runs: The reason for each seed and run of a workflow that is blocked.
    """

    struck: Counter[str] = field(default_factory=Counter)
    offered: set[str] = field(default_factory=set)
    short_timeouts: int = 0
    events: Counter[str] = field(default_factory=Counter)
    anchors: dict[Anchor, int] = field(default_factory=dict)
    finished_anchors: set[Anchor] = field(default_factory=set)
    module_names: set[str] = field(default_factory=set)
    finished_chaos_calls: dict[_Position, None] = field(default_factory=dict)
    blocked_runs: dict[tuple[int, str], str] = field(default_factory=dict)

    def add(self, other: Coverage) -> None:
        """Add the coverage of another run."""
        self.struck += other.struck
        self.offered |= other.offered
        self.short_timeouts += other.short_timeouts
        self.events |= other.events
        for anchor, occurrences in other.anchors.items():
            self.anchors[anchor] = max(occurrences, self.anchors.get(anchor, 0))
        self.finished_anchors |= other.finished_anchors
        self.module_names |= other.module_names
        self.finished_chaos_calls |= other.finished_chaos_calls
        self.blocked_runs |= other.blocked_runs

    def summaries(self) -> Iterator[str]:
        """Yield the parts of a passing test's summary, such as `faults: 3 crash, 1 pause`."""
        if self.struck:
            ranking = sorted(self.struck.items(), key=lambda item: (-item[1], item[0]))
            yield "faults: " + ", ".join(f"{count} {kind}" for kind, count in ranking)
        if missing := sorted(self.offered - self.struck.keys()):
            yield f"never struck: {', '.join(missing)}" if self.struck else "no fault struck"
        if self.short_timeouts:
            yield f"{self.short_timeouts} with short timeouts"
        if count := len(self.blocked_runs):
            yield f"{count} blocked run{'s' if count > 1 else ''}"

    def missed_anchors(self) -> Iterator[tuple[str, _Position]]:
        """Yield an error message and a position for each `Sim.at` that has finished in no seed."""
        for anchor, occurrences in self.anchors.items():
            if anchor in self.finished_anchors:
                continue
            event, count, position = anchor
            name = format_value(event)
            if occurrences >= count:
                message = (
                    f"the function of Sim.at({name}) did not finish in any seed. A run waits for it"
                    f" at most {ACTION_SECONDS} s after the test has returned. Let the test wait"
                    " for it, for example with `Sim.note` and `Sim.eventually`"
                )
            else:
                message = f"Sim.at had no effect: {self._reason(event, count, occurrences)}"
            yield message, position

    def _reason(self, event: str, count: int, occurrences: int) -> str:
        name = format_value(event)
        names = {without_module(other, self.module_names) for other in self.events}
        if event in self.events or event in names:
            period = "between the call and its timeout or the end of the test"
            if not occurrences:
                return f"{name} did occur, but never {period}"
            times = "once" if occurrences == 1 else f"{occurrences} times"
            return f"its count is {count}, but {name} occurred at most {times} {period}"
        lines = [*map(format_value, get_close_matches(event, names, _LISTED_EVENTS, cutoff=0))]
        heading = "The most similar events that occurred are:" if lines else "No event occurred"
        return "\n  ".join([f"no machine reached {name}. {heading}", *lines])


def without_module(event: str, modules: Iterable[str]) -> str:
    """Return an event without the module of its name, such as `after step charge`."""
    start, _, name = event.rpartition(" ")
    if start.partition(" ")[2] not in _QUALIFIED_EVENTS:
        return event
    prefixes = [f"{module}." for module in modules if name.startswith(f"{module}.")]
    return f"{start} {name.removeprefix(max(prefixes, key=len, default=''))}"
