"""Sharded services in an import cycle, on real nodes."""

from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.import_cycle import edited
from tests.support.project_files import write_files

pytestmark = pytest.mark.slow

MAIN = """\
import Players

fn main() do
  Node.start(Env.get("NAME", ""), "fortress")
  let peer = Env.get("PEER", "")
  if peer == "" do
    println(Node.self())
  else
    Node.connect(peer)
    println(Player.enter("ann", "red").to_string())
    while Player.last("ann") == "nothing" do
      Timer.sleep(10)
    end
    println(Player.last("ann"))
  end
end
"""


def test_services_call_each_other_between_nodes(tmp_path: Path) -> None:
    # A node with an entity would create a store in the working directory.
    sources = edited("rooms", "@entity ", "")
    # The roles put the two services on different nodes.
    sources = edited("rooms", "@sharded", '@sharded(role: "rooms")', sources)
    sources = edited("rooms", "greeting(Service.key())", "greeting(Node.self())", sources)
    sources = edited("players", "@sharded", '@sharded(role: "players")', sources) | {"main": MAIN}
    write_files(tmp_path, {f"{name}.mpl": text for name, text in sources.items()})
    with killing_programs():
        host = Program(tmp_path, NAME="host@127.0.0.1:0", MESH_NODE_ROLES="rooms")
        name = host.match("host@.*")[0]
        guest = Program(tmp_path, NAME="guest@127.0.0.1:0", PEER=name, MESH_NODE_ROLES="players")
        guest.expect("1")
        guest.expect(f"welcome to {name}")
