"""Bounded mailboxes with senders on another node."""

import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import TIMEOUT, Program
from tests.support import forking

pytestmark = pytest.mark.slow

SOURCE = """
service Store do
  fn init() = 0

  cast Hold() do |total|
    Timer.sleep(3600000)
    total
  end

  call Total() :: Int do |total|
    (total, total)
  end
end

fn busy_store() -> Pid do
  let store = Store.start()
  Store.hold(store)
  while Map.get(Process.info(store), "status") != "waiting" do
    Timer.sleep(1)
  end
  Process.limit(store, 5)
  store
end

fn counts(pid :: Pid) -> String do
  let info = Process.info(pid)
  "${Map.get(info, "mailbox")} queued, ${Map.get(info, "dropped")} dropped"
end

fn flood(node :: String) do
  Node.connect(node)
  let store = Node.call(node, busy_store).unwrap()
  for n in 0..100 do
    send(store, n)
  end
  Store.hold(store)
  println(Node.call(node, counts, store).unwrap())
  println("${Store.total(store)}")
end

fn main() do
  Node.start("node${Env.args().length()}@127.0.0.1:0", "a cookie for tests")
  case Env.args() do
    [node] -> flood(node)
    _ -> println(Node.self())
  end
end
"""


def test_limit_applies_to_remote_messages_casts_and_calls(
    program: Callable[..., Program], tmp_path: Path
) -> None:
    receiver = program("receiver", SOURCE)
    path = tmp_path / "sender.mpl"
    path.write_text(SOURCE)
    ran = forking.run(
        [sys.executable, "-m", "meshc", "run", "--halt", path, "--", receiver.first_line()],
        capture_output=True,
        text=True,
        timeout=TIMEOUT,
        check=False,
    )
    assert ran.stdout == "5 queued, 96 dropped\n", ran.stderr
    assert "service call failed: overloaded" in ran.stderr
    receiver.error(r".*is full \(limit 5\).*")
