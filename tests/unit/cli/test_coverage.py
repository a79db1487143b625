"""Line and branch coverage with `meshc test --coverage`."""

import os
import re
import signal
import sqlite3
import subprocess
import sys
from argparse import Namespace
from pathlib import Path
from typing import Any

import pytest

from meshc.cli.options import test as command
from meshc.source import Source
from meshc.syntax import parse
from tests.support import forking
from tests.unit.cli.commands import meshc_test

SHOP = """pub fn size(n :: Int) -> String do
  case n do
    0 -> "none"
    m when m > 10 -> "huge"
    _ ->
      "some"
  end
end

pub fn price(n :: Int) -> Int do
  if n > 3 do
    println("many")
  end
  let rebate = if n > 5 do 10 else 0 end
  n * 100 - rebate
end

fn waits(n :: Int) -> Int do
  Timer.sleep(1)
  n
end

actor clerk(customer :: Pid<String>) do
  receive do
    ("tea", n) when n > 0 -> send(customer, "${List.map([n], fn each -> waits(each) end)}")
    ("cake", _) -> send(customer, "cake")
    after 5000 -> println("closed")
  end
  clerk(customer)
end
"""
TESTS = """from Shop import clerk, price, size

test("sizes") do
  assert_eq(size(3), "some")
  assert_eq(price(4), 400)
end

test("tea") do
  send(spawn(clerk, self()), ("tea", 2))
  assert_receive "[2]", 60000
end
"""
TABLE = """
Name       Stmts   Miss Branch BrPart  Cover   Missing
------------------------------------------------------
shop.mpl      14      4     10      6    58%   3-4, 11->13, 14->exit, 26-27
------------------------------------------------------
TOTAL         14      4     10      6    58%

Arms of `receive` that no test reached:
  shop.mpl:26: clerk: ("cake", _)
  shop.mpl:27: clerk: after 5000
"""


@pytest.fixture
def shop(tmp_path: Path) -> Path:
    (tmp_path / "main.mpl").write_text("fn main() = ()\n")
    (tmp_path / "shop.mpl").write_text(SHOP)
    (tmp_path / "sizes.test.mpl").write_text(TESTS)
    return tmp_path


@pytest.mark.slow
def test_coverage_is_reported_as_a_table_html_and_lcov(shop: Path) -> None:
    result = meshc_test(shop, "--coverage", "--html", "pages", "--lcov", "lcov.info")
    assert (result.returncode, result.stderr) == (0, "")
    assert result.stdout.endswith(TABLE)
    page = next((shop / "pages").glob("*shop*.html")).read_text()
    assert "line 11 never jumped to line 13" in page
    lcov = (shop / "lcov.info").read_text()
    assert "SF:shop.mpl\n" in lcov
    assert "DA:3,0\nDA:4,0\nDA:6,1\n" in lcov
    assert "BRDA:24,0,jump to line 25,1\nBRDA:24,0,jump to line 26,0\n" in lcov


@pytest.mark.slow
def test_project_path_may_contain_a_symlink_and_a_bracket(shop: Path) -> None:
    (shop / "a[b").mkdir()
    for file in list(shop.glob("*.mpl")):
        file.rename(shop / "a[b" / file.name)
    (shop / "link").symlink_to("a[b")
    result = meshc_test(shop, "--coverage", "link")
    assert re.search(r"a\[b/shop\.mpl +14 +4 ", result.stdout), result


@pytest.mark.slow
def test_uncalled_one_line_function_is_reported_as_missed(shop: Path) -> None:
    (shop / "shop.mpl").write_text("pub fn used(n) = n + 1\npub fn unused(n) = n + 1\n")
    (shop / "sizes.test.mpl").write_text(
        'from Shop import used\ntest("one") do\n  assert_eq(used(1), 2)\nend\n'
    )
    out = meshc_test(shop, "--coverage").stdout
    assert re.search(r"^shop.mpl +2 +1 +0 +0 +50% +2$", out, re.MULTILINE), out


@pytest.mark.slow
def test_coverage_of_parallel_test_files_is_combined(shop: Path) -> None:
    """An arm counts as covered if any of the test files reaches it."""
    (shop / "cake.test.mpl").write_text(
        'from Shop import clerk\ntest("cake") do\n'
        '  send(spawn(clerk, self()), ("cake", 2))\n  assert_receive "cake", 60000\nend\n'
    )
    out = meshc_test(shop, "--coverage", "-j", "2").stdout
    assert "shop.mpl:27: clerk: after 5000\n" in out
    assert 'clerk: ("cake", _)' not in out
    assert "11->13" in out


@pytest.mark.slow
def test_compile_errors_and_unwritable_reports_fail_without_a_traceback(shop: Path) -> None:
    (shop / "wrong.test.mpl").write_text("nonsense(\n")
    result = meshc_test(shop, "--coverage", "--lcov", "shop.mpl/lcov.info")
    assert result.returncode == 1
    assert "error: Failed to write the coverage report: " in result.stderr
    assert "Traceback" not in result.stderr
    result = meshc_test(shop, "--coverage", "wrong.test.mpl")
    assert result.returncode == 1
    assert result.stdout.endswith("No modules to measure.\n")


@pytest.mark.slow
def test_interrupt_exits_without_output(shop: Path) -> None:
    (shop / "sizes.test.mpl").write_text(
        'test("long") do\n  println("begun")\n  Timer.sleep(60000)\nend\n'
    )
    running = forking.Popen(
        [sys.executable, "-m", "meshc", "test", "--coverage"],
        cwd=shop,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    )
    assert running.stdout is not None
    while running.stdout.readline() != "begun\n":
        assert running.poll() is None
    os.killpg(running.pid, signal.SIGINT)
    output, _ = running.communicate(timeout=60)
    assert (output, running.returncode) == ("", 130)


def test_missing_coverage_package_is_reported_with_an_install_hint(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(command, "find_spec", lambda _name: None)
    options = Namespace(json=False, coverage=True, html=None, lcov=None, no_color=True)
    assert command.execute(options) == 1
    assert "pip install 'mesh-lang-py[coverage]'" in capsys.readouterr().err


@pytest.mark.slow
def test_jobs_stay_in_the_measured_os_process(tmp_path: Path) -> None:
    test = 'test("a") do\n  assert_eq(Env.get("MESH_CORES", ""), "1")\nend\n'
    (tmp_path / "a.test.mpl").write_text(test)
    assert meshc_test(tmp_path, "--coverage", env={"MESH_CORES": "2"}).returncode == 0


def test_report_closes_its_databases(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    pytest.importorskip("coverage")
    from meshc.tools.testing.coverage_plugin import covered_file
    from meshc.tools.testing.coverage_run import report

    connect = sqlite3.connect
    connections: list[sqlite3.Connection] = []

    def record(*arguments: Any, **options: Any) -> sqlite3.Connection:
        connections.append(connect(*arguments, **options))
        return connections[-1]

    monkeypatch.setattr(sqlite3, "connect", record)
    path = tmp_path / "main.mpl"
    path.write_text("fn main() = ()\n")
    source = Source(str(path), path.read_text())
    covered = covered_file(source, parse(source)[0], compile("1", path, "exec"), set())
    report({str(path): covered}, str(tmp_path / "html"), None)
    assert connections
    for connection in connections:
        with pytest.raises(sqlite3.ProgrammingError, match="closed database"):
            connection.execute("SELECT 1")
