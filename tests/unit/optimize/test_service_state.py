"""A plain service updates the tables of its state in place, and no reader can tell."""

import ast
from collections.abc import Callable
from typing import Any, NamedTuple

import pytest

from meshrt.program.startup import run as run_main
from meshrt.values import Map
from meshrt.values.collections.claimed_tables import claim_table, put_claimed
from tests.support.emitted_code import emitted_module

STORE = """
struct Marks do
  seen :: Set<Int>
end

struct Stock do
  levels :: Map<Int, Int>
  marks :: Marks
  count :: Int
end

fn numbers(n :: Int) -> Map<Int, Int> = Map.from_list(for i in 0..n do (i, i) end)
fn stock(n :: Int) = Stock { levels: numbers(n), marks: Marks { seen: Set.new() }, count: 0 }
fn raised(levels :: Map<Int, Int>, k :: Int) = levels.put(k, levels.get_or(k, 0) + 1)

service Store do
  fn init(first :: Stock) = first

  call Add(k :: Int) :: Int do |s|
    let levels = raised(s.levels, k)
    (Stock { levels, marks: Marks { seen: s.marks.seen.add(k) }, count: s.count + 1 }, k)
  end

  cast Drop(k :: Int) do |s|
    %{s | levels: s.levels.delete(k)}
  end

  call All() :: Stock do |s|
    (s, s)
  end

  MEMBERS
end
"""


class Result(NamedTuple):
    output: str
    errors: str
    updates: int


type Run = Callable[..., Result]


