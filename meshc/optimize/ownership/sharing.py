"""Sharing analysis: find the updates whose target is uniquely owned.

The abstract value is a *sharing*: the set of paths within a value that may be aliased, including
everything under those paths. A parameter's sharing is the union over all arguments passed to it,
and a call's sharing is the union over all returns of the callee. The analysis starts by assuming
that nothing is shared and iterates to a fixed point.

A part of a service's state has a path that starts with `CLAIMED`. It may have aliases, so its only
sites are updates that check for those at run time (`meshc.optimize.ownership.service_state`).
"""

import ast
from collections.abc import Iterable, Mapping
from dataclasses import field
from functools import cached_property

from meshc.lower.pyast.option_result import ERR
from meshc.optimize.ownership.failures import steps_before_failure
from meshc.optimize.ownership.liveness import Liveness, is_entry_live, is_live
from meshc.optimize.ownership.ops import (
    CLAIMED,
    UNKNOWN_FIELDS,
    VALUES,
    Branch,
    Call,
    Claim,
    Construct,
    Flow,
    MapGet,
    Move,
    Path,
    Read,
    Return,
    Step,
    Update,
    overlap,
)
from meshc.records import dataclass

Sharing = frozenset[Path]
_OWNED: Sharing = frozenset()
_SHARED: Sharing = frozenset({()})

# Limits on path length and path count. Beyond them, paths are truncated, so a larger part counts as
# shared.
_MAX_PATH_LENGTH = 5
_MAX_PATHS = 40

State = dict[str, Sharing]
"""The sharing of each variable. Fully shared variables are omitted."""

Sites = dict[ast.AST, str]
"""The nodes that update or read a uniquely owned value, each with the variable that owns it.

The callee of a constructor call is a site too if its donor cannot have unknown fields. The owner
is `CLAIMED` for an update of a claimed table, and for each claim that such an update relies on.
"""


def owned_sites(flows: Mapping[str, Flow], entries: Iterable[str]) -> dict[str, Sites]:
    """Return the uniquely owned sites of each function. Unknown code may call the `entries`."""
    reached: dict[str, Flow] = {}
    unknown = set(entries)
    waiting = sorted(unknown)
    for name in waiting:
        if name in flows and name not in reached:
            flow = reached[name] = flows[name]
            unknown |= flow.escaping
            waiting += sorted(flow.escaping)
            waiting += [step.function for step in flow.steps if isinstance(step, Call)]
    return _Analysis(reached, unknown).sites()


@dataclass(slots=True)
class _Summary:
    """The interprocedural summary of a function.

    Attributes:
        leaks: The parts of each argument that become shared while the caller still holds it.
        rejected: The sites that were reached with a shared value. A node may appear several
            times in the tree, and one shared occurrence disqualifies it.
        claims: The labels of the claimed tables that reach each site.
    """

    parameters: dict[str, Sharing]
    leaks: dict[str, Sharing]
    result: Sharing = _OWNED
    callers: dict[str, None] = field(default_factory=dict)
    sites: Sites = field(default_factory=dict)
    rejected: set[ast.AST] = field(default_factory=set)
    claims: dict[ast.AST, set[str]] = field(default_factory=dict)


