"""Machines that run other builds: `Sim.build`, `Sim.deploy` and rolling upgrades."""

import shutil
from pathlib import Path

import pytest

from meshc.tools.testing.targets import select
from tests.simulator.running import Outcome, outcomes, project

BUILDS = "builds/builds.test.mpl"
UPGRADES = "upgrades/upgrades.test.mpl"


def variant(source: Path, target: Path, old: str, new: str) -> None:
    """Copy the sources of a project, and replace a string in its `shop.mpl`."""
    target.mkdir(exist_ok=True)
    for name in ("mesh.toml", "main.mpl", "shop.mpl"):
        shutil.copy(source / name, target)
    text = (source / "shop.mpl").read_text()
    assert old in text
    (target / "shop.mpl").write_text(text.replace(old, new))


@pytest.fixture(scope="module")
def results() -> dict[str, Outcome]:
    root = project(BUILDS)
    variant(root / "v1", root / ".broken", 'version() = "v1"', "version() = missing")
    variant(root / "v1", root / ".incomplete", "tax.rate", "tax.other_rate")
    variant(root / "v1", root / ".library", '"v1"', '"v3"')
    (root / ".library" / "main.mpl").unlink()
    shutil.copy(root / "tax.py", root / ".library")
    (root / "parts").mkdir(exist_ok=True)
    (root / "parts" / "part.mpl").write_text("pub fn part() = 1\n")
    results = outcomes(BUILDS, "-k", "fails: ")
    return {name.removeprefix("fails: "): outcome for name, outcome in results.items()}


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [
        "each build runs its own code",
        "values are converted between builds",
        "a deployment replaces the program",
    ],
)
def test_machines_run_their_own_builds(name: str) -> None:
    assert outcomes(BUILDS, "-k", "passes: ")[f"passes: {name}"].failure == ""


@pytest.mark.slow
def test_a_report_has_the_position_in_the_other_build(results: dict[str, Outcome]) -> None:
    lines = (project(BUILDS) / "v1/shop.mpl").read_text().splitlines()
    line = 1 + lines.index('pub fn fail() -> Int = panic("in v1")')
    assert results["panic"].failure.startswith(f"v1/shop.mpl:{line}: panic on a: in v1")
    (trace,) = project(BUILDS).glob("target/sim/builds-fails-panic-0.txt")
    assert "started build v1" in trace.read_text()
    assert trace.read_text().count("evaluated") == 1


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "message"),
    [
        ("missing function", '"a" runs build v1, which has no function `Shop.added`'),
        ("changed function", "function `Shop.price` is `() -> Int`, not `() -> Float`"),
        ("changed handler", "handler `Shop.Counter.peek` is `() -> Int`, not `() -> String`"),
        ("changed step", "step `Shop.refund` is `(Int) -> String`, not `(Float) -> String`"),
        ("changed result", "uses an incompatible version of `Shop.Receipt`"),
        ("changed struct", "`Shop.Receipt` has other required fields"),
        ("missing field", "`Shop.Cart` has no compatible field `coupon`"),
        ("updated struct", "`Shop.Point` has other fields"),
        ("missing variant", "`Shop.Size` has no such variant as `Huge`"),
        ("further variant", "`Shop.Colour` also has the variant `Blue`"),
        ("unknown result", "the test's build, whose `Shop.Colour` has no such variant as `Blue`"),
        ("closure of the application", "cannot run a closure of `Shop` from the test's build"),
    ],
)
def test_a_definition_that_differs_fails_the_run(
    results: dict[str, Outcome], name: str, message: str
) -> None:
    assert message in results[name].failure


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "messages"),
    [
        ("called build", ["cannot be called. Pass it directly to `Sim.start`"]),
        ("missing directory", ['Sim.build("v0"): ', "v0' does not exist"]),
        ("compile error", ["the build does not compile", ".broken/shop.mpl:", "missing"]),
        ("missing Python module", ["cannot be loaded: there is no Python package `tax`"]),
        ("part of the project", ["its files are also modules of this project"]),
    ],
)
def test_an_unusable_build_is_reported_at_its_line(
    results: dict[str, Outcome], name: str, messages: list[str]
) -> None:
    failure = results[name].failure
    assert failure.startswith("builds.test.mpl:")
    assert [message for message in messages if message not in failure] == []


@pytest.mark.slow
def test_a_library_can_run_a_function_but_no_main(results: dict[str, Outcome]) -> None:
    assert "this build has no `main`" in results["library"].failure


def test_the_tests_of_a_nested_release_are_not_selected() -> None:
    root = project(BUILDS)
    assert [Path(file).name for file in select(str(root)).files] == ["builds.test.mpl"]
    assert [Path(file).name for file in select(str(root / "v1")).files] == ["old.test.mpl"]


@pytest.mark.slow
def test_a_rolling_upgrade_under_faults_passes_only_if_it_is_compatible() -> None:
    root = project(UPGRADES)
    upgrade = "fn upgrade(cents :: Int) = Balance {\n    cents: cents,\n    payments: 0\n  }"
    variant(root, root / ".no_upgrade", upgrade, "")
    variant(root, root / ".no_patch", "  Workflow.sleep(", "  pack(item)\n  Workflow.sleep(")
    results = outcomes(UPGRADES, "--sim-no-shrink")
    assert results["compatible"].failure == ""
    assert "this build cannot start" in results["state without an upgrade"].failure
    assert "it would block runs" in results["step without a patch"].failure


@pytest.mark.release
def test_a_queued_job_changes_its_step_only_before_the_first_attempt() -> None:
    (outcome,) = outcomes("queued/queued.test.mpl", "--sim-no-shrink", "-j", "1").values()
    assert (outcome.failure, outcome.warnings) == ("", "")


@pytest.mark.slow
def test_services_in_an_import_cycle_call_each_other_across_two_builds() -> None:
    file = "import_cycle/cycle.test.mpl"
    root = project(file)
    (root / ".old").mkdir()
    for name in ("mesh.toml", "main.mpl", "players.mpl", "rooms.mpl"):
        (root / ".old" / name).write_text((root / name).read_text().replace('"new"', '"old"'))
    assert outcomes(file, "--sim-no-shrink")["rolling upgrade"].failure == ""
