"""Import cycles between modules with sharded services."""

import os
import sys
from collections.abc import Callable, Iterator
from importlib import import_module
from pathlib import Path

import pytest

from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.build.pipeline import CompilationFailed, analyse_program, compile_program
from meshc.diagnostics.diagnostic import Diagnostic
from meshc.tools.ide.workspace import Workspace
from meshrt.system.loading.loader import install
from tests.support import forking
from tests.support.builds import inputs_of, verified_build
from tests.support.import_cycle import SOURCES, edited, with_rooms_first
from tests.support.project_files import write_files
from tests.support.tiers import slow

Sources = dict[str, str]


@pytest.fixture(autouse=True)
def private_cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / ".cache"))


@pytest.fixture(params=[dict, with_rooms_first], ids=["caller_first", "callee_first"])
def order(request: pytest.FixtureRequest) -> Callable[[Sources], Sources]:
    """Return a function that selects the member of the cycle that is checked first."""
    return request.param


def diagnostics(sources: Sources) -> list[Diagnostic]:
    try:
        return analyse_program(inputs_of(sources)).warnings
    except CompilationFailed as failure:
        return failure.diagnostics


def only_error(sources: Sources, code: str = "E0054") -> Diagnostic:
    found = diagnostics(sources)
    assert [each.code for each in found] == [code], [each.message for each in found]
    return found[0]


def marked(error: Diagnostic) -> str:
    return error.source.text[slice(*error.span)]


def write(root: Path, sources: Sources) -> Path:
    return write_files(root, {f"{name}.mpl": text for name, text in sources.items()})


def output_of(root: Path, sources: Sources, *arguments: str) -> str:
    done = forking.meshc(list(arguments), write(root, sources), os.environ)
    assert done.returncode == 0, done.stdout + done.stderr
    return str(done.stdout)


# ----------------------------------------------------------------------------- allowed cycles


def test_sharded_services_call_each_other(order: Callable[[Sources], Sources]) -> None:
    assert diagnostics(order(SOURCES)) == []


def test_request_is_checked_against_the_signature(order: Callable[[Sources], Sources]) -> None:
    wrong = edited("players", "Service.key())", "1)")
    assert marked(only_error(order(wrong), "E0001")) == "1"


def test_type_from_outside_is_known_without_an_import(order: Callable[[Sources], Sources]) -> None:
    (error,) = diagnostics(order(edited("players", ").number", ").chair")))
    assert "Seat" in error.message


def test_signature_can_use_an_alias_of_a_type_from_outside() -> None:
    sources = edited("rooms", "", "type Id = String", edited("rooms", "r :: String", "r :: Id"))
    assert diagnostics(sources) == []
    only_error(edited("players", "Service.key())", "1)", sources), "E0001")


def test_one_clause_of_init_declares_the_key() -> None:
    sources = edited("rooms", "  fn init(", '  fn init("big") = Board { seats: 9 }\n  fn init(')
    assert diagnostics(sources) == []
    only_error(edited("players", "join(room", "join(1", sources), "E0001")


def test_handler_that_never_returns_fits_every_type() -> None:
    handler = '  call Fail() :: Never do\n    panic("failed")\n  end\n\n  call Address'
    sources = edited("rooms", "  call Address", handler)
    use = 'pub fn number() -> Int = Room.fail("red")'
    assert diagnostics(edited("players", "", use, sources)) == []


def test_module_outside_the_cycle_sees_all_definitions() -> None:
    use = 'import Rooms\npub fn use() = (Board { seats: 1 }, Red, Room.join("a", "b").name())'
    assert diagnostics(edited("main", "", use)) == []


def test_modules_are_checked_after_the_imports_of_all_members() -> None:
    sources = {
        name.replace("model", "zoo"): text.replace("Model", "Zoo") for name, text in SOURCES.items()
    }
    modules = analyse_program(inputs_of(sources)).modules
    assert [module.name for module in modules] == ["Zoo", "Players", "Rooms", "Main"]


def test_dependency_can_have_a_cycle(errors_of: Callable[[str], list[Diagnostic]]) -> None:
    manifest = '[package]\nname = "{}"\nversion = "1.0.0"\n'
    files = {f"../game/{name}.mpl": text for name, text in SOURCES.items() if name != "main"} | {
        "../game/mesh.toml": manifest.format("game"),
        "mesh.toml": manifest.format("shop") + '[dependencies]\ngame = { path = "../game" }',
        # The dependency's module of this name gets a qualified one.
        "rooms.mpl": "",
        "main.mpl": SOURCES["main"],
    }
    assert errors_of("\n".join(f"@ {path}\n{text}" for path, text in files.items())) == []


