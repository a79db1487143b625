"""Filter, number and batch an endless series of readings without storing it."""

from collections.abc import Iterator
from itertools import batched, islice


def seeds(seed: int) -> Iterator[int]:
    while True:
        yield seed
        seed = (seed * 1103 + 12345) % 65536


def run(n: int) -> str:
    readings = (seed % 1000 for seed in seeds(7))
    valid = islice((reading for reading in readings if reading > 100), n)
    values = (value for at, reading in enumerate(valid) for value in (reading, at % 50))
    return str(sum(max(batch) for batch in batched(values, 16, strict=False)))
