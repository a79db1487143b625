"""Ownership and unboxing cross `pub` and module boundaries, and unknown callers stay safe."""

import ast
import marshal
import sys
import traceback
from collections.abc import Callable
from pathlib import Path
from types import ModuleType

import pytest

from meshc.build import pipeline
from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.optimize import linking
from meshc.optimize.ownership import linked_flows
from meshc.optimize.pipeline import ALL_PASSES
from meshrt.system.crash.report import title
from meshrt.values import Panic
from meshrt.values.collections.list import List
from tests.support.builds import inputs_of, outcome, verified_build

type Sources = dict[str, str]
type Loader = Callable[..., dict[str, ModuleType]]

CHAIN = {
    "shelf": """\
pub struct Shelf do
  items :: List<Int>
  seen :: Map<Int, Int>
end
fn stored(items :: List<Int>, n :: Int) -> List<Int> = items.append(100 / n)
pub fn push(items :: List<Int>, n :: Int) -> List<Int> do
  stored(items, n)
end
""",
    "store": """\
import Shelf
pub fn create() -> Shelf = Shelf { items: [], seen: %{} }
pub fn add(shelf :: Shelf, n :: Int) -> Shelf do
  %{shelf | items: Shelf.push(shelf.items, n), seen: shelf.seen.put(n, 1)}
end
""",
    "main": """\
import Store
fn run(first :: Int) -> String do
  let shelf = (first..5).reduce(Store.create(), fn shelf, n -> Store.add(shelf, n) end)
  "${shelf.items.length()} ${shelf.seen.size()}"
end
fn main() = println(run(1))
""",
}


@pytest.fixture(autouse=True)
def private_cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))


@pytest.fixture
def load(monkeypatch: pytest.MonkeyPatch) -> Loader:
    """Return a function that compiles and imports a project, and returns its modules by file."""

    def load(sources: Sources, disabled: frozenset[str] = frozenset()) -> dict[str, ModuleType]:
        modules = {}
        for name, code in pipeline.compile_program(inputs_of(sources), disabled)[0].codes.items():
            module = modules[name.removeprefix("mesh.")] = ModuleType(name)
            monkeypatch.setitem(sys.modules, name, module)
            exec(code, vars(module))
        return modules

    return load


def functions(sources: Sources, **options: bool) -> dict[str, str]:
    """Return the generated code of each function, by a name such as `Shelf.push`."""
    lowered = pipeline.lower_program(pipeline.analyse_program(inputs_of(sources), **options))
    return {
        f"{module.name}.{node.name}": ast.unparse(node)
        for module, tree in lowered
        for node in tree.body
        if isinstance(node, ast.FunctionDef)
    }


def edited(sources: Sources, name: str, old: str, new: str) -> Sources:
    assert old in sources[name]
    return sources | {name: sources[name].replace(old, new)}


def clones(sources: Sources) -> list[str]:
    return [name.replace("__clone_", "") for name in functions(sources) if "__clone_" in name]


def test_chain_of_modules_updates_native_collections_in_place(load: Loader) -> None:
    code = functions(CHAIN)
    assert "items.append(" in code["Shelf.__clone_stored"]
    assert "return items\n" in code["Shelf.__clone_stored"] + "\n"
    assert "Shelf([], {})" in code["Store.__clone_create"]
    assert "Shelf(" not in code["Store.__clone_add"]
    assert load(CHAIN)["main"].run(1) == "4 4"


def test_original_leaves_the_arguments_of_unknown_code_unchanged(load: Loader) -> None:
    modules = load(CHAIN)
    empty = modules["store"].create()
    first, second = modules["store"].add(empty, 1), modules["store"].add(empty, 2)
    assert [list(shelf.items) for shelf in (empty, first, second)] == [[], [100], [50]]
    assert isinstance(first.items, List)


SHARING = edited(
    CHAIN,
    "main",
    '  "${shelf.items.length()}',
    '  let more = Store.add(shelf, 10)\n  "${more.items.length()} ${shelf.items.length()}',
)


@pytest.mark.parametrize("disabled", [(), ("cloning",), ("ownership",), ("unboxing",), ALL_PASSES])
def test_caller_that_keeps_its_argument_sees_no_update(load: Loader, disabled: set[str]) -> None:
    assert load(SHARING, frozenset(disabled))["main"].run(1) == "5 4 4"


def test_result_that_the_callee_shares_is_not_updated(load: Loader) -> None:
    sources = {
        "pairs": "pub fn twice(items :: List<Int>) = (items, items)\n",
        "main": """\
import Pairs
fn run() -> String do
  let (first, second) = Pairs.twice([1])
  "${first.append(2)} ${second}"
end
fn main() = println(run())
""",
    }
    assert load(sources)["main"].run() == "[1, 2] [1]"


