"""Fault coverage: the faults that have struck, and the events that the machines have reached."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from difflib import get_close_matches
from typing import Final

from meshrt.values.printer import format_value

_LISTED_EVENTS: Final = 20

Anchor = tuple[str, int, tuple[str, int] | None]
"""The event and the count of a call of `Sim.at`, and its file and line."""


@dataclass
class Coverage:
    """The coverage of one run or of several.

    Attributes:
        struck: The number of faults of each kind that have struck, including those of the test.
        offered: The kinds from which `Sim.chaos` has chosen.
        short_timeouts: The number of runs with short timeouts.
        events: The largest number of times that each event has occurred in one run.
        anchors: For each `Sim.at`, whether a machine has reached its event.
    """

    struck: Counter[str] = field(default_factory=Counter)
    offered: set[str] = field(default_factory=set)
    short_timeouts: int = 0
    events: Counter[str] = field(default_factory=Counter)
    anchors: dict[Anchor, bool] = field(default_factory=dict)

    def add(self, other: Coverage) -> None:
        """Add the coverage of another run."""
        self.struck += other.struck
        self.offered |= other.offered
        self.short_timeouts += other.short_timeouts
        self.events |= other.events
        for anchor, is_reached in other.anchors.items():
            self.anchors[anchor] = is_reached or self.anchors.get(anchor, False)

    def summaries(self) -> Iterator[str]:
        """Yield the parts of a passing test's summary, such as `faults: 3 crash, 1 pause`."""
        if self.struck:
            ranking = sorted(self.struck.items(), key=lambda item: (-item[1], item[0]))
            yield "faults: " + ", ".join(f"{count} {kind}" for kind, count in ranking)
        if missing := sorted(self.offered - self.struck.keys()):
            yield f"never struck: {', '.join(missing)}" if self.struck else "no fault struck"
        if self.short_timeouts:
            yield f"{self.short_timeouts} with short timeouts"

    def missed_anchors(self) -> Iterator[tuple[str, tuple[str, int] | None]]:
        """Yield an error message and a position for each `Sim.at` that has never had an effect."""
        for (event, count, position), is_reached in self.anchors.items():
            if is_reached:
                continue
            name, most = format_value(event), self.events[event]
            if most:
                times = "once" if most == 1 else f"{most} times"
                problem = f"{name} occurred at most {times} in a seed"
                advice = f"It must occur for time number {count} after the call, within its limit"
            else:
                problem = f"no machine reached {name}"
                similar = get_close_matches(event, sorted(self.events), _LISTED_EVENTS, cutoff=0)
                listing = "".join(f"\n  {format_value(other)}" for other in similar)
                advice = f"These events occurred:{listing}" if similar else "No event occurred"
            yield f"Sim.at had no effect: {problem}. {advice}", position