def test_workflow_can_create_a_watch_of_the_cycle(order: Callable[[Sources], Sources]) -> None:
    flow = '@workflow pub fn flow() do\n  let _ = Room.seats("red")\n  ()\nend'
    versions = [
        [flow.version for module in modules for flow in module.workflows]
        for sources in (order(edited("players", "", flow)), edited("players", "", flow))
        for modules in [analyse_program(inputs_of(sources)).modules]
    ]
    assert len(versions[0]) == 1
    assert versions[0] == versions[1]


@pytest.fixture
def _unloading() -> Iterator[None]:
    yield
    # Installing an empty program also removes the previous program from `sys.modules`.
    sys.meta_path.remove(install({}))


@pytest.mark.usefixtures("_unloading")
@pytest.mark.parametrize("first", ["mesh.left", "mesh.right"])
def test_python_can_import_either_member_first(first: str) -> None:
    service = (
        "import {}\n@sharded service {} do\n  cast Ping() do |n|\n    {}.ping()\n    n\n  end\nend"
    )
    sources = {
        "left": service.format("Right", "West", "East"),
        "right": service.format("Left", "East", "West"),
        "main": "fn main() = ()",
    }
    install(compile_program(inputs_of(sources))[0].codes)
    try:
        import_module(first)
    except ImportError as error:
        pytest.fail(f"`{first}` needs an unfinished module: {error.name}", pytrace=False)
    assert sys.modules["mesh.left"].East_ping is sys.modules["mesh.right"].East_ping


# ----------------------------------------------------------------------------- other cycles


def test_cycle_through_a_module_without_a_sharded_service_is_an_error() -> None:
    error = only_error(edited("rooms", "", "import Aid") | {"aid": "import Players"})
    assert error.message == "Circular dependency: Aid -> Players -> Rooms -> Aid"
    assert error.notes == ["`Aid` has no sharded service"]
    assert "see only each other's sharded services" in error.helps[0]


def test_entities_cannot_form_a_cycle() -> None:
    entity = "import {}\n@entity service {} do\nend"
    sources = {"a": entity.format("B", "A1"), "b": entity.format("A", "B1"), "main": ""}
    assert "entities that call each other belong in one module" in only_error(sources).notes[0]


def test_entry_module_cannot_be_in_a_cycle() -> None:
    sources = edited(
        "main", "", "@sharded service Hall do\nend", edited("rooms", "", "import Main")
    )
    (error,) = (each for each in diagnostics(sources) if each.code == "E0054")
    assert error.notes == ["`Main` is the entry module, which cannot be in a cycle"]


def test_member_cannot_import_itself() -> None:
    error = only_error(edited("rooms", "", "import Rooms"))
    assert error.message == "Module 'Rooms' cannot import itself"


def test_syntax_error_in_a_service_does_not_cause_a_cycle_error() -> None:
    found = diagnostics(edited("rooms", "@sharded service Room do", "@sharded service do"))
    assert found
    assert "E0054" not in [each.code for each in found]


# ----------------------------------------------------------------------------- hidden names


@pytest.mark.parametrize(
    ("use", "name"),
    [
        ("from Rooms import greeting", "greeting"),
        ("from Rooms import Ledger", "Ledger"),
        ('pub fn use() = Rooms.greeting("red")', "greeting"),
        ('pub fn use() = greeting("red")', "greeting"),
        ("pub fn use(_board :: Board) = 1", "Board"),
        ("pub fn use(_board :: Rooms.Board) = 1", "Board"),
        ("pub fn use() = Board { seats: 1 }", "Board"),
        ("pub fn use() = Rooms.Board { seats: 1 }", "Board"),
        ("pub fn use(Board { seats }) = seats", "Board"),
        ("pub fn use() = Red", "Red"),
        ("pub fn use() = Colour.Red", "Colour"),
        ("pub fn use(Shade(n)) = n", "Shade"),
        ("pub fn use(Rooms.Shade(n)) = n", "Shade"),
        ("pub fn use() = Dice.start()", "Dice"),
        ("pub fn use() = Rooms.Dice.start()", "Dice"),
        ("pub fn use() = Ledger.keys()", "Ledger"),
        ("pub fn use<T>(x :: T) where T: Sized = x", "Sized"),
        ("impl Sized for Int do\n  fn size(self) = 1\nend", "Sized"),
        ('import Model\nimpl Named for Board do\n  fn name(self) = ""\nend', "Board"),
        ("pub fn use(_room :: Pid<Room>) = 1", "Pid<Room>"),
        ('pub fn use() -> Name<Rooms.Room> = Name.of("room")', "Pid<Room>"),
    ],
)
def test_other_definitions_are_hidden(use: str, name: str) -> None:
    # The hidden definitions are already checked in this order.
    error = only_error(with_rooms_first(edited("players", "", use)))
    assert error.message.startswith(f"`{name}` is not visible here, because `Rooms` is in an")


