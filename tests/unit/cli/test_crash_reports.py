"""The crash reports of compiled programs: process, stack trace, message, state and cause."""

import os
import re
from pathlib import Path

import pytest

from tests.support import forking

pytestmark = pytest.mark.slow

SOURCE = """\
fn rate(n :: Int) -> Int = 100 / n
fn price(n :: Int) -> Int = rate(n) + 1
struct Cart do
  count :: Int
  items :: List<String>
end
actor cart(own :: Cart, seen :: Map<String, Int>) do
  receive do
    (item, n) when n >= 0 ->
      let cost = price(n)
      cart(%{own | count: own.count + cost, items: own.items.append(item)}, seen.put(item, n))
  end
end
actor names(all :: List<Int>) do
  receive do
    0 -> println("${price(all.length() - 1)}")
    n -> names(all.append(n))
  end
end
service Till do
  fn init() -> Map<String, Int> = %{"private" => 3}
  call Sell(item :: String, n :: Int) :: Int do |stock|
    (stock, price(n))
  end
  call Wait(item :: String, n :: Int) :: Int do |stock|
    Timer.sleep(0)
    (stock, price(n))
  end
end
@entity service Account do
  fn init(_id :: String) -> List<String> = ["private"]
  call Pay(item :: String, n :: Int) :: Int do |log|
    (log, price(n))
  end
end
fn wait_for(pid) do
  while Process.alive(pid) do
    Timer.sleep(1)
  end
end
fn main() do
  let one = spawn(cart, Cart { count: 0, items: [] }, %{})
  Process.register("cart", one)
  send(one, ("skipped", -1))
  send(one, ("private", 100))
  send(one, ("private", 0))
  wait_for(one)
  let two = spawn(names, [])
  send(two, 7)
  send(two, 0)
  wait_for(two)
  let brief = Till.start()
  Till.sell(brief, "first", 1)
  let _ = Service.attempt(fn -> Till.sell(brief, "private", 0) end)
  let _ = Service.attempt(fn -> Till.wait(Till.start(), "private", 0) end)
  println("${Service.attempt(fn -> Account.pay("ann", "private", 0) end)}")
  Account.pay("ann", "private", 0)
end
"""

STACK = """\
Mesh panic at main.mpl:1: division by zero
  process: {}
  in rate at main.mpl:1
  in price at main.mpl:2
  in {}
"""

ENTITY = (
    STACK.format('PID, entity Account("ann")', "Account.Pay at main.mpl:33")
    + '  message: Account.pay("private", 0)\n  state: ["private"]\n'
)

FULL = (
    STACK.format("PID (cart), actor cart", "cart at main.mpl:10")
    + '  message: ("private", 0)\n'
    + '  state: own = Cart { count: 2, items: ["private"] }, seen = %{"private" => 100}\n'
    + "  mailbox: 1 waiting\n"
    + STACK.format("PID, actor names", "names at main.mpl:16")
    + "  message: 0\n  state: all = [7]\n"
    + STACK.format("PID, service Till", "Till.Sell at main.mpl:23")
    + '  message: Till.sell("private", 0), from PID\n  state: %{"private" => 3}\n'
    + STACK.format("PID, service Till", "Till.Wait at main.mpl:27")
    + '  message: Till.wait("private", 0), from PID\n  state: %{"private" => 3}\n'
    + 2 * ENTITY
    + "Mesh panic at main.mpl:57: entity call failed: Account.pay panicked: division by zero\n"
    + "  process: PID, main\n  in main at main.mpl:57\n  caused by: crash at main.mpl:1\n"
)


def run(command: list[str], directory: Path, **settings: str) -> str:
    """Run the program and return its standard error, with `PID` for each pid."""
    unset = ("MESH_CRASH", "MESH_STORE")
    environment = {name: value for name, value in os.environ.items() if name not in unset}
    environment |= settings
    done = forking.run(command, cwd=directory, env=environment, capture_output=True, text=True)
    assert done.stdout == "Err(Crashed(division by zero))\n", done.stderr
    return re.sub(r"<0\.\d+>", "PID", done.stderr).replace("./main.mpl", "main.mpl")


def test_meshc_run_shows_message_and_state_by_default(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(SOURCE)
    assert run([*forking.MESHC, "run", "main.mpl"], tmp_path) == FULL


def test_built_program_shows_values_only_on_request(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(SOURCE)
    forking.run([*forking.MESHC, "build", ".", "-o", "shop"], cwd=tmp_path, check=True)
    reports = run(["./shop"], tmp_path, MESH_STORE_DIR=".mesh")
    assert "private" not in reports
    assert "  message: Tuple\n  state: own = Cart, seen = Map\n" in reports
    assert "  message: Till.sell(…), from PID\n  state: Map\n" in reports
    assert run(["./shop"], tmp_path, MESH_CRASH="full") == FULL


SUPERVISED = """\
actor till() do
  receive do
    n -> println("${1 / n}")
  end
end
supervisor Shop do
  child till do
    start: fn -> spawn(till) end
  end
end
fn main() do
  let shop = spawn(Shop)
  let child = Supervisor.child(shop, "till")
  send(child, 0)
  while Process.alive(child) do
    Timer.sleep(1)
  end
  println("${shop}")
  exit(0)
end
"""


def test_report_names_the_supervisor(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(SUPERVISED)
    done = forking.meshc(["run", "main.mpl"], tmp_path, {**os.environ, "MESH_CRASH": "stack"})
    assert f"  supervisor: Shop {done.stdout}" in done.stderr


STATES = """\
fn closed(visits :: Int) do
  receive do
    n -> opened(visits + 1, n)
  end
end
fn opened(visits :: Int, size :: Int) do
  receive do
    n -> closed(visits + size / n)
  end
end
fn main() do
  let door = spawn(closed, 41)
  send(door, 7)
  send(door, 0)
end
"""


def test_report_shows_the_state_of_a_function_that_receives(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(STATES)
    done = forking.meshc(["run", "main.mpl"], tmp_path, {**os.environ, "MESH_CRASH": "full"})
    assert "  message: 0\n  state: visits = 42, size = 7\n" in done.stderr
