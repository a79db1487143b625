"""The guarantees of the linked child of a den, which `init` and `resume` start."""

from collections.abc import Iterator
from itertools import pairwise

from tests.sharding_model.facts import Facts
from tests.sharding_model.history import Child, Life


def violations(facts: Facts) -> Iterator[str]:
    """Yield a description of each violation in one phase."""
    phase = facts.phase
    for life in (life for life in facts.lives if life.key.startswith("den")):
        children = [child for child in facts.history.children.values() if child.life is life]
        for old, new in pairwise(children):
            may_be_copy = facts.long_stalls and old.node is not new.node
            if new.started in phase and new.started < _end(old) and not may_be_copy:
                yield f"child: {life} has two at {new.started}"
        yield from _check_turns(facts, life, children)
        nodes = [child.node for child in children if child.started <= phase.end < _end(child)]
        if nodes != ([facts.survivors[life].node] if life in facts.survivors else []):
            yield f"child: those of {life} are on {[node.name for node in nodes]} at {phase.census}"


def _end(child: Child) -> float:
    return min(child.exited, child.node.exited)


def _check_turns(facts: Facts, life: Life, children: list[Child]) -> Iterator[str]:
    """Check that `resume` precedes each request on a new node."""
    for turn in (turn for turn in life.turns if turn.time in facts.phase):
        nodes = [child.node for child in children if child.started <= turn.time]
        if nodes[-1:] != [turn.node]:
            yield f"child: {life} has none on {turn.node.name} at {turn.time}"
