"""Python threads that reach one Mesh collection at the same time."""

import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any

import pytest

import meshc.importer


@pytest.fixture(scope="module")
def program() -> Any:
    return meshc.importer.install(Path(__file__).parent / "shared_values.mpl")


@pytest.fixture(autouse=True)
def _frequent_switches() -> Iterator[None]:
    before = sys.getswitchinterval()
    sys.setswitchinterval(1e-6)
    yield
    sys.setswitchinterval(before)


def holds_in_all_threads(check: Callable[[int], bool], calls: int = 1000) -> bool:
    batches = [range(n * calls, (n + 1) * calls) for n in range(8)]
    with ThreadPoolExecutor(len(batches)) as pool:
        return all(pool.map(lambda batch: all(check(n) for n in batch), batches))


@pytest.mark.slow
@pytest.mark.parametrize(
    "name", ["constant_map", "struct_keys", "constant_set", "constant_list", "loop"]
)
def test_threads_do_not_see_each_others_updates_of_a_constant(program: Any, name: str) -> None:
    assert holds_in_all_threads(getattr(program, name))


def test_threads_can_share_a_closure(program: Any) -> None:
    assert holds_in_all_threads(program.closure())


def test_threads_can_share_a_struct(program: Any) -> None:
    assert holds_in_all_threads(partial(program.field, program.settings()))


def test_threads_can_use_the_state_that_a_service_keeps_updating(program: Any, mesh: Any) -> None:
    keeper = program.Keeper.start()
    assert holds_in_all_threads(lambda n: program.field(keeper.share(n), n), calls=50)
