"""The status of a `send` to another node, and pipes into remote spawns and calls."""

import signal
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

import pytest

from meshrt.cluster.remote.remote_pid import RemotePid
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.process.core.pid import SendStatus
from tests.cluster.mesh_programs import Program

PROGRAM = """
type Parcel do
  Words(String)
  Local(Channel<Int>)
end

actor printer() do
  receive do
    Words(text) -> println("got ${text}")
    Local(_) -> println("got a channel")
  end
  printer()
end

actor adder(parent :: Pid<Int>, a :: Int, b :: Int) do
  send(parent, a * 10 + b)
end

fn double(n :: Int) = n * 2

fn traced(label :: String, value) do
  println(label)
  value
end

fn show_next() do
  receive do
    n -> println("${n + 0}")
  end
end

fn pipes(node :: String) do
  node |> Node.spawn(adder, self(), 1, 2)
  show_next()
  traced("b", 4) |5> Node.spawn_link(traced("node", node), adder, self(), 3)
  show_next()
  adder |2> Node.spawn(node, self(), 5, 6)
  show_next()
  println("${21 |3> Node.call(node, double, timeout: 20000)}")
end

fn statuses(node :: String) do
  let pid = Node.spawn(node, printer)
  let channel = Channel.bounded(1, :drop_oldest).unwrap()
  println("too large ${send(pid, Words("x".repeat(70000000)))}")
  println("local ${send(pid, Local(channel))}")
  println("${Job.await(Job.async(fn -> send(pid, Local(channel)) end))}")
  println("written ${send(pid, Words("first"))} ${send(pid, Words("second"))}")
  Node.monitor(node)
  receive do
    (:nodedown, _) -> println("unavailable ${send(pid, Words("lost"))}")
  end
  let _ = IO.read_line()
  Node.connect(node)
  println("restarted ${send(pid, Words("lost"))}")
end

fn main() do
  case Env.args() do
    [name] ->
      Node.start(name, "a cookie for tests")
      println(Node.self())
    [mode, node] ->
      Node.start("sender@127.0.0.1:0", "a cookie for tests")
      Node.connect(node)
      if mode == "pipes" do
        Job.await(Job.async(fn -> pipes(node) end)).unwrap()
      else
        statuses(node)
      end
      exit(0)
    _ -> ()
  end
end
"""


@pytest.mark.slow
def test_pipes_into_remote_spawns_and_calls(program: Callable[..., Program]) -> None:
    node = program("nodes", PROGRAM, "receiver@127.0.0.1:0").first_line()
    sender = program("nodes", PROGRAM, "pipes", node)
    assert sender.end() == (0, ["12", "b", "node", "34", "56", "Ok(42)"], "")


@pytest.mark.slow
def test_status_tells_what_happened_to_a_message(
    program: Callable[..., Program], port: int
) -> None:
    node = f"receiver@127.0.0.1:{port}"
    receiver = program("nodes", PROGRAM, node)
    receiver.expect(node)
    sender = program("nodes", PROGRAM, "statuses", node)
    sender.expect("too large 3")
    sender.expect("local 6")
    # A `send` whose status is not read still panics.
    sender.expect("Err(cannot send a value of type Channel to another node)")
    sender.expect("written 0 0")
    assert [receiver.line(), receiver.line()] == ["got first", "got second"]
    receiver.end(signal.SIGKILL)
    sender.expect("unavailable 4")
    program("nodes", PROGRAM, node).expect(node)
    sender.write("continue")
    assert sender.end()[:2] == (0, ["restarted 1"])


def test_write_fails_on_a_closed_connection_of_a_known_node() -> None:
    # A node stays in this state only until the task that reads the connection runs.
    session = SimpleNamespace(connection=SimpleNamespace(closed=True))
    router: Any = SimpleNamespace(cluster=SimpleNamespace(session_with=lambda _triple: session))
    assert RemotePid(PidTriple("a@h", 1, 2), router).send_status() is SendStatus.WRITE_FAILED