def test_caller_that_cannot_be_analysed_shares_its_arguments(load: Loader, monkeypatch) -> None:
    from_long_function = "\n".join(f"  let n{at} = [{at}].length()" for at in range(40))
    sources = edited(SHARING, "main", "  let more", f"{from_long_function}\n  let more")
    sources["main"] += """\
fn other() -> Int = Store.add(Store.create(), 1).items.length()
let size = other()
"""
    monkeypatch.setattr("meshc.optimize.ownership.cfg_builder._MAX_STEPS", 60)
    assert load(sources)["main"].run(1) == "5 4 4"


def test_literal_of_a_callee_is_not_hoisted_if_a_caller_changes_it(load: Loader) -> None:
    sources = {
        "primes": "pub fn first() -> List<Int> = [2, 3, 5, 7, 11]\n",
        "main": """\
import Primes
fn run() -> Int = Primes.first().append(13).length()
fn main() = println("${run()}")
""",
    }
    assert "[2, 3, 5, 7, 11]" in functions(sources)["Primes.__clone_first"]
    run = load(sources)["main"].run
    assert (run(), run()) == (6, 6)


def test_list_that_each_module_would_copy_in_a_loop_stays_boxed() -> None:
    sources = {
        "stack": "pub fn push(items :: List<Int>, n :: Int) -> List<Int> = n :: items\n",
        "main": """\
import Stack
fn main() = println("${(0..9).reduce([], fn items, n -> Stack.push(items, n) end).length()}")
""",
    }
    assert "prepend_in_place" in functions(sources)["Stack.__clone_push"]


def test_structs_with_the_same_name_have_separate_shapes(load: Loader) -> None:
    module = """\
pub struct Bag do
  items :: List<Int>
end
pub fn add(bag :: Bag, n :: Int) -> Bag = %{bag | items: bag.items.append(n)}
pub fn create() -> Bag = Bag { items: [] }
"""
    main = """\
import Left
import Right
fn run() -> String do
  let kept = Left.create()
  let left = Left.add(kept, 1)
  let right = Right.add(Right.create(), 2)
  "${kept.items.length()} ${left.items.length()} ${right.items.length()}"
end
fn main() = println(run())
"""
    sources = {"left": module, "right": module, "main": main}
    assert "Bag([])" in functions(sources)["Right.__clone_create"]
    assert load(sources)["main"].run() == "0 1 1"


def frames(modules: dict[str, ModuleType]) -> list[tuple[str, str, str, int]]:
    with pytest.raises((Panic, ZeroDivisionError)) as failure:
        modules["main"].run(0)
    return [
        (title(frame.f_code, line), frame.f_code.co_name, frame.f_code.co_filename, line)
        for frame, line in traceback.walk_tb(failure.tb)
        if "__mesh__" in frame.f_globals
    ]


CYCLE = {
    "steps": """\
pub fn even(items :: List<Int>, n :: Int) -> List<Int> do
  if n > 4 do items else odd(items.append(n), n + 1) end
end
fn odd(items :: List<Int>, n :: Int) -> List<Int> do
  even(apply(fn m -> items.append(10 / (m - 1)) end, n), n + 1)
end
fn apply(f, n :: Int) = f(n)
""",
    "main": """\
import Steps
fn run(n :: Int) -> Int = Steps.even([], n).length()
fn main() = println("${run(2)}")
""",
}


@pytest.mark.parametrize("sources", [CHAIN, CYCLE], ids=["chain", "cycle"])
def test_panic_in_a_clone_has_the_frames_of_the_original(load: Loader, sources: Sources) -> None:
    assert len(clones(sources)) >= 3
    assert frames(load(sources)) == frames(load(sources, frozenset({"cloning"})))


def test_only_functions_with_both_kinds_of_callers_are_cloned() -> None:
    main = """\
pub fn unused(items :: List<Int>) = items.append(1)
pub fn scalar(n :: Int) -> Int = private([n]).length()
pub fn used(items :: List<Int>) = items.append(2)
fn private(items :: List<Int>) = used(items)
fn main() = println("${scalar(1)}")
"""
    assert clones({"main": main}) == ["Main.used"]


def test_functions_that_other_nodes_can_start_are_the_originals() -> None:
    sources = edited(CHAIN, "main", "println(run(1))", "spawn(fn -> println(run(1)) end)")
    assert "Shelf([], {})" in functions(sources)["Store.__clone_create"]


def test_simulated_test_calls_no_clone_of_another_module() -> None:
    sources = edited(CHAIN, "main", "fn main", "fn pause() = Sim.heal()\nfn main")
    assert clones(sources) == []


