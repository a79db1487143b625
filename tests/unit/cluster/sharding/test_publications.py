"""The division of publications between the slot of a moving key and the log of its next node."""

from hypothesis import given
from hypothesis import strategies as st

from meshrt.cluster.sharding.protocol.entries import Entry, Message
from meshrt.cluster.sharding.protocol.publications import (
    MAX_LENGTH,
    Floors,
    Handover,
    PublicationLog,
    Published,
)
from meshrt.cluster.wire.messages import Incarnation

NEWS = ("news", "Int")
MEMBER, OUTSIDER = Incarnation("member", 1), Incarnation("outsider", 1)
HANDOVER = Handover(5, {"member"})


def published(sender: Incarnation | None, number: int, serial: int) -> Published:
    return Published(NEWS, serial, sender, number, serial)


def log_of(*publications: Published, own_round: int = 0) -> PublicationLog:
    log = PublicationLog()
    for item in publications:
        log.add(item, own_round)
    return log


def missed(log: PublicationLog, floors: Floors | None = None) -> list[int]:
    return [item.serial for item in log.missed(NEWS, HANDOVER, floors or {})]


@given(st.lists(st.integers(3, 7)), st.integers(0, 20), st.sampled_from([MEMBER, None]))
def test_slot_and_log_have_each_publication_of_a_member_once(
    rounds: list[int], surplus: int, sender: Incarnation | None
) -> None:
    stream = [published(sender, number, at) for at, number in enumerate(sorted(rounds), 1)]
    # The old node has all publications of the earlier rounds, and any number of the later ones.
    received = stream[: sum(number < HANDOVER.round for number in rounds) + surplus]
    kept = [item.serial for item in received if not HANDOVER.is_left_out(item.entry(7))]
    assert kept + missed(log_of(*stream)) == [item.serial for item in stream]


def test_floor_divides_the_publications_of_a_node_outside_the_view() -> None:
    stream = [published(OUTSIDER, number, serial) for serial, number in enumerate([1, 9, 1, 9], 1)]
    assert not any(HANDOVER.is_left_out(item.entry(7)) for item in stream)
    assert missed(log_of(*stream, own_round=5), {OUTSIDER: 2}) == [3, 4]


def test_floor_divides_the_publications_of_a_member_that_has_not_reached_the_round() -> None:
    stream = [published(MEMBER, number, serial) for serial, number in enumerate([4, 4, 4, 5], 1)]
    assert missed(log_of(*stream), {MEMBER: 2}) == [3, 4]


def test_log_adds_no_publication_of_a_node_that_has_left_the_view() -> None:
    assert missed(log_of(published(OUTSIDER, 5, 1), own_round=4)) == []


def test_only_publications_are_left_out_of_a_slot() -> None:
    assert not HANDOVER.is_left_out(Entry(Message(7, "text"), MEMBER, None, 6))


def test_key_gets_only_the_publications_of_its_group() -> None:
    assert missed(log_of(Published(("sport", "Int"), 1, MEMBER, 5, 1))) == []


def test_finished_round_removes_the_publications_of_earlier_ones() -> None:
    log = log_of(published(MEMBER, 4, 1), published(MEMBER, 5, 2))
    log.trim(5)
    assert (len(log), missed(log)) == (1, [2])
    log.trim(6)
    assert (len(log), missed(log)) == (0, [])


def test_publication_without_a_round_is_kept_for_the_round_in_which_it_arrived() -> None:
    log = log_of(published(OUTSIDER, 1, 1), own_round=5)
    log.trim(5)
    assert missed(log) == [1]


def test_full_log_drops_its_oldest_publications_and_says_so() -> None:
    log = log_of(*[published(MEMBER, 5, 1)] * MAX_LENGTH)
    assert log.is_complete(HANDOVER)
    log.add(published(MEMBER, 6, 2), 5)
    assert len(log) == MAX_LENGTH
    assert not log.is_complete(HANDOVER)
    assert log.is_complete(HANDOVER._replace(round=6))
