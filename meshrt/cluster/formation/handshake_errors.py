"""Conversion of rejection reasons between the state machine and the handshake."""

from meshrt.cluster.clients.gateway.server import ClientServer
from meshrt.cluster.state.session import Outcome
from meshrt.cluster.state.session import Rejection as Decision
from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.handshake import Rejection

_WORDS = {
    Decision.OWN_NAME: Rejection.OWN_NAME,
    Decision.CONNECTED: Rejection.ALREADY_CONNECTED,
    Decision.CONNECTING: Rejection.ALREADY_CONNECTING,
    Decision.NAME_IN_USE: Rejection.NAME_IN_USE,
}


def rejection_for(decision: Decision | None, own_name: str) -> tuple[Rejection, str] | None:
    """Return the handshake rejection that the node `own_name` sends, or None to admit the peer."""
    if decision is None:
        return None
    if decision in (Decision.CONNECTED, Decision.CONNECTING):
        # Include this node's name. The peer may have dialled a different name, and would otherwise
        # wait for a connection from that node.
        return _WORDS[decision], own_name
    return _WORDS[decision], decision.value


def outcome_of_rejection(reason: int | None) -> Outcome:
    """Return the outcome of a dial that was rejected with `reason`."""
    if reason in (Rejection.ALREADY_CONNECTED, Rejection.ALREADY_CONNECTING):
        return Outcome.SUPERSEDED
    if reason == Rejection.NAME_IN_USE:
        return Outcome.NAME_IN_USE
    return Outcome.REFUSED


def rejection_of_client(server: ClientServer, peer: PeerInfo) -> tuple[Rejection, str] | None:
    """Return the handshake rejection for an authenticated client, or None to admit it."""
    refusal = server.refusal
    if (claims := peer.claims) is not None:
        invalidity = server.tokens.refusal(claims)
        if reason := invalidity or server.token_overload(claims):
            server.tokens.report(claims, f"client {peer.name} refused: {reason}")
            return Rejection.BAD_TOKEN if invalidity else Rejection.UNAVAILABLE, reason
    return (Rejection.UNAVAILABLE, refusal) if refusal else None
