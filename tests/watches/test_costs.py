"""The cost of an edit with a subscriber does not depend on the size of the state."""

import os

import pytest

from tests.support.forking import meshc
from tests.support.project_files import write_files

pytestmark = pytest.mark.slow

SMALL, LARGE = 1000, 100_000

# For each case, the body of the watch and the fields that edit number `n` changes.
CASES = {
    "drop": ("s.log.drop(s.log.length() - 50)", "log: s.log.append(n)"),
    "long_drop": ("s.log.drop(s.log.length() - 500)", "log: s.log.append(n)"),
    "slice": ("s.log.slice(s.log.length() - 50, s.log.length())", "log: s.log.append(n)"),
    "mapped": ("s.log.drop(s.log.length() - 50).map(fn x -> x + 1 end)", "log: s.log.append(n)"),
    "reversed": ("s.log.drop(s.log.length() - 50).reverse()", "log: s.log.append(n)"),
    "newest": ("s.log.reverse().take(50)", "log: s.log.append(n)"),
    "take": ("s.log.take(50)", "log: n :: s.log"),
    "last": ("s.log.last()", "log: s.log.append(n)"),
    "append": ("s.log", "log: s.log.append(n)"),
    "prepend": ("s.log", "log: n :: s.log"),
    "set": ("s.log", "log: s.log.set(n * 7919 % s.log.length(), -n)"),
    "window": ("s.log", "log: s.log.tail().append(n)"),
    "queue": ("s.jobs", "jobs: rest(s.jobs).push(n)"),
    "front": ("s.jobs.peek()", "jobs: rest(s.jobs).push(n)"),
    "put": ("s.cards", "cards: s.cards.put(n, -n)"),
    "puts": ("s.cards", "cards: (0..200).to_list().reduce(s.cards, fn m, k -> m.put(k, -n) end)"),
    "delete": ("s.cards", "cards: s.cards.delete(n).put(-n, n)"),
    "move": ("s.cards", "cards: s.cards.delete(n).put(n, n)"),
    "key": ("s.cards.find(5)", "cards: s.cards.put(5, -n).delete(n + 5)"),
    "others": ("(s.cards, s.count)", "count: n, tags: s.tags.add(-n), log: s.log.append(n)"),
    "members": ("s.tags", "tags: s.tags.remove(n).add(-n)"),
    "nested": ("s.rooms", "rooms: s.rooms.set(0, s.rooms.head().put(n, -n))"),
    "variant": ("Open(s.cards)", "cards: s.cards.put(n, -n)"),
}

SERVICE = """
@python("probe.tick", :here) fn tick()
@python("probe.report") fn report(name :: String, size :: Int)

struct State do
  count :: Int
  log :: List<Int>
  jobs :: Queue<Int>
  cards :: Map<Int, Int>
  tags :: Set<Int>
  rooms :: List<Map<Int, Int>>
end

type Board do
  Open(Map<Int, Int>)
end

fn rest(jobs :: Queue<Int>) -> Queue<Int> do
  let (_, others) = jobs.pop()
  others
end

fn numbered(size :: Int) = Map.from_list(for n in 0..size do (n, n) end)

@ATTRIBUTE service Room do
  fn init(size :: Int) = State {
    count: 0,
    log: (0..size).to_list(),
    jobs: (0..size).to_list().reduce(Queue.new(), fn jobs, n -> jobs.push(n) end),
    cards: numbered(size),
    tags: Set.from_list((0..size).to_list()),
    rooms: [numbered(size)]
  }
HANDLERS
end

fn next_value() do
  receive do
    () -> ()
  after 60000 -> panic("no value")
  end
end
"""

HANDLERS = """
  call Edit{index}(n :: Int) :: () do |s|
    (%{{s | {fields}}}, ())
  end

  watch Part{index}() do |s|
    {body}
  end
"""

STEPS = """
    Watch.subscribe(Room.part{index}(size), fn _ -> () end)
    next_value()
    for n in {index}1..{index}8 do
      tick()
      Room.edit{index}(size, n)
      next_value()
    end
    report("{name}", size)
    Watch.unsubscribe(Room.part{index}(size))
"""

