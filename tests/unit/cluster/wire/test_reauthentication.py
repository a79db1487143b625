"""Proofs of a new cookie on an open connection."""

from itertools import permutations

import pytest

from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire.handshake import Acceptor, Identity, Initiator
from meshrt.cluster.wire.messages import CookieProofs
from meshrt.cluster.wire.reauthentication import GRACE_CHECKS, Reauthentication

Pair = tuple[Reauthentication, Reauthentication]


def connected(accepted: tuple[str, str] = ("old", "")) -> Pair:
    """Return the initiator's and the acceptor's side after a handshake with the cookie `old`."""
    initiator = Initiator(Identity("a@h", 1, "old"), b"", None)
    acceptor = Acceptor(Identity("b@h", 2, accepted[0], second_cookie=accepted[1]), b"")
    initiator.start()
    acceptor.receive(initiator.data_to_send())
    acceptor.accept()
    initiator.receive(acceptor.data_to_send())
    (second,) = acceptor.receive(initiator.data_to_send())
    (first,) = initiator.receive(acceptor.data_to_send())
    return first.reauthentication, second.reauthentication


def settle(pair: Pair, *cookies: list[str]) -> list[list[CookieProofs]]:
    """Run both sides past the grace period, and return the messages that each has sent."""
    sent: list[list[CookieProofs]] = [[], []]
    for side in [1, 0] * (GRACE_CHECKS + 1):
        if message := pair[side].check(cookies[side]):
            sent[side].append(message)
            pair[1 - side].receive(message)
    return sent


def revoked(pair: Pair) -> list[bool]:
    return [side.is_revoked for side in pair]


def test_connection_survives_any_order_of_steps_while_it_shares_a_cookie() -> None:
    steps = [["old"], ["old", "new"], ["new", "old"], ["new"]]
    for order in sorted(set(permutations([0, 0, 0, 1, 1, 1]))):
        pair, cookies = connected(), [steps[0], steps[0]]
        for side in order:
            cookies[side] = steps[steps.index(cookies[side]) + 1]
            settle(pair, *cookies)
            assert any(revoked(pair)) == set(cookies[0]).isdisjoint(cookies[1])


def test_proved_cookie_can_be_removed_in_turn() -> None:
    pair = connected()
    settle(pair, ["new"], ["new"])
    settle(pair, ["new"], ["newer"])
    assert revoked(pair)[1]


def test_handshake_counts_only_for_the_cookie_that_matched() -> None:
    pair = connected(accepted=("new", "old"))
    settle(pair, ["old"], ["new"])
    assert revoked(pair) == [False, True]


def test_brief_removals_do_not_add_up() -> None:
    side, _ = connected()
    for cookie in (["ne"] * GRACE_CHECKS + ["old"]) * 2:
        side.check([cookie])
        assert not side.is_revoked


def test_acceptor_proves_nothing_to_a_peer_without_the_new_cookie() -> None:
    assert settle(connected(), ["old", "guess"], ["new", "old"])[1] == []


def test_reflected_proof_is_rejected() -> None:
    pair = connected()
    pair[0].receive(pair[0].check(["new"]))
    settle(pair, ["new"], ["old"])
    assert revoked(pair) == [True, False]


@pytest.mark.parametrize("victim", [0, 1])
def test_proof_from_another_connection_is_rejected(victim: int) -> None:
    (recorded,) = settle(connected(), ["new"], ["new"])[1 - victim]
    side = connected()[victim]
    side.receive(recorded)
    for _ in range(GRACE_CHECKS + 1):
        side.check(["new"])
    assert side.is_revoked


def test_only_the_last_guess_before_a_check_counts() -> None:
    initiator, acceptor = connected()
    for guess in ("new", "wrong"):
        acceptor.receive(initiator.check([guess]))
    assert acceptor.check(["new"]) is None


@pytest.mark.parametrize("proofs", [("0" * 64,) * 3, ("é" * 64,), ("0" * 65,)])
def test_malformed_proofs_are_a_protocol_error(proofs: tuple[str, ...]) -> None:
    with pytest.raises(ProtocolError):
        connected()[1].receive(CookieProofs(proofs))
