"""Rerunning: `meshc test --failed`, `--watch` and `--slowest`, and `meshc check --watch`."""

import re
from pathlib import Path

import pytest

from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc, meshc_test
from tests.unit.cli.watching import read_until, save, watching

A = """from Prices import price

test("first") do
  assert(true)
end

test("price") do
  assert_eq(price(), 3)
end
"""
B = 'test("alone") do\n  Timer.sleep(30)\nend\n'


@pytest.fixture
def project(tmp_path: Path) -> Path:
    (tmp_path / "main.mpl").write_text("fn main() = ()\n")
    (tmp_path / "prices.mpl").write_text("from Taxes import tax\n\npub fn price() = 1 + tax()\n")
    (tmp_path / "taxes.mpl").write_text("pub fn tax() = 1\n")
    (tmp_path / "b.test.mpl").write_text(B)
    (tmp_path / "c.test.mpl").write_text(A)
    return tmp_path


@pytest.fixture
def cache(tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    return {"XDG_CACHE_HOME": str(tmp_path_factory.mktemp("cache"))}


def names(out: str) -> list[str]:
    return re.findall(r"[✓✗] (\w+)", out)


@pytest.mark.slow
def test_failed_option_reruns_only_the_failed_tests(project: Path, cache: dict[str, str]) -> None:
    assert names(meshc_test(project, env=cache).stdout) == ["alone", "first", "price"]
    # A test that is filtered out retains its previous result.
    assert names(meshc_test(project, "-k", "first", env=cache).stdout) == ["first"]
    assert names(meshc_test(project, "--failed", env=cache).stdout) == ["price"]
    (project / "taxes.mpl").write_text("pub fn tax() = nonsense\n")
    assert meshc_test(project, "--failed", env=cache).returncode == 1
    (project / "taxes.mpl").write_text("pub fn tax() = 2\n")
    # The compile error marked the whole file as failed.
    assert names(meshc_test(project, "--failed", env=cache).stdout) == ["price", "first"]
    result = meshc_test(project, "--failed", env=cache)
    assert (result.returncode, result.stdout) == (0, "No tests failed in the last run.\n")


@pytest.mark.slow
def test_slowest_option_lists_tests_by_duration(project: Path, cache: dict[str, str]) -> None:
    out = meshc_test(project, "--slowest", env=cache).stdout
    rows = re.findall(r"^ +(\d+\.\d\d)s  (.+)$", out.partition("\nSlowest:\n")[2], re.MULTILINE)
    seconds = {name: float(text) for text, name in rows}
    assert len(seconds) == 3 and seconds["b.test.mpl: alone"] >= 0.03, out
    assert list(seconds.values()) == sorted(seconds.values(), reverse=True)


@pytest.mark.slow
def test_watch_reruns_only_the_affected_tests(project: Path, cache: dict[str, str]) -> None:
    with watching(project, "test", cache) as running:
        assert names(read_until(running)) == ["alone", "first", "price"]
        save(project / "taxes.mpl", "pub fn tax() = 1 + 1\n")
        out = read_until(running)
        assert "Changed: taxes.mpl\n" in out
        assert names(out) == ["price", "first"]
        assert "2 passed" in out
        save(project / "b.test.mpl", B.replace("30", "3"))
        assert names(read_until(running)) == ["alone"]
        save(project / "main.mpl", "fn main() = nothing\n")
        assert "No tests are affected.\n" in read_until(running)
        save(project / "prices.mpl", "pub fn price() = nonsense\n")
        read_until(running)
        save(project / "prices.mpl", "pub fn price() = 1 + 2\n")
        assert "first" in names(read_until(running))


@pytest.mark.slow
def test_watch_detects_changes_in_path_dependencies(project: Path, cache: dict[str, str]) -> None:
    package = '[package]\nname = "{}"\nversion = "1"\n'
    depends = '[dependencies]\nmoney = { path = "../money" }\n'
    app, money = project / "app", project / "money"
    write_files(money, {"mesh.toml": package.format("money"), "euros.mpl": "pub fn euro() = 1\n"})
    test = 'from Euros import euro\n\ntest("euro") do\n  assert_eq(euro(), 1)\nend\n'
    files = {"mesh.toml": package.format("app") + depends, "a.test.mpl": test, "b.test.mpl": B}
    with watching(write_files(app, files), "test", cache) as running:
        assert names(read_until(running)) == ["euro", "alone"]
        save(money / "euros.mpl", "pub fn euro() = 2\n")
        out = read_until(running)
        assert "Changed: ../money/euros.mpl\n" in out
        assert names(out) == ["euro"]


@pytest.mark.slow
def test_check_watch_rechecks_after_each_change(project: Path, cache: dict[str, str]) -> None:
    with watching(project, "check", cache, ".") as running:
        assert read_until(running) == "\nNo errors. Waiting for changes; press Ctrl-C to stop.\n"
        save(project / "taxes.mpl", "pub fn tax() = nonsense\n")
        out = read_until(running)
        assert out.startswith("\nChanged: taxes.mpl\n[E0004] Error: undefined variable: nonsense")
        assert out.endswith("\nWaiting for changes; press Ctrl-C to stop.\n")
        save(project / "mesh.toml", "nonsense")
        assert "[CFG0002]" in read_until(running)
        (project / "mesh.toml").unlink()
        assert "[E0004]" in read_until(running)
        save(project / "taxes.mpl", "pub fn tax() = 2\n")
        assert "No errors." in read_until(running)


def test_check_watch_accepts_a_single_file(tmp_path: Path, cache: dict[str, str]) -> None:
    file = tmp_path / "alone.mpl"
    file.write_text("fn main() = nonsense\n")
    with watching(tmp_path, "check", cache, "alone.mpl") as running:
        assert "[E0004]" in read_until(running)
        save(file, "fn main() = ()\n")
        assert "No errors." in read_until(running)
    done = meshc("check", "--watch", "nowhere.mpl", cwd=tmp_path)
    assert (done.returncode, done.stderr) == (1, "error: 'nowhere.mpl' does not exist\n")
    assert meshc("check", "--watch", "--json", "alone.mpl", cwd=tmp_path).returncode == 2
