"""`Random`, `Timer.now_ms` and `Crypto.random_hex`."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

import pytest

from meshrt.std import crypto, random, timer
from meshrt.values import INT_MAX, INT_MIN, NONE, List, Panic, Range


@pytest.fixture(autouse=True)
def _without_seeds() -> Iterator[None]:
    yield
    random._seeded.clear()


def test_every_number_of_a_range_is_as_likely() -> None:
    random.seed(1)
    counts = Counter(random.integer(Range(-2, 4)) for _ in range(60_000))
    assert sorted(counts) == [-2, -1, 0, 1, 2, 3]
    # Five standard deviations. The seed makes it the same in every run.
    assert all(abs(count - 10_000) < 460 for count in counts.values())


def test_wide_ranges() -> None:
    random.seed(2)
    numbers = [random.integer(Range(INT_MIN, INT_MAX)) for _ in range(100)]
    assert all(INT_MIN <= number < INT_MAX for number in numbers)
    assert min(numbers) < -(2**61) and max(numbers) > 2**61


def test_empty_ranges() -> None:
    with pytest.raises(Panic, match=r"^Random\.int: 5\.\.2 is empty$"):
        random.integer(Range(5, 2))
    assert random.pick(List.of()) == NONE
    assert random.shuffle(List.of()) == List.of()


def test_a_seed_decides_on_all_that_follows() -> None:
    def story(seed: int) -> list[object]:
        random.seed(seed)
        items = List.from_iterable(range(20)).drop(3)
        return [
            random.integer(Range(0, 1000)),
            random.real(),
            random.pick(items),
            random.shuffle(items),
        ]

    assert story(5) == story(5)
    assert story(5) != story(-5)


def test_shuffle_makes_every_order() -> None:
    random.seed(3)
    items = List.of("a", "b", "c")
    orders = Counter("".join(random.shuffle(items).to_python()) for _ in range(6_000))
    assert len(orders) == 6
    assert all(abs(count - 1000) < 150 for count in orders.values())
    assert items == List.of("a", "b", "c")


def test_floats() -> None:
    assert all(0.0 <= random.real() < 1.0 for _ in range(1000))


def test_random_hex() -> None:
    assert len({crypto.random_hex(8) for _ in range(100)}) == 100
    assert len(crypto.random_hex(3)) == 6
    assert crypto.random_hex(0) == ""


def test_time_does_not_go_back() -> None:
    readings = [timer.now_us() for _ in range(1000)]
    assert readings == sorted(readings)
    assert 0 <= readings[-1] // 1000 <= timer.now_ms()
