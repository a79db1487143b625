"""`exit(status)` on a connected node, as observed by a service on another node."""

from collections.abc import Callable

import pytest

from tests.cluster.mesh_programs import Program

pytestmark = pytest.mark.slow

LEAVER = """
actor worker() do
  receive do
    status -> exit(status)
  end
  terminate do
    println("closed")
  end
end

fn main() do
  Node.start("leaver@127.0.0.1:0", "a cookie for tests")
  Global.register("worker", spawn(worker))
  println(Node.self())
end
"""

OBSERVER = """
service Observer do
  fn init(node :: String) do
    println("monitors: ${Node.monitor(node)}")
    Process.monitor(Global.whereis("worker"))
    ["begin"]
  end
  call Leave(status :: Int) :: Int do |seen|
    send(Global.whereis("worker"), status)
    (seen, status)
  end
  receive do |seen|
    (:down, _, _, reason) -> seen ++ [reason]
    (:nodedown, _) -> do
      println("${seen}, then the node is gone")
      exit(5)
    end
  end
end

fn main() do
  Node.start("observer@127.0.0.1:0", "a cookie for tests")
  let node = List.head(Env.args())
  println("connects: ${Node.connect(node)}")
  Observer.leave(Observer.start(node), 6)
end
"""


def test_exit_shuts_down_processes_before_disconnecting(program: Callable[..., Program]) -> None:
    leaver = program("leaver", LEAVER)
    observer = program("observer", OBSERVER, leaver.first_line())
    assert leaver.end() == (6, ["closed"], "")
    seen = "[begin, shutdown], then the node is gone"
    assert observer.end() == (5, ["connects: 0", "monitors: 0", seen], "")