def test_clone_keeps_its_closures_portable() -> None:
    main = """\
pub fn sizes(items :: List<Int>) -> Int = Job.await(Job.async(fn -> items.length() end)).unwrap()
fn main() = println("${sizes([1])}")
"""

    def portable(disabled: frozenset[str]) -> list[str]:
        analysis = pipeline.analyse_program(inputs_of({"main": main}))
        ((_, tree),) = pipeline.lower_program(analysis, disabled)
        return [line for line in ast.unparse(tree).splitlines() if "__mesh_portable__" in line]

    assert portable(frozenset()) == portable(frozenset({"cloning"})) != []


def test_requests_and_replies_are_plain_data(monkeypatch: pytest.MonkeyPatch) -> None:
    answer, solvers = linking.answer, []

    def checked(requests: dict[str, linking.Request], memo: linking.Memo | None) -> object:
        solvers.append(requests["Shelf"][0][1])
        replies = answer(marshal.loads(marshal.dumps(requests)), memo)
        assert marshal.loads(marshal.dumps(replies)) == replies
        return replies

    expected = functions(CHAIN)
    monkeypatch.setattr(linking, "answer", checked)
    assert functions(CHAIN) == expected
    assert solvers[:3] == ["plan_clones", "solve_ownership", "solve_shapes"]


def test_edit_lowers_only_the_modules_whose_solution_changes() -> None:
    def lowered(sources: Sources) -> list[str]:
        return sorted(verified_build(inputs_of(sources)).lowered)

    assert lowered(CHAIN) == ["Main", "Shelf", "Store"]
    assert lowered(CHAIN) == []
    assert lowered(edited(CHAIN, "shelf", "100 / n", "if n > 2 do n else 0 end")) == ["Shelf"]
    assert lowered(edited(CHAIN, "main", "fn main", "fn one() = [1]\nfn main")) == ["Main"]
    assert lowered(SHARING) == ["Main", "Shelf", "Store"]
    keeping = edited(CHAIN, "shelf", "stored(items, n)", "stored(items, items.append(n).length())")
    assert lowered(keeping) == ["Main", "Shelf", "Store"]
    assert lowered(CHAIN) == []


def test_calls_of_a_test_file_do_not_affect_the_other_modules() -> None:
    def lowered(sources: Sources) -> list[str]:
        inputs = inputs_of(sources)
        build = Build(inputs, ModuleStore(), entry_last=True)
        cold = outcome(lambda: pipeline.compile_program(inputs, entry_last=True))
        assert outcome(build.compile) == cold
        return build.lowered

    lowered(CHAIN)
    assert lowered(SHARING) == ["Main"]


def test_edit_analyses_only_the_components_that_it_changes(monkeypatch: pytest.MonkeyPatch) -> None:
    sources = edited(CHAIN, "main", "import Store", "import Store\nimport Tags")
    sources["main"] += 'fn tags() = println("${Tags.add([1]).length()}")\nlet shown = tags()\n'
    sources["tags"] = "pub fn add(tags :: List<Int>) -> List<Int> = tags.append(2)\n"
    solve, solved = linked_flows._solve_component, []

    def _solve_component(members: list[tuple[str, bytes, bool]]) -> object:
        solved.append(members[-1][0])
        return solve(members)

    def analysed(sources: Sources) -> list[str]:
        solved.clear()
        Build(inputs_of(sources), ModuleStore()).compile()
        return sorted(solved)

    monkeypatch.setattr(linked_flows, "_solve_component", _solve_component)
    assert analysed(sources) == ["mesh.store:create", "mesh.tags:add"]
    assert analysed(edited(sources, "tags", "(2)", "(3)")) == []
    assert analysed(edited(sources, "tags", "(2)", "(2).append(3)")) == ["mesh.tags:add"]


def test_result_of_another_module_needs_no_allocation(load: Loader) -> None:
    sources = {
        "checks": """\
pub fn positive(n :: Int) -> Int ! String = if n > 0 do Ok(n) else Err("small") end
pub fn half(n :: Int) -> Int? = if n % 2 == 0 do Some(n / 2) else None end
""",
        "main": """\
import Checks
fn run(n :: Int) -> String do
  let sum = Checks.positive(n).unwrap_or(-1) + Checks.half(n).unwrap_or(100)
  "${sum} ${Checks.positive(n)} ${Checks.half(n)}"
end
fn main() = println(run(1))
""",
    }
    code = functions(sources)
    assert "Ok(" not in code["Checks.__clone_positive"]
    assert "Some(" not in code["Checks.__clone_half"]
    modules = load(sources)
    assert [modules["main"].run(n) for n in (4, -1)] == ["6 Ok(4) Some(2)", "99 Err(small) None"]
    assert modules["checks"].positive(4)._0 == 4


TABLE = {
    "primes": """\
let primes = [2, 3, 5]
pub fn nth(n :: Int) -> Int = primes.get(n)
""",
    "main": 'import Primes\nfn main() = println("${Primes.nth(1)}")\n',
}


