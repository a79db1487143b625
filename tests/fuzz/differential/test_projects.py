"""Random projects behave the same with and without the optimizer, also after edits."""

from collections.abc import Iterator
from random import Random

import pytest

from meshc.build.dependencies import Facts
from meshc.optimize.ownership import service_state, sharing
from tests.fuzz.differential import projects
from tests.fuzz.differential.compare import Mismatch
from tests.fuzz.generators.random_handlers import random_handlers
from tests.fuzz.soundness.execution import fork_server
from tests.support.tiers import sampled_seeds

pytestmark = pytest.mark.slow

BATCH = 4


@pytest.fixture(scope="module", autouse=True)
def single_threaded_forks() -> Iterator[None]:
    with fork_server():
        yield


@pytest.mark.parametrize("first", sampled_seeds(range(1, 32 * BATCH, BATCH), 8))
def test_optimizer_preserves_the_behavior_of_random_projects(first: int) -> None:
    """Replay a failure with `./scripts/check fuzz projects --inputs 4 --seed FIRST`."""
    for seed in range(first, first + BATCH):
        projects.check_random_project(Random(seed))


def test_random_projects_have_several_modules_and_often_a_service() -> None:
    generated = [projects.random_project(Random(seed)) for seed in range(12)]
    assert min(map(len, generated)) > 1
    assert sum("service Store" in "".join(each.values()) for each in generated) >= 2


def test_random_projects_expose_an_update_of_a_shared_argument(monkeypatch) -> None:
    monkeypatch.setattr(sharing, "is_live", lambda *_: False)
    with pytest.raises(Mismatch, match="wrong result"):
        for seed in range(200):
            projects.check_random_project(Random(seed))


def test_random_handlers_expose_a_claim_that_ignores_aliases(monkeypatch) -> None:
    def claim(module, table, _is_actor):
        py = module.python
        function = module.runtime("meshrt.values.collections.claimed_tables", "claim_table")
        return py.expression(py.call(function, [py.constant(True), table]))

    monkeypatch.setattr(service_state, "_claim_statement", claim)
    with pytest.raises(Mismatch, match="wrong result"):
        for seed in range(200):
            projects.check_project([{"main": random_handlers(Random(seed))}])


def test_edits_expose_stale_code(monkeypatch) -> None:
    monkeypatch.setattr(Facts, "holds", lambda *_: True)
    waiting = "pub fn next(n :: Int) -> Int = receive do m -> m + n\nafter 1 -> n end\n"
    main = 'import Counter\nfn main() = println("${Counter.next(1)}")\n'
    versions = [
        {"main": main, "counter": counter}
        for counter in ("pub fn next(n :: Int) -> Int = n\n", waiting)
    ]
    with pytest.raises(Mismatch, match="after 1 edits"):
        projects.check_project(versions)