def test_undefined_variable_is_not_taken_for_a_hidden_function() -> None:
    only_error(edited("players", "", "pub fn use() = greeting"), "E0004")


def test_impl_is_hidden(order: Callable[[Sources], Sources]) -> None:
    (error,) = diagnostics(order(edited("players", ").number", ").name().length()")))
    assert "the impl in `Rooms` is not visible across an import cycle" in error.helps[0]


def test_importer_of_the_cycle_reports_overlapping_impls() -> None:
    impl = 'import Model\nimpl Named for Seat do\n  fn name(self) -> String = ""\nend'
    assert only_error(edited("players", "", impl), "E0026").source.path == "main.mpl"


def test_top_level_let_cannot_send_a_request_across_the_cycle() -> None:
    let = 'fn first() = Room.join("red", "ann")\nlet seat = first()\npub fn use() = seat'
    assert "a top-level `let` cannot call `Room`" in only_error(edited("players", "", let)).message


def test_top_level_let_cannot_send_a_request_to_its_own_member_of_the_cycle() -> None:
    let = 'let seat = Room.join("red", "ann")\npub fn use() = seat'
    assert "a top-level `let` cannot call `Room`" in only_error(edited("rooms", "", let)).message


# ----------------------------------------------------------------------------- signatures


@pytest.mark.parametrize(
    ("old", "new", "message", "place"),
    [
        ("_name :: String", "_name", "the key of `Room` needs a complete type", "_name"),
        ("player :: String", "player", "a parameter of `Join` needs a complete type", "player"),
        (") :: Seat", ")", "the reply of `Join` needs a complete type", "Join"),
        (") :: Count", ")", "the value of `Seats` needs a complete type", "Seats"),
        (" :: List<String>", "", "the presence of `Seats` needs a complete type", "_names"),
        ("List<String>", "List", "the presence of `Seats` needs a complete type", "List"),
        ("List<String>", "List<Board>", "the presence of `Seats` uses `Board`", "List<Board>"),
        ("Pid<Event>", "Pid<Room>", "the reply of `Address` uses `Room`", "Pid<Room>"),
        ("Address()", "Address(_n :: Name<Dice>)", "`Address` uses `Dice`", "Name<Dice>"),
    ],
)
def test_signature_must_be_complete_with_types_from_outside(
    old: str, new: str, message: str, place: str
) -> None:
    error = only_error(edited("rooms", old, new))
    assert message in error.message
    assert marked(error) == place


def test_own_type_does_not_pass_for_an_imported_one_of_the_same_name() -> None:
    own = "struct Seat do\n  room :: String\n  number :: Int\nend"
    assert "uses `Seat`" in only_error(edited("rooms", "", own)).message


# ----------------------------------------------------------------------------- caches

EDITS = [
    ("rooms", "board.seats + 1\n", "board.seats + 2\n", "Rooms"),
    ("rooms", "import Model", "# A comment.\n\nimport Model", "Rooms"),
    ("rooms", "", "pub fn added() = 1", "Rooms"),
    ("players", "    text\n", '    "${text}!"\n', "Players"),
    ("rooms", "Seats() :: Count", "Seats(_page :: Int) :: Count", "Players Rooms"),
]


@pytest.mark.parametrize("edit", [EDITS[0], *slow(*EDITS[1:])])
def test_only_an_edit_of_a_signature_checks_the_other_member_again(
    edit: tuple[str, str, str, str],
) -> None:
    module, old, new, checked = edit
    Build(inputs_of(SOURCES), ModuleStore()).check()
    build = Build(inputs_of(edited(module, old, new)), ModuleStore())
    build.check()
    assert " ".join(build.checked) == checked


BREAKING_EDITS = [
    ("rooms", "Join(player :: String)", "Join(player :: String, _rank :: Int)"),
    ("model", "Count = Int", "Count = Float"),
]
# `Players` names neither `Count` nor `Model`.
WATCHING = edited("players", "", 'pub fn seats() -> Watch<Int> = Room.seats("red")')


