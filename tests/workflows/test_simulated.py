"""Workflows under `Sim`: the guarantees of runs under faults, and the features that tests need.

For a long search, run this in the directory `simulated`, with the checkout in `PYTHONPATH`:

    meshc test sagas.test.mpl -k 'sagas survive random faults' --sim-seeds 2000
"""

import re
from pathlib import Path

import pytest

from tests.simulator.running import outcomes, project
from tests.support.tiers import nightly

pytestmark = pytest.mark.slow

_PROGRAM = str(Path(__file__).with_name("simulated") / "sagas.test.mpl")

_STUB_WITH_A_PID = "quick: a stub with a pid fails on another machine"


def failures(pattern: str) -> dict[str, str]:
    """Run the tests whose names contain `pattern`, and return the failure of each, or ""."""
    results = outcomes(_PROGRAM, "-k", pattern, "--sim-no-shrink")
    return {name: result.failure for name, result in results.items()}


@pytest.mark.parametrize(
    "name",
    [
        "sagas survive a few faults",
        "a step without limits costs one commit",
        "a stub reaches each machine, also after a restart, and lasts for one seed",
        "steps, runs and signals are copied, and a month passes",
    ],
)
def test_simulation_passes(name: str) -> None:
    assert failures("quick")[f"quick: {name}"] == ""


def test_stub_with_a_pid_fails_on_another_machine() -> None:
    message = "panic on a: the stub of `book`: the captured variable `tester` cannot be copied"
    assert message in failures("quick")[_STUB_WITH_A_PID]


def test_trace_describes_the_operations_of_runs() -> None:
    saved = re.search(r"Trace: (\S+)", failures("quick")[_STUB_WITH_A_PID])
    assert saved
    trace = (project(_PROGRAM) / saved[1]).read_text()
    assert "Bytes" not in trace
    for text in (
        'packing("packing").start("x")',
        'packing("packing"): call Ledger.add returned 0; sleep for up to 10 ms',
        "ms: busy",
        'tally("tally").signal(sales, "x")',
        'tally("tally"): receive sales returned Some("x"); begin step book',
        "reply suspended",
    ):
        assert text in trace


@pytest.mark.parametrize(
    "name", ["attempts", "durable", *nightly("outages", "queues", "reads", "streams")]
)
def test_entities_runs_and_leases_under_single_faults(name: str) -> None:
    program = str(Path(_PROGRAM).with_name(f"{name}.test.mpl"))
    results = outcomes(program, "--sim-no-shrink", "-j", "1")
    assert {name: result.failure for name, result in results.items() if result.failure} == {}
    assert results


def test_only_a_commit_keeps_a_cancelled_transfer_whole() -> None:
    program = str(Path(_PROGRAM).with_name("ledger.test.mpl"))
    with_commit, without = outcomes(program, "--sim-no-shrink", "-j", "1").values()
    assert with_commit.failure == ""
    assert "0 created, 0 held" in without.failure


@pytest.mark.release
def test_sagas_survive_random_faults() -> None:
    assert list(failures("random faults").values()) == [""]


@pytest.mark.parametrize(
    ("safeguard", "violation"),
    [
        ("the fence", r"<ship \w+ 1> is recorded, although"),
        ("the deduplication of calls", "took effect twice"),
        ("the retention of replies", "was received 2 times|wrong idempotency key: .*'book'"),
    ],
    ids=["fence", "deduplication", "retention"],
)
def test_check_fails_without_a_safeguard(safeguard: str, violation: str) -> None:
    assert re.search(violation, failures("removed")[f"removed: {safeguard}"])


@pytest.mark.parametrize("ending", ["fails", *nightly("is cancelled")])
def test_saga_survives_a_crash_at_each_commit_boundary(ending: str) -> None:
    assert failures("boundaries")[f"boundaries of a saga that {ending}"] == ""


def test_runs_are_listed_after_a_crash() -> None:
    results = outcomes(str(Path(_PROGRAM).with_name("listing.test.mpl")))
    assert [result.failure for result in results.values()] == [""]
