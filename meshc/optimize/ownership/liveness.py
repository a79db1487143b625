"""Interprocedural liveness analysis of access paths. A path is *live* if it may be read again.

An argument that a caller reads after the call is live at the callee's returns. Many callers read it
only if the call failed:

    case transfer(accounts, order) do
      Ok(changed) -> changed
      Err(_) -> accounts
    end

The callee may then update the argument in place once it is certain to succeed.

If the next use of a map overwrites a key, the value for that key is dead while all other values
stay live. A value that is looked up, updated and stored back therefore has a unique owner.
"""

from collections.abc import Iterable, Mapping
from enum import IntEnum

from meshc.optimize.ownership.ops import (
    EXCEPT,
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
    """The condition under which callers read an argument after the call."""

    NEVER = 0
    AFTER_FAILURE = 1
    ALWAYS = 2


def is_live(path: Path, live: Iterable[Path]) -> bool:
    """Return whether a path overlaps any live path."""
    return any(other[0] == path[0] and overlap(path, other) for other in live)


def is_entry_live(values: Path, key: Key | None, live: Live) -> bool:
    """Like `is_live`, for the values of a map. With a key, only that key's value counts."""
    return is_live(values, live if key is None else live - {other_values(values[:-1], key)})


class Liveness:
    """The liveness solution for a set of functions that call each other.

    Attributes:
        live_after: The paths that are live after each step, excluding the new value of its target.
        needs: The combined `Need` of all callers, by function and parameter.
    """

    def __init__(self, flows: Mapping[str, Flow]) -> None:
        self.live_after: dict[Step, Live] = {}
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
        """Run one backward pass over a function, and return whether another pass is needed."""
        changed = False
        used: set[Step] = set()
        for step in reversed(flow.steps):
            if isinstance(step, Return):
                least = Need.ALWAYS if step.succeeds else Need.AFTER_FAILURE
                live: Live = frozenset((name,) for name in flow.fixed if needs[name] >= least)
            else:
                live = self._at(step.after, step.target)
            used.update(step.after)
            self.live_after[step] = live
            live = live.union(reads(step))
            if live != self._before.get(step):
                self._before[step] = live
                changed = changed or step in used
        return changed

    def _at(self, steps: Iterable[Step], assigned: str | None) -> Live:
        """Return the paths that are live before any of `steps` and survive assigning `assigned`."""
        live: Live = frozenset().union(*[self._before.get(step, ()) for step in steps])
        if assigned is None:
            return live
        return frozenset([_without_key(path, assigned) for path in live if path[0] != assigned])

    def _demand(self, call: Call) -> bool:
        """Add this call's needs to those of the callee, and return whether they changed."""
        needs = self.needs.get(call.function, {})
        on_success = self.live_after[call]
        match call.after:
            case [Branch(variable=call.target) as fork]:
                on_success = self._at(fork.after[:1], call.target)
        before = dict(needs)
        for name, path in zip(needs, call.arguments, strict=False):
            if path is not None and is_live(path, self.live_after[call]):
                need = Need.ALWAYS if is_live(path, on_success) else Need.AFTER_FAILURE
                needs[name] = max(needs[name], need)
        return needs != before


def _without_key(path: Path, variable: str) -> Path:
    """Widen a path to all values of a map if the key that it excludes depends on `variable`."""
    if EXCEPT in path and variable in path[path.index(EXCEPT) :]:
        return path[: path.index(EXCEPT)]
    return path
