import pytest

from meshrt.process.core.links import Effect, by_request, from_link
from meshrt.process.core.process import dead
from meshrt.process.core.reason import (
    KILLED,
    KINDS,
    NOCONNECTION,
    NOPROC,
    NORMAL,
    SHUTDOWN,
    Reason,
    error,
    linked_reason,
    parse_reason,
)

PID = dead(7)


@pytest.mark.parametrize(
    ("reason", "text", "crashing"),
    [
        (NORMAL, "normal", False),
        (error("boom"), "boom", True),
        (KILLED, "killed", True),
        (SHUTDOWN, "shutdown", False),
        (Reason("custom", "tired"), "tired", True),
        (NOCONNECTION, "noconnection", True),
        (NOPROC, "noproc", True),
        (linked_reason(PID, error("boom")), "boom", True),
    ],
)
def test_each_reason_has_a_text_and_a_crash_flag(reason: Reason, text: str, crashing: bool) -> None:
    assert (reason.text, reason.crashing) == (text, crashing)
    assert reason.kind in KINDS


def test_chain_of_links_records_the_original_text_and_the_last_pid() -> None:
    reason = linked_reason(dead(9), linked_reason(PID, error("origin")))
    assert (reason.kind, reason.text, reason.pid) == ("linked", "origin", dead(9))


def test_reasons_are_compared_by_value() -> None:
    assert error("a") == error("a") and hash(error("a")) == hash(error("a"))
    assert error("a") != error("b")
    assert error("killed") != KILLED


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        ("kill", KILLED),
        ("normal", NORMAL),
        ("shutdown", SHUTDOWN),
        ("other", Reason("custom", "other")),
        ("killed", Reason("custom", "killed")),
    ],
)
def test_requested_maps_strings_to_reasons(text: str, reason: Reason) -> None:
    assert parse_reason(text) == reason


@pytest.mark.parametrize("reason", [NORMAL, SHUTDOWN])
def test_link_ignores_a_normal_exit_or_shutdown(reason: Reason) -> None:
    assert from_link(PID, reason, trapping=False) is Effect.IGNORED


@pytest.mark.parametrize("reason", [error("x"), KILLED, NOCONNECTION, Reason("custom", "x")])
def test_link_propagates_a_crash(reason: Reason) -> None:
    assert from_link(PID, reason, trapping=False) == linked_reason(PID, reason)


@pytest.mark.parametrize("reason", [NORMAL, SHUTDOWN, error("x"), KILLED])
def test_trapping_process_gets_a_message_for_every_linked_exit(reason: Reason) -> None:
    assert from_link(PID, reason, trapping=True) is Effect.MESSAGE


def test_a_kill_cannot_be_trapped() -> None:
    assert by_request(KILLED, trapping=True) is KILLED
    assert by_request(KILLED, trapping=False) is KILLED


@pytest.mark.parametrize("reason", [SHUTDOWN, Reason("custom", "x")])
def test_other_exit_requests_terminate_unless_trapped(reason: Reason) -> None:
    assert by_request(reason, trapping=False) is reason
    assert by_request(reason, trapping=True) is Effect.MESSAGE


def test_exit_request_with_reason_normal_never_terminates() -> None:
    assert by_request(NORMAL, trapping=False) is Effect.IGNORED
    assert by_request(NORMAL, trapping=True) is Effect.MESSAGE
