"""Isolation: the reasons why a node without peers must not assume that it is alone.

The first node of a cluster has no peers, and neither has a node with a wrong cookie. Only the first
may become ready, because a deployment would replace the nodes that hold the keys with the second.
The two differ in how their dials fail. If nothing accepts the connection, no node is there. If the
handshake fails, a node may be there, and that fact is an *obstacle* until a later dial has another
result. A dial that has not finished and a DNS lookup that fails temporarily are obstacles too.
For a limited time, so is a DNS answer that lacks the node itself, because it may be stale.

A node whose packets are all dropped cannot be distinguished from a first node.
"""

from collections.abc import Collection
from dataclasses import dataclass
from math import inf

from meshrt.cluster.state.membership import FIRST_PAUSE, MAX_PEERS, MAX_STATIC_PAUSE
from meshrt.system.terminal import escape_controls
lazy from meshrt.cluster.wire.dialling import DialFailed
lazy from meshrt.cluster.wire.handshake import Rejection

_MAX_DETAIL = 300
"""The number of characters kept of an error, which can quote an unauthenticated peer."""


@dataclass(frozen=True, slots=True)
class _Obstacle:
    """An obstacle at one peer.

    Attributes:
        redial_at: The time at which the peer is due for another dial.
        pause: The delay after the next failure, in seconds.
    """

    reason: str
    has_failed: bool = False
    redial_at: float = inf
    pause: float = FIRST_PAUSE


class Obstacles:
    """The obstacles at a set of peers, each identified by its node name or by its address."""

    def __init__(self) -> None:
        self._obstacles: dict[str, _Obstacle] = {}

    def reason(self) -> str:
        """Describe one obstacle for an operator, preferably a failure. Return "" without any."""
        obstacles = self._obstacles.values()
        first = max(obstacles, key=lambda obstacle: obstacle.has_failed, default=None)
        return "" if first is None else first.reason

    def expect(self, peer: str) -> None:
        """Record that the first dial of `peer` is about to start."""
        self._obstacles.setdefault(peer, _Obstacle(f"it is still connecting to {peer}"))

    def on_dial_failed(self, peer: str, failure: DialFailed, now: float) -> None:
        """Replace the obstacle at `peer` with the one that `failure` implies, if any."""
        reason = _reason_for(peer, failure)
        previous = self._obstacles.get(peer)
        if not reason:
            self.remove(peer)
        elif previous is not None or len(self._obstacles) < MAX_PEERS:
            pause = FIRST_PAUSE if previous is None else previous.pause
            next_pause = min(2 * pause, MAX_STATIC_PAUSE)
            self._obstacles[peer] = _Obstacle(reason, True, now + pause, next_pause)

    def remove(self, peer: str) -> None:
        """Remove the obstacle at `peer`, which has connected or is no longer wanted."""
        self._obstacles.pop(peer, None)

    def retain(self, peers: Collection[str]) -> None:
        """Remove the obstacles at all peers except `peers`."""
        self._obstacles = {peer: each for peer, each in self._obstacles.items() if peer in peers}

    def due_for_redial(self, now: float) -> list[str]:
        """Return the peers whose delay since the last failed dial has passed."""
        return [peer for peer, each in self._obstacles.items() if each.redial_at <= now]


def _reason_for(peer: str, failure: DialFailed) -> str:
    """Describe the obstacle that a failed dial implies. Return "" if no member is at `peer`."""
    if failure.is_lookup_failure:
        return describe_lookup_failure(peer, failure.reason)
    if failure.tcp or failure.own_name:
        return ""
    if failure.rejection in (Rejection.OWN_NAME, Rejection.OTHER_CLUSTER):
        return ""
    is_superseded = failure.rejection in (Rejection.ALREADY_CONNECTED, Rejection.ALREADY_CONNECTING)
    if is_superseded or failure.rejected_locally:
        return f"it is still connecting to {peer}"
    if failure.is_cookie_rejected:
        return f"{peer} rejects it: the cookies differ. Use the same cookie on all nodes"
    detail = escape_controls(failure.reason)[:_MAX_DETAIL]
    if failure.rejection == Rejection.NAME_IN_USE:
        detail += ". Give each node its own name"
    if failure.rejection is not None:
        return f"{peer} rejects it: {detail.removeprefix('refused: ')}"
    remedy = "Check that node's log"
    if failure.may_be_certificate:
        remedy = "Check the TLS certificates of both nodes"
    return f"it cannot connect to {peer}: {detail}. {remedy}"


def describe_lookup_failure(name: str, error: str) -> str:
    """Describe the obstacle of a DNS lookup of `name` that has failed temporarily."""
    return f"the DNS lookup of {name} fails: {error}. Check the DNS server"
