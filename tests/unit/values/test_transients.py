"""What loops have in the place of tables and lists that others have too."""

from collections import deque

from hypothesis import given
from hypothesis import strategies as st

from meshrt.values import List, Map, Set
from meshrt.values.collections.transient_list import TransientDeque, TransientStack
from meshrt.values.collections.transient_map import TransientMap


def test_a_large_map_that_others_have_stays_as_it_is() -> None:
    shared = Map({n: n for n in range(1000)})
    _others = [shared]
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
    _others = [shared]
    lent = shared.open()
    assert isinstance(lent, TransientMap)
    lent[1000] = None
    assert lent.own is None
    for n in range(100):
        lent[2000 + n] = None
    assert lent.own is not None
    assert len(Set.closed(lent)) == 1101
    assert len(shared) == 1000


@given(st.lists(st.tuples(st.integers(0, 5), st.lists(st.integers(), max_size=4))))
def test_a_stack_over_a_long_list_changes_as_a_python_list(
    changes: list[tuple[int, list[int]]],
) -> None:
    shared = List.from_iterable(range(300))
    lent = shared.stack()
    assert isinstance(lent, TransientStack)
    model = list(range(300))[::-1]
    for gone, items in changes:
        for stack in (lent, model):
            if not gone:
                stack += items
            elif not items:
                del stack[-gone:]
            elif gone == len(items) == 1:
                stack[-1] = items[0]
            else:
                stack[-gone:] = items
        assert len(lent) == len(model)
        assert [lent[-1 - at] for at in range(8)] == [model[-1 - at] for at in range(8)]
    assert List.of_stack(lent).to_python() == model[::-1]
    assert shared.to_python() == list(range(300))


@given(st.lists(st.tuples(st.integers(0, 5), st.integers(0, 2), st.lists(st.integers()))))
def test_a_deque_over_a_long_list_changes_as_that_of_python(
    changes: list[tuple[int, int, list[int]]],
) -> None:
    shared = List.from_iterable(range(300))
    lent = shared.deque()
    assert isinstance(lent, TransientDeque)
    model = deque(range(300))
    for gone, put, items in changes:
        for each in (lent, model):
            for _ in range(gone):
                each.popleft()
            for item in range(put):
                each.appendleft(item)
                each[0] = -item
                each.append(item)
            each.extend(items)
        assert len(lent) == len(model)
        assert [lent[at] for at in (0, 1, 2, -1)] == [model[at] for at in (0, 1, 2, -1)]
    assert List.of_deque(lent).to_python() == list(model)
    assert shared.to_python() == list(range(300))


def test_a_stack_that_is_cleared_is_empty() -> None:
    lent = List.from_iterable(range(300)).stack()
    lent.append(1)
    lent.clear()
    assert not lent
    lent.append(2)
    assert List.of_stack(lent).to_python() == [2]