class _Analysis:
    def __init__(self, flows: Mapping[str, Flow], entries: set[str]) -> None:
        self._flows = flows
        self._liveness = Liveness(flows)
        self._summaries = {name: self._first_summary(name, name in entries) for name in flows}
        self._pending = dict.fromkeys(reversed(list(flows)))
        self._name = ""

    def _first_summary(self, name: str, is_entry: bool) -> _Summary:
        # The argument of a reassigned parameter cannot be tracked, so assume that it leaks.
        leaks = {
            parameter: _SHARED if need and parameter not in self._flows[name].fixed else _OWNED
            for parameter, need in self._liveness.needs[name].items()
        }
        return _Summary(dict.fromkeys(leaks, _SHARED) if is_entry else dict(leaks), leaks)

    def sites(self) -> dict[str, Sites]:
        while self._pending:
            self._name, _ = self._pending.popitem()
            own_summary = self._summaries[self._name]
            before = own_summary.result, dict(own_summary.leaks)
            self._run(self._flows[self._name].steps, own_summary)
            if before != (own_summary.result, own_summary.leaks):
                # Process the callers last, because their other callees may change too.
                self._pending = own_summary.callers | self._pending
        self._mark_claimed_sites()
        return {name: summary.sites for name, summary in self._summaries.items()}

    def _mark_claimed_sites(self) -> None:
        used: set[str] = set()
        for summary in self._summaries.values():
            for site, labels in summary.claims.items():
                if site in summary.sites:
                    summary.sites[site] = CLAIMED
                    used |= labels
        for name, flow in self._flows.items() if used else ():
            for step in flow.steps:
                if isinstance(step, Claim) and _label_of(name, step) in used:
                    self._summaries[name].sites[step.site] = CLAIMED

    @cached_property
    def _before_failure(self) -> set[Step]:
        return steps_before_failure(self._flows)

    def _run(self, steps: list[Step], summary: _Summary) -> None:
        states = {steps[0]: {name: s for name, s in summary.parameters.items() if () not in s}}
        changed = {steps[0]}
        while changed:
            for step in steps:
                if step not in changed:
                    continue
                changed.remove(step)
                state = dict(states[step])
                result = self._step(step, state, summary)
                if step.target is not None:
                    _set(state, step.target, result)
                for following in step.after:
                    if isinstance(step, Branch) and following is step.after[1]:
                        state = state | {
                            step.variable: _failure_sharing(_sharing_at(state, (step.variable,)))
                        }
                    old_state = states.get(following)
                    both = state if old_state is None else _join(old_state, state)
                    if both != old_state:
                        states[following] = both
                        changed.add(following)

    def _step(self, step: Step, state: State, summary: _Summary) -> Sharing:
        """Apply a step's transfer function to `state`, and return its target's sharing."""
        live = self._liveness.live_after[step]
        match step:
            case Move():
                return self._take_value(state, step.path, live)
            case Read(site=ast.AST() as site):
                self._decide(site, step.path, _sharing_at(state, step.path))
            case Construct():
                if step.donor is not None and step.site is not None:
                    donor = (step.donor,)
                    is_free = not is_live(donor, live)
                    unknown_fields = _sharing_at(state, (step.donor, UNKNOWN_FIELDS))
                    self._decide(step.site.func, donor, unknown_fields)
                    self._decide(step.site, donor, _move_out(state, donor) if is_free else _SHARED)
                return _constructor_sharing(state, step.parts)
            case MapGet():
                self._decide(step.site, step.path, _sharing_at(state, step.path))
                values = (*step.path, VALUES)
                if is_entry_live(values, step.key, live):
                    self._leak(state, values, _SHARED)
                return _sharing_at(state, values) | _consume_temporary(state, step.default)
            case Update():
                before = self._take_value(state, step.path, live)
                decisive = before
                if (claims := _claims(before)) and step.is_keyed:
                    summary.claims.setdefault(step.site, set()).update(claims)
                    decisive = _SHARED if step in self._before_failure else _OWNED
                if self._decide(step.site, step.path, decisive):
                    return before | _constructor_sharing(state, step.parts)
            case Claim():
                return frozenset({(VALUES,), (_label_of(self._name, step),)})
            case Call():
                return self._call(step, state, live)
            case Return():
                summary.result = _limit_paths(
                    summary.result | _consume_temporary(state, step.value)
                )
        return _SHARED

    def _decide(self, site: ast.AST, path: Path, sharing: Sharing) -> bool:
        """Record and return whether a site uniquely owns the value at `path`."""
        summary = self._summaries[self._name]
        if _claims(sharing):
            sharing = _SHARED
        if () not in sharing and site not in summary.rejected:
            summary.sites[site] = path[0]
            return True
        summary.rejected.add(site)
        if summary.sites.pop(site, None) is not None:
            self._pending[self._name] = None
        return False

    def _take_value(self, state: State, path: Path, live: Iterable[Path]) -> Sharing:
        if not is_live(path, live):
            return _move_out(state, path)
        self._leak(state, path, _SHARED)
        return _SHARED

    def _leak(self, state: State, path: Path, parts: Sharing) -> None:
        """Mark `parts` of the value at `path` as shared, after aliasing them while live."""
        variable, below = path[0], {path[1:] + part for part in parts}
        _set(state, variable, state.get(variable, _SHARED) | below)
        if self._liveness.needs[self._name].get(variable):
            leaks = self._summaries[self._name].leaks
            leaks[variable] = _limit_paths(leaks[variable] | below)

    def _call(self, call: Call, state: State, live: Iterable[Path]) -> Sharing:
        callee = self._summaries.get(call.function)
        if callee is None:
            for argument in filter(None, call.arguments):
                self._take_value(state, argument, live)
            return _SHARED
        callee.callers[self._name] = None
        paths = dict(zip(callee.parameters, call.arguments, strict=False))
        for name, before in callee.parameters.items():
            path = paths.get(name)
            if path is None:
                sharing = _SHARED
            elif is_live(path, live):
                sharing = _sharing_at(state, path)
                self._leak(state, path, callee.leaks[name])
            else:
                sharing = _move_out(state, path)
            callee.parameters[name] = _limit_paths(before | sharing)
            if callee.parameters[name] != before:
                self._pending[call.function] = None
        return callee.result


