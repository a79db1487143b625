"""Admission control for unauthenticated connections."""

from collections.abc import Callable

import pytest

from meshrt.cluster.wire.admission import (
    BURST_SECONDS,
    GRACE_SECONDS,
    HANDSHAKES_PER_SECOND,
    MAX_PENDING_HANDSHAKES,
    Admission,
)

BURST = BURST_SECONDS * HANDSHAKES_PER_SECOND
FLOOD = range(4 * MAX_PENDING_HANDSHAKES)

ATTACKS = pytest.mark.parametrize(
    ("member", "attacker"),
    [
        ("10.0.0.1", lambda _: "10.0.0.2"),
        ("10.0.0.1", lambda n: f"10.0.1.{n % 256}"),
        ("::ffff:10.0.0.1", lambda n: f"::ffff:10.0.1.{n % 256}"),
        ("10.0.0.1", lambda n: f"2001:db8::{n:x}"),
        ("2001:db8::1", lambda _: "2001:db8::2"),
        ("fe80::1%eth0", lambda _: "fe80::2%eth0"),
        ("2001:db8:0:1::1", lambda n: f"2001:db8:0:2::{n:x}"),
        ("2001:db8:1::1", lambda n: f"2001:db8:2:{n:x}::1"),
    ],
)


def try_handshake(
    admission: Admission[object], address: str, now: float = 0, *, succeeds: bool = False
) -> bool:
    key = object()
    admission.add(key, address, now)
    is_allowed = admission.start_tls(key, now)
    admission.remove(key, authenticated=is_allowed and succeeds)
    return is_allowed


@ATTACKS
@pytest.mark.parametrize("completes_tls", [False, True])
def test_flood_evicts_only_its_own_connections(
    member: str, attacker: Callable[[int], str], completes_tls: bool
) -> None:
    admission: Admission[object] = Admission()
    admission.add("member", member, 0)
    for number in FLOOD:
        assert admission.add(number, attacker(number), 0) != "member"
        if completes_tls:
            admission.finish_tls(number)
    assert len(admission) == MAX_PENDING_HANDSHAKES


@ATTACKS
def test_flood_exhausts_only_its_own_rate(member: str, attacker: Callable[[int], str]) -> None:
    admission: Admission[object] = Admission()
    allowed = sum(try_handshake(admission, attacker(n)) for n in range(5 * BURST))
    assert BURST - 1 <= allowed <= 4 * BURST
    assert try_handshake(admission, member)


def test_members_sharing_one_address_retain_half_of_the_slots() -> None:
    admission: Admission[object] = Admission()
    for number in FLOOD:
        admission.add(number, "10.0.0.2", 0)
    members = [f"member {number}" for number in range(MAX_PENDING_HANDSHAKES // 2)]
    evicted = [admission.add(member, "10.0.0.1", 0) for member in members]
    evicted += [admission.add(-1 - number, "10.0.0.2", 0) for number in FLOOD]
    assert not set(evicted) & set(members)


def test_one_address_may_use_every_free_slot() -> None:
    admission: Admission[int] = Admission()
    for number in range(MAX_PENDING_HANDSHAKES):
        assert admission.add(number, "10.0.0.1", 0) is None
    assert admission.add(-1, "10.0.0.1", 0) == 0


def test_stalled_handshakes_do_not_evict_new_connections_from_the_same_address() -> None:
    admission: Admission[int] = Admission()
    for number in range(MAX_PENDING_HANDSHAKES):
        admission.add(number, "10.0.0.1", 0)
        admission.finish_tls(number)
    assert [admission.add(key, "10.0.0.1", 0) for key in (-1, -2)] == [0, 1]


def test_storm_from_one_address_lets_its_started_handshakes_finish() -> None:
    admission: Admission[object] = Admission()
    for number in range(MAX_PENDING_HANDSHAKES):
        admission.add(number, "10.0.0.1", 0)
        admission.start_tls(number, 0)
    assert admission.add("early", "10.0.0.1", GRACE_SECONDS / 2) == "early"
    assert admission.add("other address", "10.0.0.2", GRACE_SECONDS / 2) == 0
    assert admission.add("late", "10.0.0.1", GRACE_SECONDS) == 1


def test_mapped_address_shares_the_rate_of_its_ipv4_address_until_it_refills() -> None:
    admission: Admission[object] = Admission()
    while try_handshake(admission, "10.0.0.1"):
        pass
    assert not try_handshake(admission, "::ffff:10.0.0.1")
    assert try_handshake(admission, "::ffff:10.0.0.1", now=2 / HANDSHAKES_PER_SECOND)


def test_authenticated_connections_are_not_rate_limited() -> None:
    admission: Admission[object] = Admission()
    for _ in range(2 * BURST):
        assert try_handshake(admission, "10.0.0.1", succeeds=True)
