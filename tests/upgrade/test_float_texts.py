"""A program that follows the changelog keeps the keys and runs that have the text of a Float."""

import json
import random
import re
import struct
from math import isfinite
from pathlib import Path

import pytest

from meshrt.values.to_string import positional_text
from tests.store.stores import Store
from tests.support import forking

pytestmark = pytest.mark.slow

CHANGELOG = Path(__file__).parents[2] / "docs/CHANGELOG.md"

PROGRAM = """
fn text(x :: Float) -> String = TEXT

@entity service Shelf do
  fn init(_key :: String) = 0

  call Add() :: Int do |items|
    (items + 1, items + 1)
  end
end

@step fn label(text :: String) = println(text)

fn go() -> Signal<Bool> = Signal.of("go")

@workflow fn order(size :: Float) -> String do
  label("size ${text(size)}")
  Workflow.receive(go(), 3600000)
  "done"
end

fn await_receive(run :: Run<String>) do
  if not "${Workflow.status(run)}".contains("receive go") do
    Timer.sleep(10)
    await_receive(run)
  end
end

fn main() do
  println("${Shelf.add(text(6.0))}")
  let run = Workflow.start("r", order, 6.0)
  if Env.args() == ["finish"] do
    Workflow.signal(run, go(), true)
    println("${Workflow.await(run, 30000)}")
  else
    await_receive(run)
  end
  exit(0)
end
"""


def recipe() -> str:
    (code,) = re.findall(r"```mesh\n(fn old_text.*?)fn main", CHANGELOG.read_text(), re.DOTALL)
    return str(code)


def test_recipe_returns_the_old_text_for_all_magnitudes(tmp_path: Path) -> None:
    generator = random.Random(1)
    numbers = [struct.unpack("d", generator.randbytes(8))[0] for _ in range(300)]
    numbers = [*filter(isfinite, numbers), 0.0, -0.0, 100.0, 1e16, -1e-7, 5e-324, 12.05]
    texts = [*map(repr, numbers), "inf", "NaN"]
    main = f"for t in {json.dumps(texts)} do println(old_text(t.to_float().unwrap())) end"
    (tmp_path / "main.mpl").write_text(f"{recipe()}fn main() do\n  {main}\n  ()\nend\n")
    done = forking.meshc(["run", "main.mpl"], tmp_path, Store(tmp_path / "store.db").environment)
    assert done.stdout.split() == [positional_text(float(text)) for text in texts], done.stderr


def test_recipe_reaches_the_entity_and_replays_the_run(tmp_path: Path) -> None:
    environment = Store(tmp_path / "store.db").environment
    (tmp_path / "mesh.toml").write_text('[package]\nname = "shelves"\nversion = "1.0.0"\n')

    def output(text: str, *arguments: str) -> str:
        (tmp_path / "main.mpl").write_text(recipe() + PROGRAM.replace("TEXT", text))
        done = forking.meshc([*arguments], tmp_path, environment)
        return str(done.stdout or done.stderr)

    # 0.6.0 printed this text for 6.0.
    assert output('"6"', "run", ".") == "1\nsize 6\n"
    assert "passes other arguments" in output('"${x}"', "workflows", "check", ".")
    assert output("old_text(x)", "run", ".", "--", "finish") == "2\nOk(done)\n"
