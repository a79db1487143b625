"""A failed remote call names the position and the node of the original crash."""

from collections.abc import Callable
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program
from tests.support.log_lines import without_times

pytestmark = pytest.mark.slow

SOURCE = """\
fn share(n :: Int) -> Int = 100 / n
service Till do
  fn init() -> Int = 0
  call Split(n :: Int) :: Int do |cash|
    (cash, share(n))
  end
end
fn indirect(n :: Int) -> Int = Till.split(Till.start(), n)
fn open() = Till.start()
fn main() do
  Node.start("shop@127.0.0.1:0", "a-cookie-of-sufficient-length-123456")
  case Env.find("OTHER") do
    None -> println(Node.self())
    Some(other) ->
      println("${Node.call(other, indirect, 0)}")
      let till = Node.call(other, open).unwrap()
      println("${Service.attempt(fn -> Till.split(till, 0) end)}")
      println("${Till.split(Node.call(other, open).unwrap(), 0)}")
  end
end
"""


def test_failed_calls_name_the_original_crash(program: Callable[..., Program]) -> None:
    name = program("shop", SOURCE).first_line()
    client = program("client", SOURCE, OTHER=name, MESH_CRASH="stack")
    status, _, errors = client.end()
    assert status == 101
    assert client.output == [
        "Err(panic: service call failed: division by zero)",
        "Err(Crashed(division by zero))",
    ], errors
    lines = without_times(errors).splitlines()
    for start in ("[warning] the call of indirect failed: crash at ", "  caused by: crash at "):
        (line,) = (each for each in lines if each.startswith(start))
        assert line.endswith(f"shop.mpl:1 on {name}")


ENTITIES = """\
fn share(n :: Int) -> Int = 100 / n
@entity service Account do
  fn init(_id :: Int) -> Int = 0
  call Split(n :: Int) :: Int do |cash|
    (cash, share(n))
  end
  call Owner() :: String do |cash|
    (cash, Node.self())
  end
end
fn main() do
  Node.start(Env.get("NAME", ""), "a-cookie-of-sufficient-length-123456")
  println(Account.owner(0))
  if Account.owner(0) != Node.self() do
    println("${Account.split(0, 0)}")
  end
end
"""


def test_failed_entity_call_names_the_original_crash(
    program: Callable[..., Program], tmp_path: Path
) -> None:
    # With this lease, the first node does not hand over any shard during the test.
    settings = {"MESH_STORE": f"sqlite:{tmp_path / 'store.db'}", "MESH_LEASE_MS": "10000000"}
    name = program("bank", ENTITIES, NAME="bank@127.0.0.1:0", **settings).first_line()
    client = program("client", ENTITIES, NAME="client@127.0.0.1:0", MESH_CRASH="stack", **settings)
    status, output, errors = client.end()
    assert (status, output) == (101, [name]), errors
    assert "entity call failed: Account.split panicked: division by zero\n" in errors
    (cause,) = (each for each in errors.splitlines() if each.startswith("  caused by: crash at "))
    assert cause.endswith(f"bank.mpl:1 on {name}")