@pytest.fixture
def run(capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> Run:
    """Return a function that runs a `main` with `Store`, and counts the updates in place."""
    monkeypatch.setenv("MESH_CRASH", "full")

    def start(body: str, members: str = "", rest: str = "", **replaced: Any) -> Result:
        text = f"{STORE.replace('MEMBERS', members)}{rest}\nfn main() do\n{body}\nend\n"
        names: dict[str, Any] = {"__name__": "mesh.main"}
        exec(compile(emitted_module(text), "main.mpl", "exec"), names)
        names |= replaced
        in_place = []

        def counting(update):
            def counted(table, *arguments):
                in_place.append(table._undo_log is None)
                return update(table, *arguments)

            return counted

        names |= {n: counting(names[n]) for n in ("put_claimed", "delete_claimed") if n in names}
        run_main(names["__mesh_main__"])
        return Result(*capfd.readouterr(), sum(in_place))

    return start


def test_calls_and_queued_casts_update_in_place(run: Run) -> None:
    result = run("""
        let p = Store.start(stock(0))
        for k in 0..20 do Store.add(p, k) end
        for k in 2..20 do Store.drop(p, k) end
        println("${Store.all(p).levels}")""")
    assert result == ("%{0 => 1, 1 => 1}\n", "", 2 * 20 + 18)


@pytest.mark.parametrize(
    ("members", "use"),
    [
        ("receive do |s|\nk -> %{s | levels: raised(s.levels, k)}\nend", "send(p, k)"),
        (
            "cast Slow(k :: Int) do |s|\nTimer.sleep(0)\n%{s | levels: raised(s.levels, k)}\nend",
            "Store.slow(p, k)",
        ),
    ],
)
def test_handlers_that_may_suspend_update_in_place(run: Run, members: str, use: str) -> None:
    body = f"""
        let p = Store.start(stock(0))
        Store.add(p, 0)
        for k in 0..3 do {use} end
        println("${{Store.all(p).levels}}")"""
    result = run(body, members)
    assert result.output == "%{0 => 2, 1 => 1, 2 => 1}\n"
    assert result.updates >= 3


ESCAPES = {
    "state": ("call Get() :: Stock do |s| (s, s) end", "Store.get(p)", "kept.levels"),
    "table": ("call Get() do |s| (s, s.levels) end", "Store.get(p)", "kept"),
    "closure": ("call Get() do |s| (s, fn -> s.levels end) end", "Store.get(p)", "kept()"),
    "iterator": (
        "call Get() do |s| (s, Iter.from(s.levels)) end",
        "Store.get(p)",
        "Map.collect(kept)",
    ),
    "old version": (
        "call Get() do |s| (%{s | levels: s.levels.put(99, 0)}, s.levels) end",
        "Store.get(p)",
        "kept",
    ),
    "new version": (
        "call Get() do |s| (s, s.levels.put(0, 0)) end",
        "Store.get(p)",
        "kept",
    ),
    "argument": (
        "call Set(levels :: Map<Int, Int>) do |s| (%{s | levels}, 0) end",
        "numbers(SIZE)\nStore.set(p, kept)",
        "kept",
    ),
    "argument of start": ("", "stock(SIZE)\nlet p = Store.start(kept)", "kept.levels"),
}


@pytest.mark.parametrize("size", [3, 30])
@pytest.mark.parametrize("name", ESCAPES)
def test_alias_of_the_state_does_not_change(run: Run, name: str, size: int) -> None:
    members, kept, table = ESCAPES[name]
    body = f"""
        let p = Store.start(stock(SIZE))
        let kept = {kept}
        Store.add(p, 1)
        Store.drop(p, 2)
        Store.add(p, 1)
        println("${{{table} == numbers(SIZE)}} ${{Store.all(p).levels.get(1)}}")"""
    assert run(body.replace("SIZE", str(size)), members)[:2] == ("true 3\n", "")


def test_alias_of_an_inner_struct_does_not_change(run: Run) -> None:
    body = """
        let p = Store.start(stock(0))
        let kept = Store.marks(p)
        Store.add(p, 1)
        println("${kept.seen.size()} ${Store.all(p).count}")"""
    assert run(body, "call Marks() do |s| (s, s.marks) end").output == "0 1\n"


def test_struct_of_the_state_is_not_reused(run: Run) -> None:
    body = """
        let p = Store.start(stock(0))
        let kept = Store.all(p)
        Store.count(p)
        println("${kept.count}")"""
    assert run(body, "call Count() do |s| (%{s | count: s.count + 1}, 0) end").output == "0\n"


def test_merge_into_the_state_stays_persistent(run: Run) -> None:
    body = """
        let p = Store.start(stock(1))
        let kept = Store.all(p)
        Store.merge(p)
        println("${kept.levels} ${Store.all(p).levels.size()}")"""
    members = "call Merge() do |s| (%{s | levels: s.levels.merge(numbers(3))}, 0) end"
    assert run(body, members).output == "%{0 => 0} 3\n"


def test_values_of_a_claimed_map_stay_persistent(run: Run) -> None:
    rest = """
service Rooms do
  fn init() -> (Map<Int, Set<Int>>, Int) = (%{0 => Set.from_list([1])}, 0)
  call Join(k :: Int) do |(rooms, n)| ((rooms.put(0, rooms.get(0).add(k)), n), 0) end
  call Room() do |(rooms, n)| ((rooms, n), rooms.get(0)) end
end"""
    body = """
        let p = Rooms.start()
        let kept = Rooms.room(p)
        Rooms.join(p, 2)
        println("${kept.size()} ${Rooms.room(p).size()}")"""
    assert run(body, rest=rest) == ("1 2\n", "", 1)


def test_reply_with_the_state_costs_nothing_once_the_caller_drops_it(run: Run) -> None:
    result = run("""
        let p = Store.start(stock(20))
        Timer.sleep(1)
        for k in 0..100 do
          Store.all(p)
          Store.add(p, k % 20)
        end""")
    assert result.updates == 2 * 100


def test_updates_return_to_being_in_place_while_the_caller_keeps_a_reply(run: Run) -> None:
    result = run("""
        let p = Store.start(stock(20))
        let kept = Store.all(p)
        for k in 0..1000 do Store.add(p, k % 20) end
        println("${kept.levels.get(1)}")""")
    assert result.output == "1\n"
    # The map is copied after about 100 changes. The set stops changing before that.
    assert result.updates >= 850


FAILURES = {
    "division": "(changed, 1 / k)",
    "index": "(changed, [1].get(k + 1))",
    "key": "(changed, %{1 => s.marks}.get(k).seen.size())",
    "panic": 'if k == 0 do panic("late") else (changed, 0) end',
    "pattern": "let 1 = k + 0\n(changed, 0)",
    "callee": "(changed, inverse(k))",
    "indirect callee": "(changed, outer(k))",
    "iterator": "for _ in items do 0 end\n(changed, 0)",
}


@pytest.mark.parametrize("update", ["s.levels.put(0, 7)", "raised(s.levels, 0)"])
@pytest.mark.parametrize("name", FAILURES)
def test_crash_report_shows_the_state_before_the_handler(run: Run, name: str, update: str) -> None:
    members = f"""call Fail(k :: Int) :: Int do |s|
        let items = Iter.from([k]).map(inverse)
        let changed = %{{s | levels: {update}}}
        {FAILURES[name]}
        end"""
    rest = "fn inverse(k :: Int) = 1 / k\nfn outer(k :: Int) = inverse(k) + 1"
    body = "Store.fail(Store.start(stock(1)), 0)"
    assert "state: Stock { levels: %{0 => 0}," in run(body, members, rest).errors


def test_update_that_follows_the_last_failure_is_in_place(run: Run) -> None:
    members = "call Share(k :: Int) do |s| (%{s | levels: s.levels.put(0, 10 / k)}, k % 2) end"
    assert run("Store.share(Store.start(stock(1)), 2)", members).updates == 1


@pytest.mark.parametrize(("state", "updates"), [("|s|", 0), ("|_|", 2), ("", 2)])
def test_terminate_block_that_reads_the_state_keeps_it_persistent(
    run: Run, state: str, updates: int
) -> None:
    body = "let p = Store.start(stock(1))\nStore.add(p, 0)\nService.stop(p)"
    assert run(body, f"terminate do {state}\n()\nend").updates == updates


@pytest.mark.parametrize("annotation", ["", "@sharded ", "@entity "])
def test_state_of_a_key_or_an_entity_is_never_updated_in_place(annotation: str) -> None:
    text = f"""{annotation}service Tally do
      fn init(_key :: Int) -> Map<Int, Int> = %{{}}
      cast Add(k :: Int) do |counts| counts.put(k, 1) end
    end"""
    module = ast.fix_missing_locations(emitted_module(text))
    (handler,) = (node for node in module.body if getattr(node, "name", "") == "Tally_on_add")
    is_persistent = ast.unparse(handler.body) == "return counts.put(k, 1)"
    assert is_persistent == bool(annotation)


TALLY = """
actor tally(to :: Pid<Int>, s :: Stock) do
  receive do
    -1 -> send(to, s.levels.get(1))
    k -> tally(to, STEP)
  end
end"""


def test_actor_updates_its_own_copy_of_its_argument_in_place(run: Run) -> None:
    body = """
        let first = stock(20)
        let p = spawn(tally, self(), first)
        for k in 0..1000 do send(p, k % 20) end
        send(p, -1)
        receive do n -> println("${n + 0} ${first.levels == numbers(20)}") end"""
    result = run(body, rest=TALLY.replace("STEP", "%{s | levels: raised(s.levels, k)}"))
    assert result.output == "51 true\n"
    assert result.updates >= 850


def test_crash_report_of_an_actor_shows_the_state_before_the_turn(run: Run) -> None:
    body = """
        let p = spawn(tally, self(), stock(1))
        for _ in 0..200 do send(p, 1) end
        send(p, 0)
        Timer.sleep(1)"""
    step = "%{s | levels: s.levels.put(0, k), count: 1 / k}"
    assert "levels: %{0 => 1}," in run(body, rest=TALLY.replace("STEP", step)).errors


def test_claim_respects_a_reader_of_the_dict() -> None:
    table = Map({1: 1})
    entries = table.entries
    claim_table(True, table)
    put_claimed(table, 1, 2)
    assert entries == {1: 1}


def test_claim_keeps_the_order_that_an_undone_deletion_has_disturbed() -> None:
    table = Map(dict.fromkeys(range(20)))
    table.delete(0)
    assert 0 in table
    claim_table(True, table)
    assert put_claimed(table, 20).keys() == [*range(21)]


def test_service_survives_a_stack_overflow_of_its_caller_after_an_update(run: Run) -> None:
    overflows = [RecursionError]

    def overflow_once(number: int) -> int:
        if overflows:
            raise overflows.pop()
        return 0

    members = """call Big(k :: Int) :: Int do |s|
        (%{s | levels: raised(s.levels, 0)}, k + 1)
        end"""
    rest = """fn dive(p, depth :: Int) -> Int do
        if depth == 0 do Store.big(p, 9223372036854775807) else dive(p, depth - 1) * 0 end
        end"""
    body = """let p = Store.start(stock(1))
        Timer.sleep(1)
        dive(p, 600)
        println("${Store.all(p).levels}")"""
    result = run(body, members, rest, wrap=overflow_once)
    assert (result.output, result.errors, overflows) == ("%{0 => 1}\n", "", [])
