"""Timers whose messages go to other nodes."""

from __future__ import annotations

import sys
from collections.abc import Callable
from pathlib import Path

from tests.cluster.mesh_programs import PATIENCE, Program
from tests.support import forking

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
  Timer.send_every(pid, 1, fn -> 1 end)
end

fn main() do
  Node.start("sender@127.0.0.1:0", "a cookie for tests")
  let node = List.head(Env.args())
  Node.connect(node)
  let pid = Node.spawn(node, once)
  Process.monitor(spawn(careless, pid))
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


def test_a_timer_ends_with_its_receiver(program: Callable[..., Program], tmp_path: Path) -> None:
    receiver = program("receiver", RECEIVER)
    path = tmp_path / "sender.mpl"
    path.write_text(SENDER)
    # It keeps the program alive until then.
    ran = forking.run(
        [sys.executable, "-m", "meshc", "run", "--halt", path, "--", receiver.first_line()],
        capture_output=True,
        text=True,
        timeout=PATIENCE,
        check=False,
    )
    assert ran.stdout == "cannot send a function to another node\nnormal\n"
    assert ran.stderr.endswith("sender.mpl:9: cannot send a function to another node\n")
    assert ran.returncode == 0
    receiver.expect("tick")
