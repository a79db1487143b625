"""A `DateTime` or `Json` keeps its type on the way to a Python actor on another node."""

from collections.abc import Callable
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import COOKIE, Program

pytestmark = pytest.mark.slow

PRINTER = """
from meshrt.python import receive


async def run():
    while True:
        print(repr(await receive()), flush=True)
"""

SOURCE = f"""
@python("printer.run", :trio) fn printer()

actor echo() do
  receive do
    text -> println("mesh ${{String.length(text)}}")
  end
end

fn relay(to :: Pid, message) = send(to, message)

actor emit(to :: Pid, label, message) do
  send(to, (label, message))
end

fn start_all(node :: String, to :: Pid, message) do
  Node.spawn(node, emit, to, "spawn", message)
  Node.spawn(Node.self(), emit, to, "local", message)
  Result.unwrap(Node.call(node, relay, to, ("call", message)))
end

fn tell(python :: Pid, mesh :: Pid) do
  let at = Result.unwrap(DateTime.from_unix_ms(86400000))
  let document = Result.unwrap(Json.parse("[1]"))
  send(python, (at, 7))
  relay(python, document)
  relay(python, "[2]")
  Timer.send_after(python, 1, [at])
  send(mesh, document)
end

fn main() do
  case Env.args() do
    [] -> do
      Node.start("receiver@127.0.0.1:0", "{COOKIE}")
      Global.register("python", spawn(printer))
      Global.register("mesh", spawn(echo))
      println(Node.self())
    end
    [role, node] -> do
      if role == "client" do
        Result.unwrap(Node.start_client(List.last(String.split(node, "@")), "{COOKIE}"))
      else
        Node.start("${{role}}@127.0.0.1:0", "{COOKIE}")
        Node.connect(node)
        println(Node.self())
      end
      if role == "node" do
        start_all(node, Global.whereis("python"), Result.unwrap(Json.parse("[3]")))
      end
      if role != "gateway" do
        tell(Global.whereis("python"), Global.whereis("mesh"))
      end
    end
    _ -> ()
  end
  Timer.sleep(600000)
end
"""

DAY = "datetime.datetime(1970, 1, 2, 0, 0, tzinfo=datetime.timezone.utc)"


@pytest.mark.parametrize("route", ["node", "client", "gateway client"])
def test_python_actor_gets_the_type_from_another_os_process(
    program: Callable[..., Program], tmp_path: Path, route: str
) -> None:
    (tmp_path / "printer.py").write_text(PRINTER)
    receiver = last = program("main", SOURCE)
    for role in route.split():
        last = Program(receiver.path, role, last.first_line())
    for line in (f"({DAY}, 7)", "[1]", "'[2]'", f"[{DAY}]", "mesh 3"):
        receiver.expect(line)
    for label in ("spawn", "local", "call") if route == "node" else ():
        receiver.expect(f"({label!r}, [3])")
    assert receiver.output.index("[1]") < receiver.output.index("'[2]'")
