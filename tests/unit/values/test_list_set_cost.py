"""`List.set` allocates O(log n) bytes, in any calling context."""

import sys
from pathlib import Path

import pytest

from tests.support import forking
from tests.support.project_files import write_files
from tests.support.tiers import slow

pytestmark = pytest.mark.slow

BUMP = "pub fn bump(xs :: List<Int>, i :: Int) -> List<Int> = xs.set(i, xs.get(i) + 1)\n"

MAIN = """import Cells

@python("probe.tick", :here) fn tick()
@python("probe.report") fn report(place :: String, size :: Int, sum :: Int)

BUMP
fn fill(xs :: List<Int>, i :: Int) -> List<Int> do
  tick()
  if i == 0 do xs else fill(bump(xs, i * 7 % xs.length()), i - 1) end
end

fn fill_imported(xs :: List<Int>, i :: Int) -> List<Int> do
  tick()
  if i == 0 do xs else fill_imported(Cells.bump(xs, i * 7 % xs.length()), i - 1) end
end

service Counters do
  fn init(size :: Int) -> List<Int> = List.repeat(0, size)

  call Bump(i :: Int) do |xs|
    (xs.set(i, xs.get(i) + 1), xs.get(i) + 1)
  end
end

actor counters(xs :: List<Int>, left :: Int, parent :: Pid<Int>) do
  tick()
  if left == 0 do
    send(parent, xs.sum())
  else
    receive do
      i -> counters(xs.set(i, xs.get(i) + 1), left - 1, parent)
    end
  end
end

fn main() do
  for size in [1000, 4000] do
    let zeros = List.repeat(0, size)
    report("start", size, size)
    report("pub", size, fill(List.repeat(0, size), size).sum())
    report("module", size, fill_imported(List.repeat(0, size), size).sum())
    let server = Counters.start(size)
    let replies = for i in 0..size do
      tick()
      Counters.bump(server, i)
    end
    report("service", size, replies.sum())
    let pid = spawn(counters, List.repeat(0, size), size, self())
    for i in 0..size do
      send(pid, i)
    end
    let total = receive do
      sum -> sum
    end
    report("actor", size, total)
    let ones = for i in 0..size do
      tick()
      zeros.set(i, 1).get(i)
    end
    report("original", size, ones.sum() + zeros.sum())
  end
end
""".replace("BUMP", BUMP)

# Each tick records the peak allocation since the last tick, so a copy counts even if it is freed.
# The report is the median, because the scheduler also allocates during a few steps. Ticks run
# inline, because waking a process from a thread allocates a buffer that is larger than the list.
PROBE = """import tracemalloc

steps = []

def tick():
    steps.append(tracemalloc.get_traced_memory()[1])
    tracemalloc.clear_traces()

def report(place, size, total):
    print(place, size, total, sorted(steps)[len(steps) // 2] if steps else 0, flush=True)
    steps.clear()
    tracemalloc.start()
"""

SCRIPT = """import sys
from meshc.build.pipeline import compile_program
from meshc.discovery import discover
from meshc.optimize.pipeline import ALL_PASSES
from meshrt.system.loading.loader import install
from meshrt.program.startup import start
install(compile_program(discover("."), frozenset() if sys.argv[1] == "on" else ALL_PASSES)[0].codes)
start("mesh.main", uses_processes=True)
"""


@pytest.mark.parametrize("optimizer", ["on", *slow("off")])
def test_list_set_is_not_quadratic_in_any_context(tmp_path: Path, optimizer: str) -> None:
    write_files(tmp_path, {"main.mpl": MAIN, "cells.mpl": BUMP, "probe.py": PROBE})
    done = forking.run(
        [sys.executable, "-c", SCRIPT, optimizer],
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    allocated = {}
    for place, size, total, count in map(str.split, done.stdout.splitlines()):
        assert total == size
        allocated[place, int(size)] = int(count)
    for place in ("pub", "module", "service", "actor", "original"):
        # If each call copied the list, the ratio would be 4.
        assert allocated[place, 4000] <= 2.5 * allocated[place, 1000], place
    # An update in place allocates nothing, but one of a shared list shows that the probe works.
    assert allocated["original", 4000] > 0