def test_let_of_any_module_is_unboxed() -> None:
    assert "List.adopt" not in functions(TABLE)["Primes.__mesh_init__"]


@pytest.mark.parametrize(
    "user", ["pub fn all() -> List<Int> = primes\n", "pub fn pause() = Sim.heal()\n"]
)
def test_let_stays_boxed_if_it_can_leave_its_module(user: str) -> None:
    sources = TABLE | {"primes": TABLE["primes"] + user}
    assert "List.adopt" in functions(sources)["Primes.__mesh_init__"]


def test_let_stays_boxed_in_the_repl() -> None:
    assert "List.adopt" in functions(TABLE, is_interactive=True)["Primes.__mesh_init__"]


def test_library_of_a_python_host_calls_clones() -> None:
    library = "import Store\npub fn size(n :: Int) = Store.add(Store.create(), n).items.length()\n"
    sources = CHAIN | {"main": library}
    code = functions(sources, needs_main=False, is_hosted=True)
    assert "Shelf([], {})" in code["Store.__clone_create"]
    assert "Store.__clone_create" not in functions(sources, needs_main=False)


def test_function_for_a_python_host_leaves_the_clones_of_the_program_alone() -> None:
    offered = "import Store\npub fn grow(shelf, n :: Int) = Store.add(shelf, n)\n"
    code = functions(CHAIN | {"api": offered}, is_hosted=True)
    assert "__clone_" not in code["Api.grow"]
    assert "Shelf([], {})" in code["Store.__clone_create"]


@pytest.mark.parametrize(("next_total", "is_in_place"), [("n + 1", True), ("9 / n", False)])
def test_service_state_changes_in_place_in_a_clone_that_cannot_fail(
    next_total: str, is_in_place: bool
) -> None:
    stock = f"""\
pub struct Stock do
  counts :: Map<Int, Int>
  total :: Int
end
fn next(n :: Int) -> Int = {next_total}
pub fn add(stock :: Stock, item :: Int) -> Stock do
  %{{stock | counts: stock.counts.put(item, 1), total: next(stock.total)}}
end
"""
    main = """\
import Stock
service Shop do
  fn init() -> Stock = Stock { counts: %{}, total: 0 }
  call Add(item :: Int) do |stock| (Stock.add(stock, item), 1) end
end
fn main() = println("${Shop.add(Shop.start(), 1)}")
"""
    code = functions({"stock": stock, "main": main})
    assert ("put_claimed" in code["Stock.__clone_add"]) == is_in_place
    assert ("claim_table" in code["Main.Shop_on_add"]) == is_in_place
    assert "put_claimed" not in code["Stock.add"]


def test_function_without_data_can_be_in_several_components(load: Loader) -> None:
    main = """\
import Store
fn size(n :: Int) -> Int = Store.add(Store.create(), n).items.length()
fn tags(n :: Int) -> List<Int> = [size(n)].append(size(n))
fn run(n :: Int) -> Int = tags(n).length() + Sizes.one([size(n)])
fn main() = spawn(fn -> println("${run(1)}") end)
"""
    sizes = "pub fn one(items :: List<Int>) -> Int = items.length()\n"
    sources = CHAIN | {"main": f"import Sizes\n{main}", "sizes": sizes}
    assert "mesh_constructor" not in functions(sources)["Store.__clone_add"]
    assert load(sources)["main"].run(1) == 3


def test_local_of_a_derived_decoder_is_not_redirected(load: Loader) -> None:
    main = """\
struct Box<T> do
  value :: T
end deriving(Json)
pub fn decode_T(items :: List<Int>) -> Int = items.length()
fn run() -> Int do
  let box :: Box<Int> = Box.from_json("{\\"value\\": 7}").unwrap()
  box.value + decode_T([1])
end
fn main() = println("${run()}")
"""
    assert clones({"main": main}) == ["Main.decode_T"]
    assert load({"main": main})["main"].run() == 8


def test_merged_loop_of_clones_is_unboxed() -> None:
    steps = """\
pub fn even(items :: List<Int>, n :: Int) -> Int = if n > 4 do items.get(0) else odd(items, n) end
fn odd(items :: List<Int>, n :: Int) -> Int = even(items, n + 1)
"""
    main = 'import Steps\nfn main() = println("${Steps.even([1], 0)}")\n'
    assert "__clone_even([1], 0)" in functions({"steps": steps, "main": main})["Main.main"]


def test_field_read_shares_nothing_without_an_import_of_its_type() -> None:
    main = """\
import Store
fn main() do
  let shelf = Store.create()
  let size = shelf.seen.size()
  println("${Store.add(shelf, size + 1).seen.size()}")
end
"""
    assert "Shelf(" not in functions(CHAIN | {"main": main})["Store.__clone_add"]
