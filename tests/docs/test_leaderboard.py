"""Simulation of the leaderboard in `docs/topics/sharded-services.md`."""

import os
from pathlib import Path

import pytest

from tests.docs.code_blocks import BLOCKS, ROOT
from tests.support import forking

pytestmark = pytest.mark.slow

SIMULATION = """
from Scores import Game, Leaderboard

fn games() = ["g1", "g2", "g3", "g4", "g5", "g6"]

fn is_complete() do
  let totals = games().map(fn game -> Watch.get(Game.total(game)) end)
  Watch.get(Leaderboard.top()).sort() == totals
end

test("the leaderboard is complete after a crash of each node") do
  Sim.run(fn ->
    for name in ["a", "b", "c"] do
      Sim.start(name, Node.start_from_env)
    end
    Timer.sleep(3000)
    for name in ["a", "b", "c"] do
      let _ = Sim.on("a", fn -> for game in games() do Game.score(game, 1) end end)
      Sim.eventually("complete before", 30000, fn -> Sim.on("a", is_complete) == Ok(true) end)
      Sim.crash(name)
      Timer.sleep(3000)
      Sim.restart(name)
      Timer.sleep(3000)
      Sim.eventually("complete after", 30000, fn -> Sim.on("a", is_complete) == Ok(true) end)
    end
  end)
end
"""


def test_leaderboard_is_complete_after_a_crash_of_each_node(tmp_path: Path) -> None:
    blocks = BLOCKS[ROOT / "docs/topics/sharded-services.md"]
    (program,) = (block.text for block in blocks if "service Leaderboard" in block.text)
    services, _, _ = program.partition("fn main()")
    (tmp_path / "scores.mpl").write_text(services)
    (tmp_path / "main.mpl").write_text("fn main() = ()\n")
    (tmp_path / "crash.test.mpl").write_text(SIMULATION)
    arguments = ["test", "crash.test.mpl", "--sim-seeds", "2"]
    done = forking.meshc(arguments, tmp_path, os.environ | forking.NO_CACHE)
    assert done.returncode == 0, done.stdout + done.stderr
