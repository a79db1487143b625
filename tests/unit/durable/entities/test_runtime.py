"""The entity runtime in real programs: processes, tests, start and shutdown."""

import os
from pathlib import Path

import pytest

from tests.support import forking
from tests.support.project_files import write_files

pytestmark = pytest.mark.slow

COUNTER = """
fn nested_cast(key :: String) = Counter.add(key, 1)

@entity service Counter do
  fn init(_key :: String) = 0

  call Get() :: Int do |count|
    (count, count)
  end

  call Crash() :: Int do |count|
    Counter.add("other", 1)
    (count + 1, 1 / (count - count))
  end

  call Slow(ms :: Int) :: String do |count|
    Timer.sleep(ms)
    nested_cast("other")
    (count + 1, Service.key())
  end

  cast Add(amount :: Int) do |count|
    count + amount
  end

  cast Countdown(left :: Int) do |count|
    if left > 0 do
      Counter.countdown(Service.key(), left - 1)
    else
      println("counted ${count}")
    end
    count + 1
  end

  cast Burst(casts :: Int) do |count|
    for _ in 0..casts do
      Counter.add("other", 1)
    end
    Counter.double("other", after: 0)
    count
  end

  call Text(length :: Int) :: String do |count|
    (count + 1, String.repeat("x", length))
  end

  cast Double() do |count|
    count * 2
  end

  cast Steal() do |count|
    Counter.add("other", 1, after: 1, timer: "t")
    count
  end

  cast Remove() do |count|
    Service.delete()
    count
  end

  cast Invert() do |count|
    100 / count
  end

  cast Quit() do |count|
    let _ = 1 / String.length(Env.get("SECOND", ""))
    println("timer fired")
    exit(0)
    count
  end
end

@entity service Proxy do
  fn init() = 0

  call Ask(key :: String) :: Int do |count|
    (count + 1, Counter.get(key))
  end
end
"""

TESTS = """
test("a panic stores nothing") do
  Counter.add("a", 1)
  assert_eq(Service.attempt(fn -> Counter.crash("a") end), Err(Crashed("division by zero")))
  Entity.advance(0)
  assert_eq((Counter.get("a"), Counter.get("other")), (1, 0))
end

test("each test has an empty store") do
  assert_eq(Counter.keys(None, 10), [])
end

test("a handler that waits stores the casts of its helpers") do
  assert_eq(Counter.slow("a", 1), "a")
  Entity.advance(0)
  assert_eq(Counter.get("other"), 1)
end

test("a timer survives a restart") do
  Counter.add("a", 5, after: 1000)
  Entity.advance(999)
  Entity.restart()
  assert_eq(Counter.get("a"), 0)
  Entity.advance(1)
  assert_eq(Counter.get("a"), 5)
end

test("a timer does not overtake earlier casts") do
  Counter.burst("a", 1)
  Entity.advance(0)
  assert_eq(Counter.get("other"), 2)
  # These casts need more than one fetch.
  Counter.burst("a", 300)
  Entity.advance(0)
  assert_eq(Counter.get("other"), 604)
end

test("advance reports a failed timer once, and the timer is retried") do
  Counter.invert("a", after: 10)
  assert_raises(fn -> Entity.advance(10) end)
  Counter.add("a", 4)
  Entity.advance(999)
  assert_eq(Counter.get("a"), 4)
  Entity.advance(1)
  assert_eq(Counter.get("a"), 25)
end

test("keys are paged in order, without deleted ones") do
  for key in ["c", "", "a", "b"] do
    Counter.add(key, 1)
  end
  Counter.remove("b")
  assert_eq((Counter.keys(None, 2), Counter.keys(Some("a"), 2)), (["", "a"], ["c"]))
end

test("a call times out") do
  assert(Service.attempt(fn -> Counter.slow("a", 60000, timeout: 20) end).is_err())
end

test("handlers call other entities") do
  Counter.add("a", 2)
  let jobs = for _ in 0..5 do
    Job.async(fn -> Proxy.ask("a") end)
  end
  assert_eq(jobs.map(fn job -> Job.await(job) end), List.repeat(Ok(2), 5))
end

test("a reply that is too large stores nothing") do
  let remedy = "Return a part of the data, such as one page, or the name of a file that holds it"
  assert_eq(
    Service.attempt(fn -> Counter.text("a", 5000000) end),
    Err(Crashed("the reply would take 5000005 bytes, but the limit is 4194304. ${remedy}"))
  )
  assert_eq(Counter.get("a"), 0)
end

test("a long key is refused") do
  assert_eq(
    Service.attempt(fn -> Counter.get(String.repeat("k", 513)) end),
    Err(Refused("the key has 513 bytes, but the limit is 512"))
  )
end

test("a named timer of another entity panics") do
  assert_eq(
    Service.attempt(fn -> Counter.steal("a") end),
    Err(Crashed("an entity can use `timer:` only in a cast to itself"))
  )
end
"""


