"""A program that stays within the common subset behaves the same under `@sharded` and `@entity`."""

import os
import subprocess
from itertools import product
from pathlib import Path

import pytest

from tests.support import forking
from tests.support.free_ports import reserved_ports

PROGRAM = """\
fn events() -> Group<String> = Group.of("events")

fn next_event() -> String do
  receive do
    text -> text
  end
end

ATTRIBUTE service Counter do
  fn init(_name :: String) = 0

  call Add(amount :: Int) :: Int do |count|
    (count + amount, count + amount)
  end

  call Divide(by :: Int) :: Int do |count|
    (count / by, count / by)
  end

  cast Push(amount :: Int) do |count|
    count + amount
  end

  call Take() :: Int do |count|
    Service.delete()
    (count, count)
  end

  call FailToDelete() :: Int do |_count|
    Service.delete()
    panic("kept")
  end

  cast Ring(text :: String) do |count|
    Group.publish(events(), "${Service.key()} ${text} ${count}")
    count
  end

  cast Replace() do |count|
    Counter.ring(Service.key(), "first", after: 0, timer: "alarm")
    Counter.ring(Service.key(), "second", after: 1, timer: "alarm")
    count
  end

  cast Cancel() do |count|
    Counter.ring(Service.key(), "cancelled", after: 0, timer: "alarm")
    Service.cancel("alarm")
    Counter.ring(Service.key(), "other", after: 1)
    count
  end

  cast Leave() do |count|
    Counter.ring(Service.key(), "named", after: 0, timer: "alarm")
    Counter.ring(Service.key(), "unnamed", after: 1)
    Service.delete()
    count
  end
end

ATTRIBUTE service Total do
  fn init() = 10

  cast Add(amount :: Int) do |total|
    total + amount
  end

  call Read() :: Int do |total|
    (total, total)
  end
end

ATTRIBUTE service Plain do
  call Next() :: Int do |count|
    (count + 1, count + 1)
  end
end

fn main() do
  Group.join(events(), self())
  println("ids: ${Counter.add("a", 1, id: "x")} ${Counter.add("a", 1, id: "x", timeout: 9000)}")
  Counter.push("a", 5, id: "y")
  Counter.push("a", 5, id: "y")
  println("casts: ${Counter.add("a", 0)} ${Counter.add("b", 1, id: "x")}")
  println("reused: ${Service.attempt(fn -> Counter.add("a", 2, id: "x") end)}")
  println("long: ${Service.attempt(fn -> Counter.add("a", 2, id: "x".repeat(513)) end)}")
  println("panic: ${Service.attempt(fn -> Counter.divide("a", 0, id: "z") end)}")
  println("after it: ${Counter.divide("a", 2, id: "z")}")
  println("not deleted: ${Service.attempt(fn -> Counter.fail_to_delete("a") end)}")
  println("deleted: ${Counter.take("a", id: "take")} ${Counter.add("a", 1)}")
  println("once: ${Counter.take("a", id: "take")} ${Counter.add("a", 1)}")
  Counter.replace("a")
  println(next_event())
  Counter.cancel("a")
  println(next_event())
  Counter.leave("a")
  println(next_event())
  Counter.ring("c", "delayed", after: 1, id: "ring")
  Counter.ring("c", "delayed", after: 1, id: "ring")
  println(next_event())
  Counter.ring("c", "last", after: -5)
  println(next_event())
  Counter.ring("c", "never", after: 3600000)
  [1, 2].map(Total.add)
  Total.add(4, id: "x")
  println("single: ${Total.read()} ${Plain.next(id: "x")} ${Plain.next(timeout: :infinity)}")
end
"""

OUTPUT = """\
ids: 1 1
casts: 6 1
reused: Err(Refused(the id was used with another handler or other arguments))
long: Err(Refused(the id has 513 bytes, but the limit is 512))
panic: Err(Crashed(division by zero))
after it: 3
not deleted: Err(Crashed(kept))
deleted: 3 1
once: 3 2
a second 2
a other 2
a unnamed 0
c delayed 0
c last 0
single: 17 1 2
"""


