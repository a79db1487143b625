"""`TransientMap`: the mutable view that a loop uses for a large map or set."""

from meshrt.values import Map, Set
from meshrt.values.collections.transient_map import TransientMap


def test_updating_a_transient_leaves_the_shared_map_unchanged() -> None:
    shared = Map({n: n for n in range(1000)})
    for changes in (1, 5, 500):
        transient = shared.open()
        assert transient.__class__ is TransientMap
        for n in range(changes):
            assert (transient.get(n, 0), n + 1000 in transient) == (n, False)
            transient[n] = -1
            transient[n + 1000] = n
            transient.pop(n + 500, None)
        result = Map.from_transient(transient)
        model = {**dict.fromkeys(range(changes), -1), **{n: n for n in range(changes, 1000)}}
        model |= {n + 1000: n for n in range(changes)}
        for n in range(changes):
            model.pop(n + 500, None)
        assert result.pairs() == list(model.items())
        assert len(transient) == len(result) == len(model)
        assert shared.pairs() == [(n, n) for n in range(1000)]


def test_transient_switches_to_a_private_dict_after_many_writes() -> None:
    shared = Set.of_list(list(range(1000)))
    transient = shared.open()
    assert isinstance(transient, TransientMap)
    transient[1000] = None
    assert transient.private_copy is None
    for n in range(100):
        transient[2000 + n] = None
    assert transient.private_copy is not None
    assert len(Set.from_transient(transient)) == 1101
    assert len(shared) == 1000