def _label_of(function: str, claim: Claim) -> str:
    return f"{CLAIMED}{function} {claim.target}"


def _claims(sharing: Sharing) -> list[str]:
    """Return the labels that mark a value as a part of a state, unless it is shared anyway."""
    return [] if () in sharing else [path[0] for path in sharing if path[0].startswith(CLAIMED)]


def _sharing_at(state: State, path: Path) -> Sharing:
    sharing = state.get(path[0], _SHARED)
    for label in path[1:]:
        if () in sharing:
            return _SHARED
        sharing = frozenset(shared[1:] for shared in sharing if shared[0] == label)
    return sharing


def _failure_sharing(outcome: Sharing) -> Sharing:
    """Return the sharing of an Option or Result that is known to be a failure.

    It contains no success payload, and an `Err` itself is never updated in place.
    """
    return frozenset(path or (ERR.name,) for path in outcome if overlap(path, (ERR.name,)))


def _move_out(state: State, path: Path) -> Sharing:
    """Move the value out of `path` and return its sharing. The path is then marked as shared."""
    sharing = _sharing_at(state, path)
    _set(state, path[0], state.get(path[0], _SHARED) | {path[1:]})
    return sharing


def _consume_temporary(state: State, temporary: str | None) -> Sharing:
    return _SHARED if temporary is None else state.pop(temporary, _SHARED)


def _constructor_sharing(state: State, parts: Mapping[str, str | None]) -> Sharing:
    return frozenset(
        (label, *path) for label, part in parts.items() for path in _consume_temporary(state, part)
    )


def _set(state: State, variable: str, sharing: Sharing) -> None:
    if () in sharing:
        state.pop(variable, None)
    else:
        state[variable] = _limit_paths(sharing)


def _join(first: State, other: State) -> State:
    return {
        name: sharing if sharing == other[name] else _limit_paths(sharing | other[name])
        for name, sharing in first.items()
        if name in other
    }


def _limit_paths(sharing: Sharing) -> Sharing:
    """Over-approximate a sharing with a bounded number of short paths."""
    depth = _MAX_PATH_LENGTH if len(sharing) <= _MAX_PATHS else 1
    cut = {path[:depth] for path in sharing}
    return frozenset(path for path in cut if not any(path[:at] in cut for at in range(len(path))))
