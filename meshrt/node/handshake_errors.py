"""Who is not let in, and why: decisions of the state half in the words of the handshake, and
back."""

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
    """What the node `own_name` answers to a peer: None if it lets it in."""
    if decision is None:
        return None
    if decision in (Decision.CONNECTED, Decision.CONNECTING):
        # The peer may have dialled another name, and would wait for that.
        return _WORDS[decision], own_name
    return _WORDS[decision], decision.value


def outcome_of_refusal(reason: int | None) -> Outcome:
    """What a dial has come to that was refused for that reason."""
    if reason in (Refusal.ALREADY_CONNECTED, Refusal.ALREADY_CONNECTING):
        return Outcome.GAVE_WAY
    if reason == Refusal.NAME_IN_USE:
        return Outcome.NAME_IN_USE
    return Outcome.REFUSED