# A loop in Python shows in the calls and jumps, and a copy in C in the peak allocation. The medians
# ignore amortized copies and the timers of the runtime.
PROBE = """import sys, tracemalloc
from statistics import median

events, steps = [0], []
monitoring = sys.monitoring
monitoring.use_tool_id(4, "probe")

def count(*_):
    events[0] += 1

for event in (monitoring.events.PY_START, monitoring.events.JUMP):
    monitoring.register_callback(4, event, count)

def tick():
    if tracemalloc.is_tracing():
        steps.append((events[0], tracemalloc.get_traced_memory()[1]))
    events[0] = 0
    tracemalloc.start()
    tracemalloc.clear_traces()
    monitoring.set_events(4, monitoring.events.PY_START | monitoring.events.JUMP)

def report(name, size):
    tracemalloc.stop()
    monitoring.set_events(4, 0)
    print(name, size, *(int(median(column)) for column in zip(*steps)), flush=True)
    steps.clear()
"""


def run(folder, attribute, source):
    write_files(folder, {"main.mpl": source.replace("ATTRIBUTE", attribute), "probe.py": PROBE})
    return meshc(["run", "."], folder, os.environ | {"MESH_STORE": f"sqlite:{folder}/store.db"})


@pytest.mark.parametrize("attribute", ["sharded", "entity"])
def test_edit_with_a_subscriber_costs_the_same_in_a_large_state(tmp_path, attribute):
    cases = [
        {"index": index, "name": name, "body": body, "fields": fields}
        for index, (name, (body, fields)) in enumerate(CASES.items(), 1)
    ]
    source = SERVICE.replace("HANDLERS", "".join(HANDLERS.format(**case) for case in cases))
    # The first commit stores the whole state, which is too slow to trace.
    steps = "\n    Room.edit1(size, 0)" + "".join(STEPS.format(**case) for case in cases)
    source += f"\nfn main() do\n  for size in [{SMALL}, {LARGE}] do{steps}  end\n  ()\nend\n"
    done = run(tmp_path, attribute, source)
    assert done.returncode == 0, done.stderr
    costs = {}
    for name, size, events, allocated in map(str.split, done.stdout.splitlines()):
        costs[name, int(size)] = int(events), int(allocated)
    for name in CASES:
        (events, allocated), (large_events, large_allocated) = (
            costs[name, SMALL],
            costs[name, LARGE],
        )
        # One pass over the large collection would take 100,000 events or 800 kB.
        assert 0 < large_events < 1.5 * events + 3000, name
        assert large_allocated < allocated + 100_000, name


HISTORY = """
@python("memory.hurry", :here) fn hurry()
@python("memory.messages", :here) fn messages() -> Int

struct Message do
  text :: String
end

@ATTRIBUTE service Room do
  fn init(size :: Int) = for n in 0..size do Message { text: "${n}" } end

  call Post(text :: String) :: () do |log|
    (log.append(Message { text }), ())
  end

  watch Latest() :: List<Message> do |log|
    log.drop(log.length() - 200)
  end

  watch Copies() :: List<List<Message>> do |log|
    List.repeat(log, 1000 * (log.length() - 1000))
  end
end

fn show() do
  receive do
    text -> println(text)
  after 60000 -> panic("no value")
  end
end

fn await_release(attempts :: Int) -> () do
  if messages() > 500 and attempts > 0 do
    Timer.sleep(50)
    await_release(attempts - 1)
  end
end
"""

MEMORY = """import gc
from meshrt.cluster.watches import projections
from meshrt.durable.entities.rules import cache

def hurry():
    cache._IDLE_TIME, projections.SWEEP_INTERVAL = 0.0, 0.05

def messages():
    gc.collect()
    return sum(type(value).__name__ == "Message" for value in gc.get_objects())
"""


def test_subscription_does_not_keep_the_state_of_a_passivated_entity(tmp_path):
    write_files(tmp_path, {"memory.py": MEMORY})
    main = """
fn main() do
  hurry()
  Room.post(2000, "first")
  Watch.subscribe(Room.latest(2000), fn log -> log.last().text end)
  show()
  await_release(300)
  println("${messages()}")
  Room.post(2000, "second")
  show()
end
"""
    done = run(tmp_path, "entity", HISTORY + main)
    assert done.stdout.split() == ["first", "200", "second"], done.stderr


@pytest.mark.parametrize("size", [1000, 1001], ids=["by a change", "at first"])
def test_value_far_above_the_limit_fails_without_being_serialized(tmp_path, size):
    write_files(tmp_path, {"memory.py": MEMORY})
    main = f"""
fn main() do
  Watch.subscribe(Room.copies({size}), fn _ -> "value" end)
  show()
  Room.post({size}, "x")
  show()
end
"""
    # Only a serialization would find the exact size.
    done = run(tmp_path, "sharded", HISTORY.replace('"${n}"', '"${n}".repeat(30)') + main)
    assert done.returncode == 101
    assert (
        "the value of Room.copies would take more than the limit of 4194304 bytes. "
        "Let the watch return a part of the state"
    ) in done.stderr
