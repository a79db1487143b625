"""The obstacles that keep a node without peers from assuming that it is alone."""

import pytest

from meshrt.cluster.formation.isolation import Obstacles
from meshrt.cluster.state.membership import MAX_PEERS
from meshrt.cluster.wire.dialling import DialFailed
from meshrt.cluster.wire.handshake import Rejection

WRONG_COOKIE = DialFailed("authentication failed", is_cookie_rejected=True)


def refusal(rejection: Rejection, text: str = "no") -> DialFailed:
    return DialFailed(f"refused: {text}", rejection=rejection)


@pytest.mark.parametrize(
    ("failure", "reason"),
    [
        (WRONG_COOKIE, "b rejects it: the cookies differ. Use the same cookie on all nodes"),
        (refusal(Rejection.BAD_VERSION, "versions differ"), "b rejects it: versions differ"),
        (refusal(Rejection.NAME_IN_USE), "b rejects it: no. Give each node its own name"),
        (
            DialFailed("closed", cut_off=True),
            "it cannot connect to b: closed. Check the TLS certificates of both nodes",
        ),
        (DialFailed("no response"), "it cannot connect to b: no response. Check that node's log"),
        (
            DialFailed("try again", tcp=True, is_lookup_failure=True),
            "the DNS lookup of b fails: try again. Check the DNS server",
        ),
        (refusal(Rejection.ALREADY_CONNECTING), "it is still connecting to b"),
        (refusal(Rejection.ALREADY_CONNECTED), "it is still connecting to b"),
        (DialFailed("not needed", rejected_locally=True), "it is still connecting to b"),
        (DialFailed("Connection refused", tcp=True), ""),
        (DialFailed("own name", own_name=True), ""),
        (refusal(Rejection.OWN_NAME), ""),
        (refusal(Rejection.OTHER_CLUSTER), ""),
    ],
)
def test_latest_failure_decides_the_reason(failure: DialFailed, reason: str) -> None:
    obstacles = Obstacles()
    obstacles.on_dial_failed("b", DialFailed("an earlier failure"), 0.0)
    obstacles.on_dial_failed("b", failure, 1.0)
    assert obstacles.reason() == reason


def test_rejection_is_reported_before_an_unfinished_dial() -> None:
    obstacles = Obstacles()
    obstacles.expect("a")
    assert obstacles.reason() == "it is still connecting to a"
    obstacles.on_dial_failed("b", WRONG_COOKIE, 0.0)
    assert obstacles.reason().startswith("b rejects it")


def test_redial_delay_doubles_up_to_5_seconds() -> None:
    obstacles = Obstacles()
    obstacles.expect("a")
    for pause in (0.5, 1, 2, 4, 5, 5):
        obstacles.on_dial_failed("b", WRONG_COOKIE, 0.0)
        assert obstacles.due_for_redial(pause - 0.01) == []
        assert obstacles.due_for_redial(pause) == ["b"]


def test_text_of_a_stranger_is_escaped_and_truncated() -> None:
    obstacles = Obstacles()
    obstacles.on_dial_failed("b", DialFailed("\x1b\n" * 2000), 0.0)
    assert obstacles.reason().isprintable()
    assert len(obstacles.reason()) < 400


def test_number_of_obstacles_is_limited() -> None:
    obstacles = Obstacles()
    for number in range(MAX_PEERS + 1):
        obstacles.on_dial_failed(str(number), WRONG_COOKIE, 0.0)
    assert len(obstacles.due_for_redial(1.0)) == MAX_PEERS
