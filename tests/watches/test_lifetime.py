"""Subscriptions in a real program: its exit, and a body that never returns."""

import os
import subprocess
from pathlib import Path

import pytest

from tests.support.forking import meshc

COUNTER = """
type Event do
  Changed(Int)
end

fn spin(n :: Int) -> Int = spin(n)

@ATTRIBUTE service Counter do
  fn init(name :: String) = if name == "cursed" do
    panic("cursed")
  else
    0
  end

  call Add(amount :: Int) :: () do |count|
    (count + amount, ())
  end

  call Forget() :: () do |count|
    Service.delete()
    (count, ())
  end

  watch Value() :: Int do |count|
    count
  end

  watch Endless() :: Int do |count|
    spin(count)
  end
end

fn show() -> () do
  receive do
    Changed(value) -> println("${value}")
  end
  show()
end

actor printer(name :: String, parent :: Pid<()>) do
  Watch.subscribe(Counter.value(name), Changed)
  receive do
    Changed(value) -> println("${value}")
  end
  send(parent, ())
  show()
end

fn start_printer(name :: String) do
  spawn(printer, name, self())
  receive do
    () -> ()
  end
end
"""

BOTH = pytest.mark.parametrize("attribute", ["sharded", "entity"])


def run(
    directory: Path, attribute: str, main: str, **environment: str
) -> subprocess.CompletedProcess[str]:
    source = f"{COUNTER.replace('ATTRIBUTE', attribute)}\nfn main() do\n{main}\nend\n"
    (directory / "main.mpl").write_text(source)
    return meshc(["run", "main.mpl"], directory, {**os.environ, **environment})


@pytest.mark.parametrize("attribute", ["sharded", pytest.param("entity", marks=pytest.mark.slow)])
def test_program_exits_after_its_subscriber_has_the_last_value(
    tmp_path: Path, attribute: str
) -> None:
    done = run(tmp_path, attribute, 'start_printer("a")\nCounter.add("a", 2)')
    assert (done.returncode, done.stdout, done.stderr) == (0, "0\n2\n", "")


def test_program_waits_for_the_store_until_its_subscriber_has_a_value(tmp_path: Path) -> None:
    done = run(tmp_path, "entity", 'spawn(printer, "a", self())\n()')
    assert (done.returncode, done.stdout, done.stderr) == (0, "0\n", "")


@pytest.mark.slow
@BOTH
def test_program_exits_after_a_deleted_key_has_started_again(
    tmp_path: Path, attribute: str
) -> None:
    main = 'Counter.add("a", 2)\nstart_printer("a")\nCounter.forget("a")'
    done = run(tmp_path, attribute, main)
    assert (done.returncode, done.stdout, done.stderr) == (0, "2\n0\n", "")


@pytest.mark.slow
@BOTH
def test_program_exits_although_a_subscription_keeps_failing(
    tmp_path: Path, attribute: str
) -> None:
    done = run(tmp_path, attribute, 'spawn(printer, "cursed", self())\n()')
    assert (done.returncode, done.stdout) == (0, "")
    assert "cursed" in done.stderr
    assert "Bytes" not in done.stderr, "the report shows the runtime's poll"


@pytest.mark.parametrize("attribute", ["sharded", pytest.param("entity", marks=pytest.mark.slow)])
def test_subscription_with_an_invalid_key_panics(tmp_path: Path, attribute: str) -> None:
    done = run(tmp_path, attribute, 'spawn(printer, "x".repeat(100000), self())\n()')
    assert "Mesh panic at main.mpl" in done.stderr
    assert "has 100000 bytes" in done.stderr


def test_body_that_exceeds_the_limit_of_a_turn_crashes_its_subscriber(tmp_path: Path) -> None:
    main = 'Watch.subscribe(Counter.endless("a"), Changed)\nshow()'
    done = run(tmp_path, "entity", main, MESH_TURN_TIMEOUT_MS="200")
    assert done.returncode == 101
    assert "the subscribers of Counter.endless crash: the turn did not finish" in done.stderr