@pytest.mark.parametrize("edit", BREAKING_EDITS, ids=["signature", "alias"])
def test_cached_caller_is_checked_against_a_changed_signature(edit: tuple[str, str, str]) -> None:
    Build(inputs_of(WATCHING), ModuleStore()).check()
    with pytest.raises(CompilationFailed) as failure:
        Build(inputs_of(edited(*edit, WATCHING)), ModuleStore()).check()
    assert "players.mpl" in [error.source.path for error in failure.value.diagnostics]


@pytest.mark.parametrize("edit", BREAKING_EDITS, ids=["signature", "alias"])
def test_workspace_checks_the_caller_against_a_changed_signature(
    edit: tuple[str, str, str],
) -> None:
    workspace = Workspace(inputs_of(WATCHING))
    assert workspace.analyses()["players.mpl"].diagnostics == []
    file = f"{edit[0]}.mpl"
    workspace.change(file, file, edited(*edit, WATCHING)[edit[0]])
    assert workspace.analyses()["players.mpl"].diagnostics


def test_caller_of_an_incomplete_signature_is_not_cached() -> None:
    inputs = inputs_of(edited("rooms", ") :: Seat", ")"))
    verified_build(inputs)
    assert "Players" in verified_build(inputs).checked


def test_workspace_answers_a_query_as_soon_as_an_edit_creates_a_cycle() -> None:
    workspace = Workspace(inputs_of({"main": "", "model": SOURCES["model"]}))
    workspace.analyses()
    for name in ("players", "rooms"):
        workspace.change(f"{name}.mpl", f"{name}.mpl", SOURCES[name])
    analysis = workspace.analysis("players.mpl")
    assert analysis is not None
    symbols = [name.symbol for name in analysis.names.occurrences]
    assert ("Rooms", "Room") in [(symbol.module, symbol.name) for symbol in symbols]


# ----------------------------------------------------------------------------- commands

REQUESTS = """\
pub fn requests() do
  let join = Room.join
  let first = Room.join("blue", "bob", id: "once", timeout: 60000).number
  let again = Rooms.Room.join("blue", "bob", id: "once").number
  send(Room.address("blue"), Poked)
  let next = join("blue", "eve").number
  (first, again, next, Watch.get(Room.seats("blue", as: "bob")), Room.keys().sort())
end

actor observer() do
  Room.monitor("blue", "stopped")
  receive do
    reason -> println(reason)
  end
end"""


@pytest.mark.slow
def test_every_kind_of_request_crosses_the_cycle(
    tmp_path: Path, order: Callable[[Sources], Sources]
) -> None:
    sources = edited("players", "", f"import Model\n{REQUESTS}")
    sources = edited("main", "\nend", '\n  println("${Players.requests()}")\nend', sources)
    output = output_of(tmp_path, order(sources), "run", ".")
    assert output == "1 welcome to red\n(1, 1, 102, 102, [blue, red])\n"


@pytest.mark.slow
def test_cycle_of_three_modules_runs(tmp_path: Path) -> None:
    member = """\
import {next} as Next

@sharded service Hop{name} do
  fn init(_key :: Int) = ()

  call Go(left :: Int) :: String do |state|
    (state, if left == 0 do "." else "{name}" <> Next.Hop{next}.go(left - 1, left - 1) end)
  end
end
"""
    sources = {a.lower(): member.format(name=a, next=b) for a, b in ("AC", "CB", "BA")}
    sources["main"] = "import B\nfn main() = println(HopB.go(5, 5))"
    assert output_of(tmp_path, sources, "run", ".") == "BACBA.\n"


@pytest.mark.slow
def test_test_file_can_import_a_member(tmp_path: Path) -> None:
    test = 'import Rooms\ntest("joins") do\n  assert_eq(Room.join("a", "b").number, 1)\nend\n'
    assert "1 passed" in output_of(tmp_path, SOURCES | {"rooms.test": test}, "test")


@pytest.mark.slow
def test_compat_reports_a_changed_handler_of_the_cycle(tmp_path: Path) -> None:
    write(tmp_path / "old", SOURCES)
    assert "0 breaking" in output_of(tmp_path / "new", SOURCES, "compat", "../old", ".")
    sources = edited("players", "Notify(text :: String)", "Notify(text :: String, _rank :: Int)")
    write(tmp_path / "new", edited("rooms", "key()))", "key()), 1)", sources))
    done = forking.meshc(["compat", "old", "new"], tmp_path, os.environ)
    assert done.returncode == 1
    assert "Players.Player" in done.stdout
