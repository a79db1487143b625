"""Random operations on collections that several threads share, checked against plain models.

A `History` holds versions of one collection. Each step picks a version, derives a new one, and
offers that to the other threads. Versions are immutable, so no interleaving may fail a check.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from random import Random
from typing import Any

from meshrt.values import List, Map, Queue, Set
from meshrt.values.structural import OWN_EQUALITY


@dataclass(frozen=True)
class NativeKey:
    """A key like a struct. Python code hashes and compares it in the middle of dict operations."""

    number: int

    def __hash__(self) -> int:
        return self.number // 2


class ComputedKey(NativeKey):
    """A key like a struct with an `impl Eq`."""

    mesh_pairs = None


@contextmanager
def computed_keys() -> Iterator[None]:
    """Register `ComputedKey` as an impl would."""
    OWN_EQUALITY.add(ComputedKey)
    try:
        yield
    finally:
        OWN_EQUALITY.discard(ComputedKey)


class History:
    """The latest versions of one collection, each with a model of its content."""

    def __init__(self, value: Any, model: Any) -> None:
        self.versions = [(value, model)] * 4

    def step(self, random: Random) -> None:
        """Run one random operation. Raises AssertionError if a version differs from its model."""
        value, model = random.choice(self.versions)
        derived = self.derive(value, model, random)
        if random.random() < 0.3:
            self.check(*derived)
        self.versions[random.randrange(len(self.versions))] = derived

    def check_all(self) -> None:
        for value, model in self.versions:
            self.check(value, model)

    def derive(self, value: Any, model: Any, random: Random) -> tuple[Any, Any]:
        raise NotImplementedError

    def check(self, value: Any, model: Any) -> None:
        assert list(value) == list(model)


class ListHistory(History):
    def __init__(self, size: int) -> None:
        super().__init__(List.from_iterable(range(size)).prepend(-1), [-1, *range(size)])

    def derive(self, value: Any, model: Any, random: Random) -> tuple[Any, Any]:
        item = random.random()
        match random.randrange(6) if len(model) < 400 else -1:
            case 0:
                return value.append(item), [*model, item]
            case 1:
                return value.prepend(item), [item, *model]
            case 2:
                return value.concat(List.of(item, -item)), [*model, item, -item]
            case 3:
                return List.of(-item, item).concat(value), [-item, item, *model]
            case 4:
                return value.with_item(0, item), [item, *model[1:]]
            case 5:
                return value, model
        return value.take(9), model[:9]


class QueueHistory(History):
    def __init__(self) -> None:
        super().__init__(Queue(List.from_iterable(range(20))), [*range(20)])

    def derive(self, value: Any, model: Any, random: Random) -> tuple[Any, Any]:
        if random.randrange(40) < len(model):
            assert value.front() == model[0]
            return value.rest(), model[1:]
        item = random.random()
        return value.push(item), [*model, item]


class MapHistory(History):
    def __init__(self, key: Callable[[int], Any], size: int = 16) -> None:
        self.keys = [*map(key, range(size + 8))]
        model = dict.fromkeys(self.keys[:size], 0.0)
        super().__init__(Map.from_pairs(model.items()), model)

    def derive(self, value: Any, model: Any, random: Random) -> tuple[Any, Any]:
        key, item = random.choice(self.keys), random.random()
        match random.randrange(6):
            case 0:
                return value.delete(key), {k: v for k, v in model.items() if k != key}
            case 1:
                return value.merge(Map.from_pairs([(key, item)])), model | {key: item}
            case 2:
                # Generated code looks up a native key in this way.
                table = value if key.__class__ is ComputedKey else (value.entries or value)
                assert table.get(key, None) == model.get(key)
                assert len(value) == len(model)
                return value, model
        return value.put(key, item), model | {key: item}

    def check(self, value: Any, model: Any) -> None:
        assert list(value.items()) == list(model.items())


class SetHistory(History):
    def __init__(self) -> None:
        super().__init__(Set.from_iterable(range(16)), dict.fromkeys(range(16)))

    def derive(self, value: Any, model: Any, random: Random) -> tuple[Any, Any]:
        item = random.randrange(24)
        assert (item in value) == (item in model)
        if random.random() < 0.3:
            return value.remove(item), {other: None for other in model if other != item}
        return value.add(item), model | {item: None}


HISTORIES: dict[str, Callable[[], History]] = {
    "short_list": partial(ListHistory, 5),
    "long_list": partial(ListHistory, 200),
    "queue": QueueHistory,
    "small_map": partial(MapHistory, int, 8),
    "map": partial(MapHistory, int),
    "struct_keys": partial(MapHistory, NativeKey),
    "computed_keys": partial(MapHistory, ComputedKey),
    "set": SetHistory,
}
"""A constructor for each representation. Use them inside `computed_keys`."""