FAILURES = """\
ATTRIBUTE service Stock do
  fn init(_item :: String) = 0

  call Count() :: Int do |count|
    (count, count)
  end

  call Add(amount :: Int) :: Int do |count|
    (count + amount, count + amount)
  end

  call Hang() :: Int do |count|
    Timer.sleep(600000)
    (count, count)
  end

  call Fail() :: Int do |_count|
    panic("broken")
  end
end

service Till do
  call Fail() :: Int do |_count|
    panic("broken")
  end
end

fn hang(item) do
  # The entity must have an owner, or the call would time out before it is sent.
  Stock.count(item)
  Stock.hang(item, timeout: 100)
end

fn add(request) do
  let amount = Request.param(request, "amount").unwrap().length()
  HTTP.response(200, "${Stock.add("e", amount, id: "key")}")
end

fn serve() do
  HTTP.router()
    |> HTTP.on_get("/hang", fn _ -> HTTP.response(200, "${hang("c")}") end)
    |> HTTP.on_get("/fail", fn _ -> HTTP.response(200, "${Stock.fail("d")}") end)
    |> HTTP.on_get("/add/:amount", add)
    |> HTTP.serve(PORT)
end

fn status(path :: String) -> Int do
  case Http.send(Http.build(:get, "http://127.0.0.1:PORT/${path}")) do
    Ok(response) -> response.status
    # The server is not listening yet.
    Err(_) -> status(path)
  end
end

fn main() do
  println("${Service.attempt(fn -> hang("a") end)}")
  let till = Till.start()
  println("${[1, 2].map(fn _ -> Service.attempt(fn -> Till.fail(till) end) end)}")
  spawn(serve)
  println("${status("hang")} ${status("fail")}")
  println("${["add/x", "add/x", "add/xx"].map(status)}")
  exit(0)
end
"""

FAILURE_OUTPUT = """\
Err(Timeout)
[Err(Crashed(broken)), Err(NoProcess)]
503 500
[200, 200, 422]
"""


KEYS = """\
ATTRIBUTE service Label do
  fn init(_name :: String) = "for ${Service.key()}"

  call Read() :: String do |text|
    (text, text)
  end

  watch Part(count :: Int) :: Int do |text|
    text.length() / count
  end
end

fn outcome(request) do
  case Service.attempt(request) do
    Err(Refused(reason)) -> "refused ${reason.contains("5000 bytes")}"
    other -> "${other}"
  end
end

fn main() do
  let long = "k".repeat(5000)
  println(Label.read("ann"))
  println(outcome(fn -> Label.read(long) end))
  println(outcome(fn -> Watch.get(Label.part(long, 1)) end))
  println(outcome(fn -> Watch.get(Label.part("ann", 0)) end))
end
"""

KEY_OUTPUT = """\
for ann
refused true
refused true
Err(Crashed(division by zero))
"""


@pytest.mark.parametrize("attribute", ["@sharded", "@entity"])
@pytest.mark.parametrize(
    ("program", "output"),
    [(PROGRAM, OUTPUT), (FAILURES, FAILURE_OUTPUT), (KEYS, KEY_OUTPUT)],
    ids=["options", "failures", "keys"],
)
def test_program_has_the_same_output(
    tmp_path: Path, attribute: str, program: str, output: str
) -> None:
    environment = {**os.environ, "XDG_CACHE_HOME": str(tmp_path / ".cache")}
    with reserved_ports(1) as (port,):
        text = program.replace("ATTRIBUTE", attribute).replace("PORT", str(port))
        (tmp_path / "main.mpl").write_text(text)
        done = forking.meshc(["run", "."], tmp_path, environment, late_preemption=True)
    assert (done.stdout, done.returncode) == (output, 0), done.stderr


