"""A value that is taken out of a map is *lent* to its variable, and goes back where the map is used again:

    let cart = carts.get_or(user, %{})
    if cart.size() < 10 do
      carts.put(user, cart.put(item, 1))        the entry is replaced: `cart` need not go back, and changes in place
    else
      carts                                     it goes back as it was, and still has one owner
    end

So to look at a value does not share it with its map. Nothing is emitted for this: the entry has been there all the time.
"""

from __future__ import annotations

from collections import defaultdict

from meshc.lower.ownership.steps import (
    Flow,
    Get,
    GiveBack,
    Look,
    Missing,
    Return,
    Step,
    Take,
    overlap,
    reads,
)

# The holder where the map had no such key.
_NOBODY = ""


def lend_values(flow: Flow) -> None:
    """Mark the `Get`s whose values are lent, and add the steps that give them back."""
    read = {path[0] for step in flow.steps for path in reads(step)}
    # A temporary that no step reads is taken whole, whether it is live or not.
    holders = {name for step in flow.steps if (name := step.target) and not name.isdecimal()} | read
    # In their order: a value goes back before the map does, if that has been lent itself.
    for get in [step for step in flow.steps if isinstance(step, Get)]:
        if get.target in holders and get.target not in (get.path[0], *(get.key or ())):
            _lend(flow, get, holders)


def _lend(flow: Flow, get: Get, holders: set[str]) -> None:
    before: defaultdict[Step, list[Step]] = defaultdict(list)
    for step in flow.steps:
        for following in step.after:
            before[following].append(step)
    ends: set[Step] = {get}
    while True:
        held = _held(get, holders, ends)
        entered = {step for step in held if any(other not in held for other in before[step])}
        if entered <= ends and ends.isdisjoint(held.keys() - {get}):
            break
        ends |= entered
    get.is_lent = True
    steps: list[Step] = []
    for step in flow.steps:
        steps.append(step)
        for at, following in enumerate(step.after if held.get(step) else ()):
            if following is get or following not in held:
                back = step.after[at] = GiveBack(None, get.path, get.key, held[step])
                back.after.append(following)
                steps.append(back)
    flow.steps[:] = steps


def _held(get: Get, holders: set[str], ends: set[Step]) -> dict[Step, str]:
    """The steps during the loan, each with the variable that has the value behind it. `ends`, before which it is over,
    get those where two ways disagree."""
    assert get.target is not None
    held: dict[Step, str] = {get: get.target}
    arriving: dict[Step, str] = {}
    waiting: list[Step] = [get]
    while waiting:
        step = waiting.pop()
        holder = held[step]
        for following in step.after:
            known = arriving.get(following)
            if following in ends or known == holder or (known and not holder):
                continue
            behind = None if known else _behind(following, holder, get, holders)
            if behind is None:
                ends.add(following)
            else:
                arriving[following], held[following] = holder, behind
                waiting.append(following)
    return held


def _behind(step: Step, holder: str, get: Get, holders: set[str]) -> str | None:
    """Who has the value behind a step; None if it has to go back before."""
    if isinstance(step, Return) or step.target in (holder, get.path[0], *(get.key or ())):
        return None
    if not isinstance(step, Look) and any(overlap(path, get.path) for path in reads(step)):
        return None
    if isinstance(step, Missing) and step.variable == holder == get.target:
        return _NOBODY
    if isinstance(step, Take) and step.path == (holder,) and step.target in holders:
        return step.target
    return holder
