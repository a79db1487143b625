"""`differing_slots` and `updates_since`, which find the changes between versions without a scan."""

import random

import pytest

from meshrt.values import List, Map, Set
from meshrt.values.collections.list_overlay import differing_slots
from meshrt.values.collections.undo_log import ABSENT
from tests.support.tiers import sampled_seeds


def edited_list(rng, items):
    for _ in range(rng.choice([1, 1, 3, 60])):
        match rng.randrange(6):
            case 0:
                items = items.append(object())
            case 1:
                items = items.prepend(object())
            case 2:
                items = items.drop(rng.randrange(3))
            case 3:
                items = items.concat(List.of(object(), object()))
            case _:
                items = items.with_item(rng.randrange(len(items)), object())
    return items


@pytest.mark.parametrize("seed", sampled_seeds(range(30), 6))
def test_differing_slots_equal_those_of_a_scan(seed):
    rng = random.Random(seed)
    versions = [List.adopt([object() for _ in range(rng.choice([500, 3000]))])]
    compared = 0
    for _ in range(80):
        versions.append(edited_list(rng, rng.choice(versions[-3:])))
        for old, new in (versions[-2:], rng.sample(versions, 2)):
            start, stop = max(old.start, new.start), min(old.stop, new.stop)
            slots = differing_slots(old.items, new.items, start, stop)
            if slots is not None:
                compared += 1
                assert slots == [
                    slot for slot in range(start, stop) if old.items[slot] is not new.items[slot]
                ]
    assert compared > 40


def test_buffers_with_different_bases_have_no_differing_slots():
    one, other = (List.from_iterable(range(200)).with_item(5, -1) for _ in range(2))
    assert differing_slots(one.items, other.items, 0, 200) is None


@pytest.mark.parametrize("seed", sampled_seeds(range(30), 6))
def test_updates_rebuild_any_version_from_any_other(seed):
    rng = random.Random(seed)
    first = dict.fromkeys(range(rng.choice([20, 300])), 0)
    versions = [(Map(first.copy()), first)]
    compared = 0
    for step in range(1, 150):
        table, model = rng.choice(versions[-2:])
        model = model.copy()
        for _ in range(rng.choice([1, 1, 2, 10])):
            key = rng.randrange(-10, 30)
            if rng.random() < 0.4:
                table = table.delete(key)
                model.pop(key, None)
            else:
                table = table.put(key, step)
                model[key] = step
        versions.append((table, model))
        for (old, before), (new, after) in (versions[-2:], rng.sample(versions[-6:], 2)):
            if updates := new.updates_since(old):
                compared += 1
                earlier, last = updates
                assert earlier == {key: before.get(key, ABSENT) for key in earlier}
                kept = [
                    (key, after[key] if key in earlier else value)
                    for key, value in before.items()
                    if key not in earlier or (key in after and key not in last)
                ]
                assert kept + [(key, after[key]) for key in last] == list(after.items())
        if rng.random() < 0.1:
            table, model = rng.choice(versions)
            assert table.pairs() == list(model.items())
    assert compared > 50


def test_updates_have_no_limit_on_their_number():
    old = new = Set(dict.fromkeys(range(100)))
    for item in range(100, 5000):
        new = new.add(item)
    earlier, last = new.updates_since(old)
    assert last == list(earlier) == list(range(100, 5000))


def test_updates_are_found_in_an_unsorted_dict_without_sorting_it():
    first = Map(dict.fromkeys(range(100), 0))
    old = first.put(100, 0).delete(5)
    new = old.delete(6).put(7, 1).put(5, 2).put(101, 3)
    assert 5 in first
    shared = id(first.entries)
    assert new.updates_since(old) == ({6: 0, 7: 0, 5: ABSENT, 101: ABSENT}, [5, 101])
    assert id(new.entries) == shared


def test_unrelated_maps_have_no_updates():
    one, other = (Map(dict.fromkeys(range(100), 0)).put(1, 1) for _ in range(2))
    assert one.updates_since(other) is None


def test_first_deletion_hashes_no_other_key():
    hashed = set()

    class Key(int):
        def __hash__(self):
            hashed.add(int(self))
            return int(self)

    table = Map({Key(number): 0 for number in range(1000)})
    hashed.clear()
    assert len(table.delete(Key(5))) == 999
    assert hashed == {5}
    assert table.keys() == list(range(1000))


@pytest.mark.parametrize("distinct_keys", [1, 5000])
def test_order_forgets_the_keys_of_discarded_versions(distinct_keys):
    base = Map(dict.fromkeys(range(20), 0)).delete(3).put(3, 0)
    for step in range(5000):
        assert len(base.put(100 + step % distinct_keys, 0)) == 21
    assert base.keys() == [0, 1, 2, *range(4, 20), 3]
    assert len(base._undo_log.places) <= len(base._undo_log.inserted) < 100


def test_undone_deletion_restores_the_original_key():
    base = Map(dict.fromkeys(map(float, range(20)), 0)).delete(1.0)
    moved = base.delete(-0.0).put(-0.0, 1)
    moved.delete(0.0)
    assert repr(moved.keys()[-1]) == "-0.0"
    assert repr(base.keys()[0]) == "0.0"