CLOCK_TESTS = """\
fn now() = DateTime.to_unix_ms(DateTime.utc_now())

ATTRIBUTE service Log do
  fn init() -> List<(String, Int)> = []

  cast Add(text :: String, time :: Int) do |lines|
    List.append(lines, (text, time))
  end

  call Read() :: List<(String, Int)> do |lines|
    (lines, lines)
  end
end

ATTRIBUTE service Bell do
  fn init(_name :: String) = 0

  cast Ring(text :: String) do |count|
    # The clock must wait for a handler that suspends.
    Timer.sleep(2)
    Log.add(text, now())
    count
  end

  cast Tick() do |count|
    Log.add("tick", now())
    Bell.tick(Service.key(), after: 3600000, timer: "tick")
    count
  end

  cast Cancel() do |count|
    Service.cancel("tick")
    count
  end

  cast Leave() do |count|
    Service.delete()
    count
  end
end

fn since(start :: Int) = Log.read().map(fn ((text, time)) -> "${text} ${time - start}" end)

test("casts run in order, at their due times") do
  let start = now()
  Bell.ring("a", "late", after: 5000000)
  Bell.ring("b", "early", after: 60000)
  Bell.tick("c")
  Entity.advance(59999)
  assert_eq(since(start), ["tick 0"])
  Entity.advance(1)
  assert_eq(since(start), ["tick 0", "early 60000"])
  Entity.advance(7200000)
  assert_eq(since(start).drop(2), ["tick 3600000", "late 5000000", "tick 7200000"])
  assert_eq(now() - start, 7260000)
end

test("an earlier test leaves no state or timer") do
  Entity.advance(7200000)
  assert_eq(Log.read(), [])
end

test("real time does not count on a stopped clock") do
  Entity.advance(0)
  let start = now()
  Bell.ring("a", "soon", after: 1)
  Timer.sleep(30)
  assert_eq(Log.read(), [])
  Entity.advance(1)
  assert_eq(since(start), ["soon 1"])
end

test("a cancelled timer does not fire, and a cast outlives a deletion") do
  let start = now()
  Bell.tick("a")
  Bell.ring("a", "kept", after: 7200000)
  Entity.advance(1000)
  Bell.cancel("a")
  Entity.advance(3600000)
  Bell.leave("a")
  Entity.advance(3600000)
  assert_eq(since(start), ["tick 0", "kept 7200000"])
end
"""


@pytest.mark.parametrize(("log", "bell"), list(product(["@sharded", "@entity"], repeat=2)))
def test_advance_fires_delayed_casts(tmp_path: Path, log: str, bell: str) -> None:
    environment = {**os.environ, "XDG_CACHE_HOME": str(tmp_path / ".cache")}
    text = CLOCK_TESTS.replace("ATTRIBUTE", log, 1).replace("ATTRIBUTE", bell)
    (tmp_path / "main.mpl").write_text("fn main() = ()\n")
    (tmp_path / "clock.test.mpl").write_text(text)
    done = forking.meshc(["test", "clock.test.mpl"], tmp_path, environment, late_preemption=True)
    assert (done.stdout.count("✓"), done.returncode) == (4, 0), done.stdout + done.stderr


STUCK_TESTS = """\
@sharded service Door do
  cast Hang() do |count|
    Timer.sleep(600000)
    count
  end

  call Advance() :: Int do |count|
    Entity.advance(1)
    (count, count)
  end
end

test("busy") do
  Door.hang(after: 1000)
  Entity.advance(1000)
end

test("in a key") do
  Door.advance()
end
"""


@pytest.mark.slow
def test_advance_does_not_wait_forever_for_a_key(tmp_path: Path) -> None:
    environment = {**os.environ, "XDG_CACHE_HOME": str(tmp_path / ".cache")}
    (tmp_path / "main.mpl").write_text("fn main() = ()\n")
    (tmp_path / "stuck.test.mpl").write_text(STUCK_TESTS)
    meshc = forking.meshc_with({"meshrt.durable.entities.testing._KEY_SECONDS": 0.1})
    done = subprocess.run(
        [*meshc, "test"], cwd=tmp_path, env=environment, capture_output=True, text=True, check=False
    )
    assert "gave up after 0.1 s: Door is still busy" in done.stdout
    assert "`Entity.advance` cannot be used in a key" in done.stdout
