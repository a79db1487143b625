"""The history checker, on valid histories and on histories with a planted violation."""

import pytest

from tests.entities.history import Account, Export, History, export_violations


def history(events: str) -> History:
    """Parse events that are separated by commas, one second apart."""
    return History("".join(f"{n} {event}\n" for n, event in enumerate(events.split(","))))


def kinds(violations: list[str]) -> set[str]:
    return {violation.partition(":")[0] for violation in violations}


def check(events: str, cents: int = 1000, **writes: int) -> set[str]:
    """Return the kinds of violations, given each client's stored writes to the account `k`."""
    return kinds(history(events).violations({"k": Account(cents, sum(writes.values()), writes)}))


WRITE = "a start w write k, a end w 1"


@pytest.mark.parametrize(
    ("events", "writes"),
    [
        (f"{WRITE}, b start r read k, b end r 1, b published w 1", {"a": 1}),
        ("a start w write k, b start r read k, a end w 1, b end r 0", {"a": 1}),
        ("a start w write k, b start r read k, b end r 1, a end w 1", {"a": 1}),
        ("a start w write k, b start x write k, a end w 2, b end x 1", {"a": 1, "b": 1}),
        ("a start w write k, a end w Timeout", {}),
        ("a start w write k, a end w Timeout, b start r read k, b end r 1", {"a": 1}),
        ("a start w write k", {}),
        ("a start w write k, b published w 1", {"a": 1}),
        ("a start w write k, a end w Refused no such handler", {}),
        (f"{WRITE}, a start q query k, a end q 1", {"a": 1}),
        ("a start w write k, b start q query k, a end w 1, b end q absent", {"a": 1}),
        (f"{WRITE}, a start q query k, a end q Incomplete", {"a": 1}),
    ],
)
def test_linearizable_history_passes(events: str, writes: dict[str, int]) -> None:
    assert check(events, **writes) == set()


@pytest.mark.parametrize(
    ("events", "writes", "expected"),
    [
        (f"{WRITE}, b start r read k, b end r 0", {"a": 1}, {"stale read"}),
        (
            "a start w write k, b start r read k, b end r 1, b start s read k, b end s 0",
            {"a": 1},
            {"stale read"},
        ),
        (
            "c start y write k, a start w write k, a end w 2, b start x write k, b end x 1",
            {"a": 1, "b": 1},
            {"stale write"},
        ),
        (
            "a start w write k, b start x write k, a end w 1, b end x 1",
            {"a": 1, "b": 1},
            {"duplicate count"},
        ),
        ("b start r read k, b end r 1, a start w write k", {"a": 1}, {"count without a write"}),
        ("a start w write k, b start r read k, b end r 1", {}, {"count not stored"}),
        (f"b start x write k, {WRITE}", {"b": 1}, {"lost write"}),
        (f"{WRITE}, a start q query k, a end q absent", {"a": 1}, {"missing row"}),
        ("a start q query k, a end q 0", {}, {"extra row"}),
        (
            f"{WRITE}, a start x write k, a end x 2, a start q query k, a end q 1",
            {"a": 2},
            {"stale query"},
        ),
        ("a start w write k, b start q query k, b end q 1", {}, {"count not stored"}),
        (WRITE, {"a": 2}, {"extra write"}),
        (WRITE, {"a": 1, "b": 1}, {"extra write"}),
        ("a start w write k, a end w Overloaded", {"a": 1}, {"extra write"}),
        ("a start w write k, a end w NoProcess", {"a": 1}, {"extra write"}),
    ],
)
def test_planted_violation_is_found(
    events: str, writes: dict[str, int], expected: set[str]
) -> None:
    assert check(events, **writes) == expected


@pytest.mark.parametrize(
    ("events", "writes"),
    [
        (f"b start x write k, {WRITE}, c published x 1", {"a": 1}),
        ("a start w write k, c published w 1", {}),
        ("b start x write k, a start w write k, c published w 1, a end w 2", {"a": 1, "b": 1}),
        ("b start x write k, a start w write k, c published w 1, a end w Overloaded", {"b": 1}),
    ],
)
def test_message_of_an_uncommitted_turn_is_found(events: str, writes: dict[str, int]) -> None:
    assert check(events, **writes) == {"uncommitted turn published"}


@pytest.mark.parametrize("cents", [999, 1001])
def test_changed_total_is_found(cents: int) -> None:
    assert check(WRITE, cents, a=1) == {"wrong total"}


@pytest.mark.parametrize(
    ("events", "expected"),
    [
        ("a held 1, a held 1, b held 2, a held 3", set()),
        ("a held 1, b held 2, b held 2, b held 2, a held 1, a held 1", set()),
        ("a held 1, b held 2, a held 1", {"overlap"}),
        ("a held 2, b held 1", {"overlap"}),
        ("a held 1, b held 1", {"shared token"}),
    ],
)
def test_lease_holders_may_overlap_only_after_a_pause(events: str, expected: set[str]) -> None:
    assert kinds(history(events).lease_violations(pause=3)) == expected


@pytest.mark.parametrize(
    ("client", "token", "is_stale"),
    [("a", 2, False), ("b", 3, False), ("b", 2, True), ("b", 1, True), ("a", 1, True)],
)
def test_new_writer_of_exports_needs_a_greater_token(
    client: str, token: int, is_stale: bool
) -> None:
    assert any(export_violations([Export("a", 2), Export(client, token)])) == is_stale


def test_pause_before_a_line_is_written_counts() -> None:
    assert History("0 a held 1\n5 b held 2\n0.1 a held 1\n").lease_violations(pause=3) == []


def test_leaving_is_not_an_eviction() -> None:
    assert history("a joined 1, b joined 2, a evicts 1, a evicts 2").evictions == ["b"]


def test_line_can_arrive_in_parts() -> None:
    parts = History("0 a start w write k\n1 a end w 1")
    assert parts.calls["w"].count is None
    parts.extend("2\n")
    assert parts.calls["w"].count == 12


def test_invalid_event_is_rejected() -> None:
    with pytest.raises(ValueError, match="invalid event"):
        history("a finish w 1")
