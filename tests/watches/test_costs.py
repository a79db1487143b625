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
    steps = "".join(STEPS.format(**case) for case in cases)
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
    print(done.stdout)
