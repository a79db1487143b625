"""Benchmark of `meshc check`, `meshc fmt` and `meshc build`, with a cold and a warm cache.

    ./scripts/bench check [--rounds N]

It also shows how checking time scales with program length, and what a build of a large project
costs after a one-line edit, a new file or a new impl. The generated programs consist of
functions, clauses, sum types, closures, pipes and `case` expressions of realistic size. Each
command runs in its own OS process. The results are median CPU times, except for the last rows:
the wall-clock times of a cold build on all cores, and of the first `meshc test` after it.
"""

import argparse
import os
import platform
import shutil
import statistics
import sys
import tempfile
from pathlib import Path
from uuid import uuid4

from scripts.benchmarks.command import ROOT, seconds
from scripts.benchmarks.edit_loop import elapsed

GOAL_SECONDS = 0.7
GOAL_UNCHANGED = 0.06
LINES = (1_000, 5_000)
PROJECT_LINES, MODULE_LINES = 10_000, 200

_PART = """\
struct Item{n} do
  name :: String
  price :: Int
  tags :: List<String>
end deriving(Eq, Display)

type Order{n} do
  Empty{n}
  Single{n}(Item{n})
  Several{n}(List<Item{n}>, Int)
end

# The price of an order, with a discount for many items.
fn total{n}(order :: Order{n}) -> Int do
  case order do
    Empty{n} -> 0
    Single{n}(item) when (item.price > 100) -> item.price - 5
    Single{n}(item) -> item.price
    Several{n}(items, discount) -> do
      let sum = List.reduce(items, 0, fn sum, item -> sum + item.price end)
      if sum > discount do sum - discount else 0 end
    end
  end
end

fn label{n}(0) = "nothing"
fn label{n}(1) = "one"
fn label{n}(n) when n < 10 = "a few: ${{n}}"
fn label{n}(_) = "many"

fn parse{n}(text :: String) -> Int!String do
  case String.to_int(text) do
    Some(value) -> Ok(value * {n})
    None -> Err("'${{text}}' is no number")
  end
end

fn both{n}(a :: String, b :: String) -> Int!String do
  let first = parse{n}(a)?
  let second = parse{n}(b)?
  Ok(first + second * 2)
end

fn report{n}(names :: List<String>) -> String do
  let long = names
    |> List.filter(fn name -> String.length(name) > {n} end)
    |> List.map(fn name -> "<${{name}}>" end)
  let squares = for i in 0..{n} when i % 2 == 0 do i * i end
  "${{long}} ${{squares}} ${{label{n}(List.length(long))}}"
end

fn count{n}(items, found) do
  case items do
    [] -> found
    (name, price) :: rest -> count{n}(rest, if price > {n} do found + 1 else found end)
  end
end
"""

_BASE = """\
pub struct Tag do
  name :: String
end

pub interface Sized do
  fn size(self) -> Int
end

pub fn offset() -> Int = 0
"""
_DISPLAY = '\nimpl Display for {} do\n  fn to_string(self) -> String = "text"\nend\n'
_SIZED = "\nimpl Sized for {} do\n  fn size(self) -> Int = 1\nend\n"
_TEST = 'import Part0\n\ntest "offset" do\n  assert_eq(Part0.offset(), 0)\nend\n'
_LEAF = f"part{PROJECT_LINES // MODULE_LINES - 1}"

# The text that each edit appends, by module. Each edit applies to the result of the previous one.
_EDITS = {
    "editing the leaf module": {_LEAF: " + 1"},
    "editing the base module": {"base": " + 1"},
    "adding an unused file": {"aside": "pub fn aside() = 1"},
    "adding a file that main imports": {"extra": "pub fn extra() = 1", "main": "\nimport Extra"},
    "adding an impl to the leaf module": {_LEAF: _SIZED.format("Item0")},
    "adding a Display impl to the leaf module": {_LEAF: _DISPLAY.format("Order0")},
    "adding an impl to the base module": {"base": _SIZED.format("Tag")},
    "adding a Display impl to the base module": {"base": _DISPLAY.format("Tag")},
}


def program(lines: int) -> str:
    """Return the source of a program with approximately `lines` lines."""
    parts: list[str] = []
    length = 0
    while length < lines:
        parts.append(_PART.format(n=len(parts)))
        length += parts[-1].count("\n") + 1
    calls = [f'  println("${{total{n}(Empty{n})}} ${{report{n}([])}}")' for n in range(len(parts))]
    return "\n".join(parts) + "\nfn main() do\n" + "\n".join(calls) + "\nend\n"


