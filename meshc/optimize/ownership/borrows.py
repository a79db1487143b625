"""A value that is taken out of a map, a struct or a variable is *lent*, and goes back before its
place is read again:

    let cart = carts.get_or(user, %{})
    if cart.size() < 10 do
      carts.put(user, cart.put(item, 1))        the entry is replaced: `cart` need not go back,
                                                and changes in place
    else
      carts                                     it goes back as it was, and still has one owner
    end

So to look at a value does not share it. Nothing is emitted for this: the value has been in its
place all the time.

Later passes may put off a read within its statement, as when a loop goes through a list and not
through a copy, unless the statement changes a value by that very name. So what goes back in the
middle of a statement that reads it is shared.
"""

from __future__ import annotations

from collections import defaultdict

from meshc.optimize.ownership.ops import (
    VALUES,
    EndBorrow,
    Flow,
    MapGet,
    Missing,
    Move,
    Path,
    Read,
    Return,
    Step,
    overlap,
    reads,
)

# The holder where a map had no such key.
_NOBODY = ""

# Loans and their ends in one function: each makes the analysis of all others longer.
_MOST = 150


def infer_borrows(flow: Flow) -> None:
    """Mark the steps whose values are lent, and add those that give them back."""
    readers: defaultdict[str, list[Path]] = defaultdict(list)
    entries: defaultdict[Step, list[Step]] = defaultdict(list)
    for step in flow.steps:
        for path in reads(step):
            readers[path[0]].append(path)
        for following in step.after:
            entries[following].append(step)
    # A temporary that no step reads is taken whole, whether it is live or not.
    holders = {*readers, *(s.target for s in flow.steps if s.target and not s.target.isdecimal())}
    added: defaultdict[Step, list[Step]] = defaultdict(list)
    room = _MOST
    # In their order: a value goes back before what it is from does, if that has been lent itself.
    for step in flow.steps:
        if isinstance(step, MapGet | Move) and _may_lend(step, holders, readers, flow.fixed):
            step.is_lent = True
            room -= 1 + _Loan(step, holders).give_back(entries, added)
            if room < 0:
                break
    steps: list[Step] = []
    left = flow.steps[::-1]
    while left:
        steps.append(left.pop())
        left += added.get(steps[-1], ())
    flow.steps[:] = steps


def _may_lend(
    step: MapGet | Move, holders: set[str], readers: dict[str, list[Path]], fixed: frozenset[str]
) -> bool:
    """Whether a step can lend, and that may be of use."""
    if step.target not in holders or step.target in _naming(step):
        return False
    if isinstance(step, MapGet):
        return True
    whole = step.path[0]
    if step.target.isdecimal() or whole.isdecimal():
        return False
    return whole in fixed or sum(overlap(path, step.path) for path in readers[whole]) > 1


def _naming(step: MapGet | Move) -> tuple[str, ...]:
    """The variables that say which place a step takes from."""
    return (step.path[0], *(step.key or ())) if isinstance(step, MapGet) else step.path[:1]


class _Loan:
    """What one step lends. It is over before each of `_ends`."""

    def __init__(self, start: MapGet | Move, holders: set[str]) -> None:
        self._start = start
        self._holders = holders
        self._naming = _naming(start)
        self._ends: set[Step] = {start}

    def give_back(self, entries: dict[Step, list[Step]], added: dict[Step, list[Step]]) -> int:
        """Add a step wherever it ends: how many. `entries` has the steps before each one, `added`
        gets the new ones behind each."""
        start = self._start
        while True:
            held = self._held()
            self._ends.update(s for s in held if any(other not in held for other in entries[s]))
            if self._ends.intersection(held) == {start}:
                break
        path, key = (
            ((*start.path, VALUES), start.key) if isinstance(start, MapGet) else (start.path, None)
        )
        names, count = set(held.values()), 0
        for step, holder in held.items():
            for at, following in enumerate(step.after if holder else ()):
                if following is start or following not in held:
                    is_early = not names.isdisjoint(following.beside)
                    back = step.after[at] = EndBorrow(None, path, key, holder, is_early)
                    back.beside = following.beside
                    back.after.append(following)
                    entries[back] = [step]
                    entries[following][entries[following].index(step)] = back
                    added[step].append(back)
                    count += 1
        return count

    def _held(self) -> dict[Step, str]:
        """The steps during the loan, each with the variable that has the value behind it. Where two
        ways disagree about that it has to end, and this is to be asked again."""
        assert self._start.target is not None
        held: dict[Step, str] = {self._start: self._start.target}
        arriving: dict[Step, str] = {}
        waiting: list[Step] = [self._start]
        while waiting:
            step = waiting.pop()
            holder = held[step]
            for following in step.after:
                known = arriving.get(following)
                if following in self._ends or known == holder or (known and not holder):
                    continue
                behind = None if known else self._behind(following, holder)
                if behind is None:
                    self._ends.add(following)
                else:
                    arriving[following], held[following] = holder, behind
                    waiting.append(following)
        return held

    def _behind(self, step: Step, holder: str) -> str | None:
        """Who has the value behind a step; None if it has to go back before."""
        start = self._start
        if isinstance(step, Return) or step.target == holder or step.target in self._naming:
            return None
        # To look at a map is not to look at its values.
        is_apart = isinstance(step, Read) and isinstance(start, MapGet)
        if not is_apart and any(overlap(path, start.path) for path in reads(step)):
            return None
        if isinstance(step, Missing) and step.variable == holder == start.target:
            return _NOBODY
        if isinstance(step, Move) and step.path == (holder,) and step.target in self._holders:
            return step.target
        return holder
