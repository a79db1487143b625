"""Timers that send messages to remote processes."""

import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import TIMEOUT, Program
from tests.support import forking

pytestmark = pytest.mark.slow

RECEIVER = """
actor once() do
  receive do
    text -> println(text)
  end
end

fn main() do
  Node.start("receiver@127.0.0.1:0", "a cookie for tests")
  println(Node.self())
end
"""

SENDER = """
actor once() do
  receive do
    text -> println(text)
  end
end

actor careless(pid :: Pid) do
  receive do
    :monitored -> Timer.send_every(pid, 1, ~r/a/)
  end
end

fn main() do
  Node.start("sender@127.0.0.1:0", "a cookie for tests")
  let node = List.head(Env.args())
  Node.connect(node)
  let pid = Node.spawn(node, once)
  let child = spawn(careless, pid)
  Process.monitor(child)
  send(child, :monitored)
  receive do
    (:down, _, _, reason) -> println(reason)
  end
  Process.monitor(pid)
  Timer.send_every(pid, 1, "tick")
  receive do
    (:down, _, _, reason) -> println(reason)
  end
end
"""


def test_periodic_timer_is_cancelled_when_its_remote_receiver_exits(
    program: Callable[..., Program], tmp_path: Path
) -> None:
    receiver = program("receiver", RECEIVER)
    path = tmp_path / "sender.mpl"
    path.write_text(SENDER)
    # An active timer would prevent the program from exiting.
    ran = forking.run(
        [sys.executable, "-m", "meshc", "run", "--halt", path, "--", receiver.first_line()],
        capture_output=True,
        text=True,
        timeout=TIMEOUT,
        check=False,
    )
    assert ran.stdout == "cannot send a value of type Regex to another node\nnormal\n"
    assert ran.stderr.endswith("mpl:10: cannot send a value of type Regex to another node\n")
    assert ran.returncode == 0
    receiver.expect("tick")
