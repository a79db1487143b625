"""Every collection under threads that the interpreter switches as often as it can."""

import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from random import Random

import pytest

from tests.support.shared_collections import HISTORIES, computed_keys
from tests.support.tiers import slow

pytestmark = pytest.mark.slow

THREADS = 8


@pytest.fixture(autouse=True)
def _frequent_switches() -> Iterator[None]:
    before = sys.getswitchinterval()
    sys.setswitchinterval(1e-6)
    yield
    sys.setswitchinterval(before)


def in_threads(work: Callable[[int], None]) -> None:
    with ThreadPoolExecutor(THREADS) as pool:
        list(pool.map(work, range(THREADS)))


@pytest.mark.parametrize("steps", [300, *slow(10_000)])
@pytest.mark.parametrize("name", HISTORIES)
def test_versions_are_immutable_in_every_thread(name: str, steps: int) -> None:
    def work(seed: int) -> None:
        random = Random(seed)
        for _ in range(steps):
            history.step(random)

    with computed_keys():
        history = HISTORIES[name]()
        in_threads(work)
        history.check_all()
