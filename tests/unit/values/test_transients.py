"""`TransientMap`: the mutable view that a loop uses for a large map or set."""

from meshrt.values import Map, Set
from meshrt.values.collections.transient_map import TransientMap


def test_a_large_map_that_others_have_stays_as_it_is() -> None:
    shared = Map({n: n for n in range(1000)})
    for changes in (1, 5, 500):
        lent = shared.open()
        assert lent.__class__ is TransientMap
        for n in range(changes):
            assert (lent.get(n, 0), n + 1000 in lent) == (n, False)
            lent[n] = -1
            lent[n + 1000] = n
            lent.pop(n + 500, None)
        made = Map.closed(lent)
        model = {**dict.fromkeys(range(changes), -1), **{n: n for n in range(changes, 1000)}}
        model |= {n + 1000: n for n in range(changes)}
        for n in range(changes):
            model.pop(n + 500, None)
        assert made.pairs() == list(model.items())
        assert len(lent) == len(made) == len(model)
        assert shared.pairs() == [(n, n) for n in range(1000)]


def test_who_changes_much_has_a_dict_in_the_end() -> None:
    shared = Set.of_list(list(range(1000)))
    lent = shared.open()
    assert isinstance(lent, TransientMap)
    lent[1000] = None
    assert lent.own is None
    for n in range(100):
        lent[2000 + n] = None
    assert lent.own is not None
    assert len(Set.closed(lent)) == 1101
    assert len(shared) == 1000
