"""Which paths are *live* behind each step: they will be read again.

What a caller reads again after a call is live wherever the function returns. Many callers do so
only if it has failed,

    case transfer(accounts, order) do
      Ok(changed) -> changed
      Err(_) -> accounts
    end

and then the function may change its argument from where on it is sure to succeed.

A map whose next use is to put something under a key has all its values live but that one: so what
is taken out, changed and put back has one owner.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from enum import IntEnum

from meshc.optimize.ownership.ops import (
    BUT,
    Branch,
    Call,
    Flow,
    Key,
    Path,
    Return,
    Step,
    other_values,
    overlap,
    reads,
)

Live = frozenset[Path]


class Need(IntEnum):
    """When callers read an argument again."""

    NEVER = 0
    AFTER_FAILURE = 1
    ALWAYS = 2


def is_live(path: Path, live: Iterable[Path]) -> bool:
    """Whether it will be read again, or a part of it, or what it is a part of."""
    return any(other[0] == path[0] and overlap(path, other) for other in live)


def is_entry_live(values: Path, key: Key | None, live: Live) -> bool:
    """As `is_live`; with a key, of that one among the values of a map."""
    return is_live(values, live if key is None else live - {other_values(values[:-1], key)})


class Liveness:
    """Of functions that call one another. `behind` has what is live behind each step, without the
    target's new value; `needs` has the needs of all callers, by function and parameter."""

    def __init__(self, flows: Mapping[str, Flow]) -> None:
        self.behind: dict[Step, Live] = {}
        self.needs = {
            name: dict.fromkeys(flow.parameters, Need.NEVER) for name, flow in flows.items()
        }
        self._before: dict[Step, Live] = {}
        pending = dict.fromkeys(reversed(list(flows)))
        while pending:
            name, _ = pending.popitem()
            while self._sweep(flows[name], self.needs[name]):
                pass
            for step in flows[name].steps:
                if isinstance(step, Call) and self._demand(step):
                    pending[step.function] = None

    def _sweep(self, flow: Flow, needs: Mapping[str, Need]) -> bool:
        """Go through a function backwards: whether something has changed that was used before."""
        changed = False
        used: set[Step] = set()
        for step in reversed(flow.steps):
            if isinstance(step, Return):
                least = Need.ALWAYS if step.succeeds else Need.AFTER_FAILURE
                live: Live = frozenset((name,) for name in flow.fixed if needs[name] >= least)
            else:
                live = self._at(step.after, step.target)
            used.update(step.after)
            self.behind[step] = live
            live = live.union(reads(step))
            if live != self._before.get(step):
                self._before[step] = live
                changed = changed or step in used
        return changed

    def _at(self, steps: Iterable[Step], assigned: str | None) -> Live:
        """What is live before one of the steps, and before an assignment that leads there."""
        live: Live = frozenset().union(*[self._before.get(step, ()) for step in steps])
        if assigned is None:
            return live
        return frozenset([_without_key(path, assigned) for path in live if path[0] != assigned])

    def _demand(self, call: Call) -> bool:
        """Tell a function what this caller needs: whether that is news."""
        needs = self.needs.get(call.function, {})
        on_success = self.behind[call]
        match call.after:
            case [Branch(variable=call.target) as fork]:
                on_success = self._at(fork.after[:1], call.target)
        before = dict(needs)
        for name, path in zip(needs, call.arguments, strict=False):
            if path is not None and is_live(path, self.behind[call]):
                need = Need.ALWAYS if is_live(path, on_success) else Need.AFTER_FAILURE
                needs[name] = max(needs[name], need)
        return needs != before


def _without_key(path: Path, variable: str) -> Path:
    """All values of a map, if the path leaves one out by a key in that variable."""
    if BUT in path and variable in path[path.index(BUT) :]:
        return path[: path.index(BUT)]
    return path
