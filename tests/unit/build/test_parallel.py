"""Parallel compilation has the outcome of serial compilation, whatever happens to its forks."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]

pytestmark = pytest.mark.slow

PROJECT = {
    "mesh.toml": '[package]\nname = "app"\nversion = "0.1.0"\n',
    ".mesh/packages/tax/mesh.toml": '[package]\nname = "tax"\nversion = "0.1.0"\n',
    ".mesh/packages/tax/rates.mpl": "pub fn rate() -> Int = 19\n",
    ".mesh/packages/tax/tax.mpl": "import Rates\n\npub fn of(n :: Int) -> Int = n * Rates.rate()\n",
    "cart.mpl": """
import Tax

pub struct Cart do
  prices :: List<Int>
end deriving(Eq, Display)

pub fn add(cart :: Cart, price :: Int) -> Cart do
  %{cart | prices: List.append(cart.prices, Tax.of(price))}
end
""",
    "text.mpl": 'pub fn title() -> String = "a\\qb"\n',
    "main.mpl": """
import Cart
import Text

fn main() do
  let cart = List.reduce([1, 2], Cart { prices: [] }, fn c, n -> Cart.add(c, n) end)
  println("${Text.title()} ${cart}")
end
""",
}
NESTED_LOOPS = "pub fn title() do\n" + 'for i in 0..2 do\nprintln("a")\n' * 25 + "end\n" * 26


def run_case(*arguments: str) -> str:
    done = subprocess.run(
        [sys.executable, "-W", "error", "-m", "tests.unit.build.parallel_cases", *arguments],
        cwd=ROOT,
        env={**os.environ, "MESH_CORES": "3", "XDG_CACHE_HOME": os.devnull},
        capture_output=True,
        text=True,
        timeout=100,
        start_new_session=True,
        check=False,
    )
    assert (done.stderr, done.returncode) == ("", 0)
    return done.stdout


@pytest.mark.parametrize(
    "case",
    [
        "forks_get_the_replies_of_a_serial_build",
        "small_build_does_not_fork",
        "one_core_does_not_fork",
        "host_with_threads_does_not_fork",
        "platform_without_fork_builds_serially",
        "host_may_ignore_sigchld",
        "work_of_a_killed_fork_is_repeated",
        "work_of_a_failed_fork_is_repeated",
        "work_of_a_stopped_fork_is_repeated",
        "ctrl_c_stops_the_build_and_its_forks",
        "build_loads_the_modules_that_a_fork_has_loaded",
    ],
)
def test_forks(case: str) -> None:
    run_case(case)


@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        pytest.param({}, "compiled", id="valid"),
        pytest.param({"text.mpl": "fn (", "cart.mpl": "let = 1"}, "Error", id="syntax"),
        pytest.param({"text.mpl": "\xff", "cart.mpl": "\xfe"}, "cart.mpl' is not", id="encoding"),
        pytest.param({"text.mpl": NESTED_LOOPS}, "nested too deeply", id="nesting"),
    ],
)
def test_outcome_equals_that_of_a_serial_build(
    edits: dict[str, str], expected: str, tmp_path: Path
) -> None:
    for name, text in (PROJECT | edits).items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, encoding="latin-1")
    assert expected in run_case("compare", str(tmp_path))
