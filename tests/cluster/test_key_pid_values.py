"""The pid of a key in the functions that take any pid, and in messages about values."""

import os
from pathlib import Path

import pytest

from meshrt.cluster.terms.stored import serialize
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import NULL_PID
from meshrt.process.multicore.serialization import NotPortable, encode
from meshrt.process.observe.value_preview import type_name
from meshrt.values import Panic
from tests.support.forking import meshc

PROGRAM = """\
@python("fractions.Fraction", :shared) type Fraction

@python("fractions.Fraction") fn fraction(n :: Int) -> Fraction

@sharded service Room do
  fn init(_name :: String) = 0

  call Address() :: Pid<Fraction> do |count|
    (count, self())
  end

  call Count() :: Int do |count|
    (count, count)
  end

  receive do |count|
    _fraction -> count + 1
  end
end

supervisor Hotel do
  child room do
    start: fn -> Room.address("red") end
  end
end

fn main() do
  BODY
end
"""


def run(directory: Path, body: str) -> str:
    (directory / "main.mpl").write_text(PROGRAM.replace("BODY", body))
    done = meshc(["run", "main.mpl"], directory, dict(os.environ))
    return str(done.stdout + done.stderr)


@pytest.mark.parametrize("pid", [NULL_PID, KeyPid("Main.Room", "red", 1)])
def test_pid_is_named_as_a_pid_and_stays_out_of_the_store_and_of_workers(pid: Pid) -> None:
    assert type_name(pid) == "Pid"
    with pytest.raises(Panic, match="the state cannot be serialized: found a pid"):
        serialize((1, pid), "the state", 1000)
    with pytest.raises(NotPortable):
        encode((1, pid))


def test_supervisor_rejects_a_key_as_its_child(tmp_path: Path) -> None:
    output = run(tmp_path, "spawn(Hotel)")
    assert "is a key of a sharded service, which cannot be supervised" in output


def test_key_on_the_same_node_receives_a_python_object(tmp_path: Path) -> None:
    output = run(
        tmp_path, 'send(Room.address("red"), fraction(1))\nprintln(Room.count("red").to_string())'
    )
    assert output.startswith("1\n"), output
