"""Compile and run every example in the standard library's documentation."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

import meshrt.std
from meshrt.library import LIBRARY, LibraryFunction
from tests.support import forking

meshrt.std.load()

# The other examples run in `main`.
IN_HANDLER = ["Entity.cancel", "Entity.delete", "Entity.key"]
IN_TEST = ["Entity.advance", "Entity.restart", "Node.monitor/2", "Process.monitor/2"]

# Definitions that the process, HTTP and database examples use.
PRELUDE = """
actor idle() do
  receive do
    _ -> ()
  end
end

fn half(n :: Int) -> Int = n / 2

pub fn hello(request) = HTTP.response(200, "hello")

fn pool() -> PoolHandle!String = Pool.open("sqlite::memory:", 1, 1, 1000)

fn db() -> PgConn!String = Pool.checkout(pool()?)

fn garden() -> PoolHandle!String do
  let pool = pool()?
  let columns = "id INTEGER PRIMARY KEY, crop TEXT UNIQUE, width INTEGER"
  Pool.execute(pool, "CREATE TABLE beds (${columns})", [])?
  Pool.execute(pool, "INSERT INTO beds VALUES (1, 'leek', 20), (2, 'kale', 30)", [])?
  Ok(pool)
end

supervisor Fleet do
  child radio do
    start: fn -> spawn(idle) end
  end

  child engine do
    start: fn -> spawn(idle) end
  end
end

supervisor Taxis do
  strategy: simple_one_for_one
  child taxi do
    start: fn -> spawn(idle) end
  end
end
"""


def program(entries: list[LibraryFunction], prelude: str = "") -> str:
    """Return a program that prints each entry's name and the result of its example.

    An example may use `?`.
    """
    functions: list[str] = []
    calls: list[str] = []
    for number, entry in enumerate(entries):
        functions.append(f"fn e{number}() -> Bool!String do\n  Ok({entry.example})\nend\n")
        calls.append(f'  println("{entry.name} ${{e{number}()}}")\n')
    return f"{prelude}{''.join(functions)}fn main() do\n{''.join(calls)}end\n"


def outcomes(text: str, directory: Path) -> tuple[list[str], str]:
    """Run the program, and return its result lines (without the examples' own output) and
    stderr.
    """
    path = directory / "examples.mpl"
    path.write_text(text)
    done = forking.run(
        [sys.executable, "-m", "meshc", "run", "--no-color", str(path)],
        env={
            **os.environ,
            "XDG_CACHE_HOME": str(directory / "cache"),
            "MESH_STORE": f"sqlite:{directory / 'store.db'}",
            # A stall of the machine must not end a lease.
            "MESH_LEASE_MS": "600000",
        },
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
        stdin=subprocess.DEVNULL,
    )
    assert done.returncode == 0, done.stderr
    lines = [line.removeprefix("hi") for line in done.stdout.splitlines()]
    return [line for line in lines if " Ok(" in line or " Err(" in line], done.stderr


def library() -> list[LibraryFunction]:
    """Return the standard library's entries, excluding any that a benchmark has registered."""
    return [e for e in LIBRARY.values() if e.python_module.startswith("meshrt.")]


def entries(*, process: bool) -> list[LibraryFunction]:
    elsewhere = IN_HANDLER + IN_TEST + [e.name for e in simulated()]
    return [e for e in library() if e.process is process and e.name not in elsewhere]


def simulated() -> list[LibraryFunction]:
    return [e for e in library() if "Sim.run(" in e.example]


def test_every_function_has_documentation_and_an_example() -> None:
    assert [entry.name for entry in library() if not (entry.doc and entry.example)] == []


def test_examples_evaluate_to_true(tmp_path: Path) -> None:
    checked = entries(process=False)
    lines, _ = outcomes(program(checked), tmp_path)
    assert lines == [f"{entry.name} Ok(true)" for entry in checked]
    assert len(lines) > 150


@pytest.mark.slow
def test_examples_evaluate_to_true_in_a_program_with_processes(tmp_path: Path) -> None:
    """Run the examples of process functions and suspending functions under the scheduler."""
    checked = entries(process=True) + [entry for entry in entries(process=False) if entry.suspends]
    lines, _ = outcomes(program(checked, PRELUDE), tmp_path)
    assert lines == [f"{entry.name} Ok(true)" for entry in checked]


def test_examples_for_handlers_and_tests_evaluate_to_true(tmp_path: Path) -> None:
    examples = {entry.name: entry.example for entry in library()}
    in_handler = " and ".join(examples[name] for name in IN_HANDLER)
    in_test = " and ".join(examples[name] for name in IN_TEST)
    (tmp_path / "main.mpl").write_text("fn main() = ()")
    (tmp_path / "examples.test.mpl").write_text(
        "@entity service User do\nfn init(_name :: String) = 0\n"
        f"call Check() :: Bool do |n| (n, {in_handler}) end\nend\n"
        f'test("examples") do\nassert(User.check("ann") and {in_test})\nend\n'
    )
    done = forking.meshc(["test", "."], tmp_path, dict(os.environ))
    assert (done.returncode, "1 passed" in done.stdout) == (0, True), done.stdout + done.stderr


@pytest.mark.slow
def test_examples_with_simulations_evaluate_to_true(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() = ()")
    (tmp_path / "examples.test.mpl").write_text(
        "".join(f'test("{e.name}") do\nassert({e.example})\nend\n' for e in simulated())
    )
    done = forking.meshc(["test", ".", "-j", "1"], tmp_path, dict(os.environ))
    assert done.returncode == 0, done.stdout + done.stderr
    assert f"{len(simulated())} passed" in done.stdout
