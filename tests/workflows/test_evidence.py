"""The checks of the provider's log find each kind of violation."""

import pytest

from tests.workflows import evidence
from tests.workflows.evidence import SHIPPED
from tests.workflows.provider import ACCEPTED, UNANSWERED, Request


def log_of(text: str) -> list[Request]:
    """Return a request for each `ACTION:KEY` of the order `a`. A `!` marks a lost answer."""
    requests = []
    for time, word in enumerate(text.split()):
        action, key = word.rstrip("!").split(":")
        outcome = UNANSWERED if word.endswith("!") else ACCEPTED
        requests.append(Request(action, "a", key, "n1", outcome, True, time, time + 1.5))
    return requests


@pytest.mark.parametrize(
    ("text", "result", "violation"),
    [
        ("charge:1! charge:1 ship:2", SHIPPED, None),
        ("charge:1 insure:2 refund:3", "Err(Cancelled)", None),
        ("charge:1! charge:2 ship:3", SHIPPED, "several keys"),
        ("charge:1 ship:1", SHIPPED, "one key for"),
        ("charge:1", "Err(Cancelled)", "the effects are"),
        ("charge:1 ship:2 refund:3", "Err(Cancelled)", "the effects are"),
        ("ship:2", SHIPPED, "the effects are"),
    ],
)
def test_saga_is_checked(text: str, result: str, violation: str | None) -> None:
    violations = evidence.saga_violations(log_of(text), {"a": result})
    assert [violation in line for line in violations] == [True] if violation else not violations


def test_only_a_request_after_a_success_is_a_repeat() -> None:
    requests = log_of("charge:1! charge:1 charge:1")
    assert evidence.repeats(requests) == requests[2:]


def test_limits_and_order_are_measured() -> None:
    requests = log_of("job:1 job:2 job:3 job:4")
    for request, subject in zip(requests, "cabd", strict=True):
        request.subject = subject
    assert evidence.peak_concurrency(requests) == 2
    assert evidence.shortest_span(requests, 3) == 2
    assert evidence.overtaking(requests, "abcd") == 2
