"""The guarantees for builds that cannot read a state.

Only desks differ. The first and the second build have the old type of their state, and the others
the new type. The fourth build can also upgrade the old type, which the model does not see until the
desk's next turn.
"""

from collections.abc import Iterator
from itertools import pairwise
from math import inf

from tests.sharding_model.facts import KEYS_FOR_EACH_HOST, PROMPT, Facts
from tests.sharding_model.history import Life, Node, Request


def violations(facts: Facts) -> Iterator[str]:
    """Yield a description of each violation in one phase."""
    desks = [life for life in facts.lives if life.key.startswith("desk")]
    for life in desks:
        for old, new in pairwise([life, *life.turns]):
            if new.time in facts.phase and not _can_read(new.node, _has_new_type(old.node)):
                yield f"continuity: {life} ran on {new.node}, which cannot read its state"
    for request in facts.requests:
        if "is blocked" in request.error and not may_be_blocked(facts, request.key):
            yield f"blocked: {request} was refused, although the key could have run"
        elif _is_lost_cast(facts, request, desks):
            yield f"lost request: {request}, although its key has continued"
    hosts = [node for node in facts.nodes if node.is_host and node.exited > facts.phase.end]
    for life in facts.hidden:
        if not any(_may_fail(facts, node, other) for node in hosts for other in facts.hidden):
            yield f"blocked: {life} still is at {facts.phase.census}"
    for node in facts.nodes:
        yield from _check_readiness(facts, node, hosts, desks)


def _is_lost_cast(facts: Facts, request: Request, desks: list[Life]) -> bool:
    """Return whether a cast has never run, although a blocked key would have kept it."""
    if request.is_call or request.runs or not (facts.is_calm and facts.is_attached(request)):
        return False
    turns = (turn for life in desks if life.key == request.key for turn in life.turns)
    return any(turn.time > request.time + PROMPT for turn in turns)


def may_be_blocked(facts: Facts, key: str) -> bool:
    """Return whether `key` may have been blocked during the phase."""
    lives = [life for life in facts.lives if life.key == key and key.startswith("desk")]
    return any(
        _may_fail(facts, node, life) and not (life in facts.inherited and _must_return(facts, node))
        for life in lives
        for node in facts.nodes
    )


def may_return_keys(facts: Facts, node: Node) -> bool:
    """Return whether `node` may have met a state that it cannot read."""
    desks = (life for life in facts.history.lives.values() if life.key.startswith("desk"))
    return any(life.started < facts.phase.end and _may_fail(facts, node, life) for life in desks)


def _has_new_type(node: Node) -> bool:
    return "third" in node.build or _upgrades(node)


def _upgrades(node: Node) -> bool:
    return "fourth" in node.build


def _can_read(node: Node, has_new_type: bool) -> bool:
    return _upgrades(node) or _has_new_type(node) == has_new_type


def _may_fail(facts: Facts, node: Node, life: Life) -> bool:
    """Return whether `life` may have had a state that the host `node` cannot read."""
    types = {_has_new_type(life.node)}
    if any(_upgrades(other) and other.started < facts.phase.end for other in facts.history.nodes):
        types.add(True)
    return node.is_host and not all(_can_read(node, each) for each in types)


def _anchors(facts: Facts) -> list[Node]:
    """Return the hosts that have been ready throughout the phase."""
    phase = facts.phase
    hosts = (node for node in facts.nodes if node.is_host and node.passed <= phase.start)
    return [node for node in hosts if min(node.stopped, node.exited) > phase.end]


def _must_return(facts: Facts, node: Node) -> bool:
    """Return whether `node` is on trial, and has a host to which it can return each key."""
    has_stop = any(other.stopped in facts.phase for other in facts.nodes if other is not node)
    # A node that has passed its trial without any desk can get one when another host stops.
    is_on_trial = node.unready > -inf or (node.started in facts.phase and not has_stop)
    return facts.is_calm and is_on_trial and bool(_anchors(facts))


def _check_readiness(
    facts: Facts, node: Node, hosts: list[Node], desks: list[Life]
) -> Iterator[str]:
    phase = facts.phase
    # The desks that were blocked at the last census do not count.
    writers = [facts.inherited[life].node for life in desks if life in facts.inherited]
    unreadable = sum(not _can_read(node, _has_new_type(writer)) for writer in writers)
    changes = [other for other in facts.nodes if other.started in phase or other.stopped in phase]
    is_sole_join = facts.is_calm and changes == [node]
    can_read_all = is_sole_join and not (unreadable or any(d.started in phase for d in desks))
    if node.unready >= phase.census and node.exited > phase.end and node.ready < phase.census:
        if can_read_all or not may_return_keys(facts, node):
            yield f"readiness: {node.name} is not ready at {phase.census}"
        elif _anchors(facts) and any(turn.node is node for turn in facts.survivors.values()):
            yield f"readiness: {node.name} is not ready at {phase.census}, but keeps keys"
    elif node.passed in phase and is_sole_join and unreadable >= KEYS_FOR_EACH_HOST * len(hosts):
        yield f"readiness: {node.name} is ready, although it cannot read its share"
