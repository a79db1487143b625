"""Exhaustive model check of the link protocol between two processes."""

from collections.abc import Iterator
from typing import NamedTuple

from meshrt.cluster.state.session_links import SessionLinks

PAIR = (1, 1)


class End(NamedTuple):
    """One side's state: its link, its messages in flight, and its number of remaining actions."""

    linked: bool
    unlinking: int | None
    unlinks: int
    in_flight: tuple[tuple[str, int], ...]
    acts: int


def restored(end: End) -> SessionLinks:
    links = SessionLinks()
    links.linked = {PAIR} if end.linked else set()
    links.unlinking = {} if end.unlinking is None else {PAIR: end.unlinking}
    links._unlinks = end.unlinks
    return links


def saved(links: SessionLinks, end: End, *said: tuple[str, int]) -> End:
    unlinking = links.unlinking.get(PAIR)
    return End(PAIR in links.linked, unlinking, links._unlinks, end.in_flight + said, end.acts)


def after_an_act(end: End) -> Iterator[End]:
    """Yield the state after a link and after an unlink, skipping any that would be a no-op."""
    end = end._replace(acts=end.acts - 1)
    links = restored(end)
    if links.add_link(*PAIR):
        yield saved(links, end, ("link", 0))
    links = restored(end)
    id_ = links.unlink(*PAIR)
    if id_ is not None:
        yield saved(links, end, ("unlink", id_))


def after_receiving(end: End, what: str, id_: int) -> End:
    links = restored(end)
    if what == "unlink":
        links.drop_link(*PAIR)
        return saved(links, end, ("unlinked", id_))
    if what == "link":
        links.link_of_peer(*PAIR)
    else:
        links.on_unlink_ack(*PAIR, id_)
    return saved(links, end)


def after_a_step(end: End, other: End) -> Iterator[tuple[End, End]]:
    """Yield every state that is reachable by one step of `end`."""
    if end.acts:
        for acted in after_an_act(end):
            yield acted, other
    if other.in_flight:
        first, *rest = other.in_flight
        yield after_receiving(end, *first), other._replace(in_flight=tuple(rest))


def test_both_sides_agree_in_every_interleaving() -> None:
    """Each side links or unlinks up to three times, and messages may be delayed arbitrarily."""
    begin = End(False, None, 0, (), 3)
    seen, open_ = {(begin, begin)}, [(begin, begin)]
    outcomes = set()
    while open_:
        one, other = open_.pop()
        if not one.in_flight and not other.in_flight:
            assert one.linked == other.linked
            assert one.unlinking is other.unlinking is None
            outcomes.add(one.linked)
        steps = {*after_a_step(one, other), *((b, a) for a, b in after_a_step(other, one))}
        open_ += steps - seen
        seen |= steps
    assert outcomes == {False, True}
    assert len(seen) > 500
