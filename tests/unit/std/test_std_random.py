"""`Random`, `Timer.now_ms` and `Crypto.random_hex`."""

from collections import Counter
from collections.abc import Iterator

import pytest

from meshrt.std import crypto, random, timer
from meshrt.values import INT_MAX, INT_MIN, NONE, List, Panic, Range


@pytest.fixture(autouse=True)
def _without_seeds() -> Iterator[None]:
    yield
    random._seeded.clear()


def test_integers_are_uniformly_distributed() -> None:
    random.seed(1)
    counts = Counter(random.integer(Range(-2, 4)) for _ in range(60_000))
    assert sorted(counts) == [-2, -1, 0, 1, 2, 3]
    # The tolerance is five standard deviations. The fixed seed avoids flakiness.
    assert all(abs(count - 10_000) < 460 for count in counts.values())


def test_integers_cover_the_full_64_bit_range() -> None:
    random.seed(2)
    numbers = [random.integer(Range(INT_MIN, INT_MAX)) for _ in range(100)]
    assert all(INT_MIN <= number < INT_MAX for number in numbers)
    assert min(numbers) < -(2**61) and max(numbers) > 2**61


def test_empty_range_and_empty_list() -> None:
    with pytest.raises(Panic, match=r"^Random\.int: 5\.\.2 is empty$"):
        random.integer(Range(5, 2))
    assert random.pick(List.of()) == NONE
    assert random.shuffle(List.of()) == List.of()


def test_seed_determines_the_sequence() -> None:
    def draws(seed: int) -> list[object]:
        random.seed(seed)
        items = List.from_iterable(range(20)).drop(3)
        return [
            random.integer(Range(0, 1000)),
            random.real(),
            random.pick(items),
            random.shuffle(items),
        ]

    assert draws(5) == draws(5)
    assert draws(5) != draws(-5)


def test_shuffle_produces_all_permutations_uniformly() -> None:
    random.seed(3)
    items = List.of("a", "b", "c")
    orders = Counter("".join(random.shuffle(items).to_python()) for _ in range(6_000))
    assert len(orders) == 6
    assert all(abs(count - 1000) < 150 for count in orders.values())
    assert items == List.of("a", "b", "c")


def test_floats_are_in_the_unit_interval() -> None:
    assert all(0.0 <= random.real() < 1.0 for _ in range(1000))


def test_random_hex() -> None:
    assert len({crypto.random_hex(8) for _ in range(100)}) == 100
    assert len(crypto.random_hex(3)) == 6
    assert crypto.random_hex(0) == ""


def test_clock_is_monotonic() -> None:
    readings = [timer.now_us() for _ in range(1000)]
    assert readings == sorted(readings)
    assert 0 <= readings[-1] // 1000 <= timer.now_ms()
