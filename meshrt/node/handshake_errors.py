"""Conversion of rejection reasons between the state machine and the handshake."""

from __future__ import annotations

from meshrt.node.state.session import Outcome
from meshrt.node.state.session import Refusal as Decision
from meshrt.node.wire.handshake import Refusal

_WORDS = {
    Decision.OWN_NAME: Refusal.OWN_NAME,
    Decision.CONNECTED: Refusal.ALREADY_CONNECTED,
    Decision.CONNECTING: Refusal.ALREADY_CONNECTING,
    Decision.NAME_IN_USE: Refusal.NAME_IN_USE,
}


def refusal_of(decision: Decision | None, own_name: str) -> tuple[Refusal, str] | None:
    """Return the handshake rejection that the node `own_name` sends, or None to admit the peer."""
    if decision is None:
        return None
    if decision in (Decision.CONNECTED, Decision.CONNECTING):
        # Include this node's name. The peer may have dialled a different name, and would otherwise
        # wait for a connection from that node.
        return _WORDS[decision], own_name
    return _WORDS[decision], decision.value


def outcome_of_refusal(reason: int | None) -> Outcome:
    """Return the outcome of a dial that was rejected with `reason`."""
    if reason in (Refusal.ALREADY_CONNECTED, Refusal.ALREADY_CONNECTING):
        return Outcome.GAVE_WAY
    if reason == Refusal.NAME_IN_USE:
        return Outcome.NAME_IN_USE
    return Outcome.REFUSED