def write_project(root: Path) -> None:
    """Write a project whose modules all import `Base`."""
    root.mkdir(parents=True)
    count = PROJECT_LINES // MODULE_LINES
    (root / "base.mpl").write_text(_BASE)
    for n in range(count):
        body = program(MODULE_LINES).replace("fn main()", "pub fn run()")
        text = f"import Base\n\n{body}\npub fn offset() -> Int = Base.offset() + 0\n"
        (root / f"part{n}.mpl").write_text(text)
    imports = "".join(f"import Part{n}\n" for n in range(count))
    calls = "".join(f"  Part{n}.run()\n" for n in range(count))
    (root / "main.mpl").write_text(f"{imports}\nfn main() do\n{calls}end\n")


def first_times(meshc: list[str]) -> dict[str, float]:
    """Return the wall-clock seconds of the first build and test of a project, for `meshc`.

    A test always uses processes, so it can share only the code of a program that does too.
    """
    with tempfile.TemporaryDirectory() as folder:
        project = Path(folder) / "project"
        write_project(project)
        (project / "part.test.mpl").write_text(_TEST)
        build, test = [*meshc, "build", "."], [*meshc, "test"]
        times = {"cold build": elapsed(build, project), "first test": elapsed(test, project)}
        shutil.rmtree(project / ".cache")
        entry = project / "main.mpl"
        entry.write_text(entry.read_text().replace("do\n", "do\n  Timer.sleep(1)\n"))
        elapsed(build, project)
        return times | {"first test, program with processes": elapsed(test, project)}


def main(arguments: list[str]) -> int:
    """Run the benchmark and print the results."""
    parser = argparse.ArgumentParser(
        prog="bench check", description="Time `meshc check`, `fmt` and `build` on generated code."
    )
    parser.add_argument("--rounds", type=int, default=9, metavar="N")
    options = parser.parse_args(arguments)
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    print(
        f"{platform.python_implementation()} {platform.python_version()}; {options.rounds} rounds"
    )
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "program.mpl"
        times = {lines: _twice("check", file, lines, options.rounds) for lines in LINES}
        formatted, known = map(statistics.median, _twice("fmt", file, LINES[0], options.rounds))
        builds = _builds(Path(folder), max(options.rounds // 3, 1))
    short, unchanged = map(statistics.median, times[LINES[0]])
    long = statistics.median(times[LINES[1]][0])
    growth = long / short
    print(f"{LINES[0]:,} lines: {short:.3f} s (goal <= {GOAL_SECONDS})")
    print(f"check, cached: {unchanged:.3f} s (goal <= {GOAL_UNCHANGED})")
    print(f"{LINES[1]:,} lines: {long:.3f} s, {growth:.2f} times as long")
    print(f"formatting {LINES[0]:,} lines: {formatted:.3f} s")
    print(f"format, cached: {known:.3f} s")
    cold = builds.pop("cold")
    print(f"building {PROJECT_LINES:,} lines: {cold:.3f} s")
    for edit, edited in builds.items():
        print(f"after {edit}: {edited:.3f} s, {edited / cold:.0%} of that")
    meshc = [sys.executable, "-P", str(ROOT / "meshc" / "__main__.py")]
    for name, time in first_times(meshc).items():
        print(f"{name}, wall-clock time: {time:.3f} s")
    return 0


def _builds(folder: Path, rounds: int) -> dict[str, float]:
    """Return the median CPU seconds of a cold build, and of a build after each kind of edit."""
    times: dict[str, list[float]] = {edit: [] for edit in ("cold", *_EDITS)}
    for number in range(rounds):
        project = folder / str(number) / "project"
        write_project(project)
        command = [sys.executable, "-m", "meshc", "build", str(project)]
        os.environ["XDG_CACHE_HOME"] = str(project.with_name("cache"))
        times["cold"].append(seconds(command))
        for edit, additions in _EDITS.items():
            for module, text in additions.items():
                file = project / f"{module}.mpl"
                file.write_text((file.read_text().rstrip() if file.exists() else "") + text + "\n")
            times[edit].append(seconds(command))
    return {edit: statistics.median(samples) for edit, samples in times.items()}


def _twice(command: str, file: Path, lines: int, rounds: int) -> tuple[list[float], list[float]]:
    """Return the CPU seconds of each run of `command`, on new source and on unchanged source."""
    whole = [sys.executable, "-m", "meshc", command, str(file)]
    first, again = [], []
    for _ in range(rounds):
        file.write_text(f"# {uuid4()}\n{program(lines)}")
        first.append(seconds(whole))
        again.append(seconds(whole))
    return first, again


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