def meshc(directory: Path, *arguments: str, **variables: str) -> tuple[int, str, str]:
    environment = {k: v for k, v in os.environ.items() if not k.startswith("MESH_STORE")}
    done = forking.meshc(list(arguments), directory, environment | variables)
    return done.returncode, done.stdout, done.stderr


def run(directory: Path, source: str, **variables: str) -> tuple[int, str, str]:
    write_files(directory, {"main.mpl": COUNTER + source})
    return meshc(directory, "run", "main.mpl", **variables)


def test_tests_use_a_store_in_memory(tmp_path: Path) -> None:
    write_files(tmp_path, {"main.mpl": "fn main() = ()", "tests/a.test.mpl": COUNTER + TESTS})
    status, output, errors = meshc(tmp_path, "test")
    assert (status, "12 passed" in output) == (0, True), output + errors
    assert "<unknown>" not in errors
    assert not list(tmp_path.rglob("store.db"))


def test_program_runs_its_casts_but_not_its_timers_before_it_exits(tmp_path: Path) -> None:
    source = """
service Saver do
  fn init() = 0

  call Ping() :: Int do |n|
    (n, n)
  end

  terminate do |_n|
    println("service ${Counter.slow("cold", 1)}")
  end
end

actor waiter() do
  receive do
    n -> println("${n + 1}")
  end
terminate do
  println("actor ${Counter.slow("colder", 1)}")
end
end

fn main() do
  Saver.start()
  spawn(waiter)
  Counter.add("a", 1, after: 3600000)
  Counter.countdown("a", 5)
end
"""
    assert run(tmp_path, source) == (0, "counted 5\nservice cold\nactor colder\n", "")


def test_entities_work_before_during_and_after_the_life_of_a_node(tmp_path: Path) -> None:
    source = """
fn main() do
  Counter.add("a", 1)
  Node.start("one@127.0.0.1:0", "cookie-of-this-test")
  Counter.add("a", 1)
  Node.stop()
  Counter.add("a", 1)
  println("${Counter.get("a")}")
end
"""
    assert run(tmp_path, source) == (0, "3\n", "")


@pytest.mark.parametrize("body", ["Timer.sleep(100000)", 'Node.start("a@127.0.0.1:0", "cookie")'])
def test_program_that_calls_no_entity_fires_timers(tmp_path: Path, body: str) -> None:
    # The first program's handler panics, so the timer stays in the store even if it is due there.
    run(tmp_path, 'fn main() = Counter.quit("a", after: 300)')
    _, output, _ = run(tmp_path, f"fn main() do\n  {body}\nend", SECOND="1")
    assert output.startswith("timer fired\n")


def test_functions_for_tests_and_invalid_settings_fail_clearly(tmp_path: Path) -> None:
    status, _, errors = run(tmp_path, "fn main() = Entity.advance(1)")
    assert (status, "`Entity.advance` can be used only in a test" in errors) == (101, True)
    status, _, errors = run(tmp_path, 'fn main() = Counter.add("a", 1)', MESH_ENTITIES_MAX="0")
    assert (status, "MESH_ENTITIES_MAX must be an integer" in errors) == (1, True)


ALARM = """
@entity service Alarm do
  fn init() = 0

  cast Set() do |count|
    count + 1
  end

  cast Ring() do |count|
    println(sound)
    exit(0)
    count
  end
end
"""


@pytest.mark.parametrize("early", ["Timer.sleep(1400)", "(Alarm.set(), Timer.sleep(600))"])
def test_due_timer_waits_for_the_top_level_lets(tmp_path: Path, early: str) -> None:
    # The first build's handler panics, so the timer stays in the store even if it is due there.
    first = (
        ALARM.replace("println(sound)", "let _ = 1 / count") + "fn main() = Alarm.ring(after: 200)"
    )
    second = f'{ALARM}let _early = {early}\nlet sound = String.repeat("ring", 2)\n'
    write_files(tmp_path, {"a.mpl": first, "b.mpl": second + "fn main() = Timer.sleep(100000)"})
    assert meshc(tmp_path, "run", "a.mpl")[0] == 0
    status, output, errors = meshc(tmp_path, "run", "b.mpl")
    assert (status, output.split()[0], "not initialized" in errors) == (0, "ringring", False)
