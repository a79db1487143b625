"""Types and compile errors of watches."""

from collections.abc import Callable
from typing import Any

import pytest

from meshc.source import Source
from meshc.syntax import parse
from meshc.tools.ide.doc_items import documented_items
from meshc.types.terms.print import show, show_scheme

Check = Callable[[str], Any]

KINDS = ["@sharded", "@entity"]
SIZE = "watch Size() :: Int do |n| n end"
COUNT = "watch Count() :: Int do |_, names| List.length(names) end"
NAMES = "watch Names() do |_, names :: List<String>| names end"
EVENT = "type Event do\nChanged(Int)\nend\n"
EVENTS = "receive do |n|\nChanged(_) -> n\nend"


def room(*members: str, name: str = "Room", key: str = "_key :: String") -> str:
    """Return a service whose decorator is the placeholder `@KIND`."""
    return "\n".join((f"@KIND service {name} do", f"fn init({key}) = 0", *members, "end\n"))


def value(code: str) -> str:
    return room(f"watch Value() do |n|\nlet _ = {code}\nn\nend", "call Get() do |n| (n, n) end")


def running(code: str) -> str:
    return f"cast Run() do |n|\nlet _ = {code}\nn\nend"


def main(code: str, *members: str) -> str:
    return room(SIZE, *members) + f"fn main() do\nlet _ = {code}\nend\n"


def assert_rejected(checked: Any, code: str, expected: str) -> None:
    assert [found for found in checked.codes if found[0] != "W"] == [code], checked.report()
    assert expected in checked.report()


REJECTED = [
    # The body is pure.
    (value("DateTime.utc_now()"), "E0098", "`DateTime.utc_now` reads the clock"),
    (value('println("a")'), "E0098", "writes output"),
    (value("Service.delete()"), "E0098", "`Service.delete` deletes"),
    (value("spawn(fn -> 1 end)"), "E0098", "starts a process"),
    (value('Room.get("a")'), "E0098", "`Room.get` uses a"),
    (
        value('Hall.add("a")') + room("call Add() do |n| (n + 1, n) end", name="Hall"),
        "E0098",
        "`Hall.add` uses a",
    ),
    (value('Watch.get(Room.value("a"))'), "E0098", "`Watch.get`"),
    (value("roll()") + "fn roll() = Random.int(1..7)", "E0098", "Value -> roll -> Random.int"),
    # The types are known and storable.
    (room("watch W(_p :: Pid<Int>) do |n| n end"), "E0097", "a parameter of `W` cannot be stored"),
    (room("watch W(_p) do |n| n end"), "E0097", "`_p :: …`"),
    (room("watch W() do |n| fn -> n end end"), "E0097", "the value of `W` cannot be stored"),
    (room("watch W() do |_| [] end"), "E0097", "`watch W(…) :: List<…>`"),
    (room(SIZE, 'watch W() do |_| Room.size("a") end'), "E0097", "contains a watch"),
    (room(COUNT), "E0097", "`names :: List<…>`"),
    (room("watch W() do |_, names| names end"), "E0097", "the presence of `W`"),
    (main('Room.count("a", as: fn -> 1 end)', COUNT), "E0097", "contains a function"),
    (room("watch W() :: Int do |n| (n, n) end"), "E0001", "a watch returns only its value"),
    (room("watch W() do |n, _names :: Int| n end"), "E0001", "is declared as Int"),
    (room("watch W() do |_, [name]| name + 1 end"), "E0012", "every presence"),
    (room(SIZE, "cast Size() do |n| n end"), "E0023", "`Room.size` already defined"),
    (room(SIZE, '@stored("Size") watch Old() do |n| n end'), "E0084", "stored name `Size`"),
    # Options
    (main('Room.size("a", as: "ann")'), "E0059", "`Room.size` has no presence"),
    (main('Room.size("a", timeout: 5)'), "E0059", "has no option `timeout:`"),
    (main('Room.names("a", as: "b", as: "c")', NAMES), "E0059", "is given twice"),
    (main('Room.names("a", as: 1)', NAMES), "E0001", "values of one type"),
    (main('(Room.count("a", as: 1), Room.count("a", as: ""))', COUNT), "E0001", "of one type"),
    (main('Watch.get(Room.size("a"), id: "b")'), "E0059", "has no option `id:`"),
    (main('Watch.get(Room.size("a")) <> "b"'), "E0001", "Int"),
    (main('Watch.subscribe(Room.size("a"), Some, as: "b")'), "E0003", "`as:` belongs on the watch"),
    (main('Room.size("a").subscribe(Some, as: "b")'), "E0003", "`as:` belongs on the watch"),
    (main('Watch.subscribe(Room.size("a"), Some, id: "b")'), "E0003", "remove 1 argument"),
    # A `Watch` is not its value.
    (main('"${Room.size("a")}"'), "E0006", "`Watch.get(…)`"),
    (main('Room.size("a") + 1'), "E0001", "`Watch.get(…)`"),
    (main('Timer.sleep(Room.size("a"))'), "E0001", "`Watch.get(…)`"),
    (main('Json.encode(Room.size("a"))'), "E0006", "`Watch.get(…)`"),
    (main('Json.encode([Room.size("a")])'), "E0006", "`HTTP.watch(request, …)`"),
    (main('for n in Room.size("a") do n end'), "E0001", "`Watch.get(…)`"),
    (main('for n in Room.size("a") do n end'), "E0001", "`Watch.subscribe` sends"),
    # A `Watch` stays on its node.
    (main('Node.call("n", fn w -> Watch.get(w) end, Room.size("a"))'), "E0014", "a watch cannot"),
    (
        room(SIZE) + "@workflow fn run(_w :: Watch<Int>) -> Int = 1",
        "E0075",
        "contains a watch",
    ),
    (
        room(SIZE) + '@workflow fn run() -> Int = Watch.get(Room.size("a"))',
        "E0082",
        "`Watch.get` reads the current state",
    ),
    (
        room(SIZE) + '@workflow fn run() -> () = Watch.unsubscribe(Room.size("a"))',
        "E0082",
        "`Watch.unsubscribe`",
    ),
    (
        EVENT + room(SIZE) + '@workflow fn run() -> () = Watch.subscribe(Room.size("a"), Changed)',
        "E0015",
        "in a workflow",
    ),
    (
        EVENT
        + room(SIZE)
        + 'actor a() do\nWatch.subscribe(Room.size("a"), Changed)\n'
        + "receive do\nn -> println(String.from(n + 1))\nend\nend",
        "E0001",
        "Event",
    ),
]


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize(("text", "code", "expected"), REJECTED)
def test_invalid_watch_has_one_error(
    check: Check, kind: str, text: str, code: str, expected: str
) -> None:
    assert_rejected(check(text.replace("@KIND", kind)), code, expected)


HOLDER = "@KIND service Holder do\nfn init(_key :: Int) -> Option<Watch<Int>> = None\nend\n"
KEEP = "cast Keep(_w :: Watch<Int>) do |n| n end"
READ = 'let size = {}.size("a")\nWatch.get(size)'


@pytest.mark.parametrize(
    ("kind", "text", "code", "expected"),
    [
        ("", room(SIZE), "E0097", "`Room` cannot have a watch"),
        ("", room(SIZE), "E0097", "write `@entity service Room`"),
        ("@entity", HOLDER, "E0057", "contains a watch"),
        ("@entity", room(KEEP), "E0057", "contains a watch"),
        ("@sharded", room(KEEP), "E0014", "a watch cannot be sent to another node"),
        (
            "@sharded",
            EVENT
            + room(
                SIZE, EVENTS, running('Watch.subscribe(Room.size("a"), fn n -> Changed(n) end)')
            ),
            "E0096",
            "put the key into the watch's value",
        ),
        (
            "@entity",
            EVENT + room(SIZE, running('Watch.subscribe(Room.size("a"), Changed)')),
            "E0015",
            "let the watched keys cast their changes to this entity",
        ),
        (
            "@entity",
            room(SIZE, running('Watch.unsubscribe(Room.size("a"))')),
            "E0056",
            "an entity cannot use `Watch.unsubscribe`",
        ),
        (
            "@entity",
            room(SIZE, running("1\n" + READ.format("Hall")))
            + room(SIZE, running('Room.size("a") |> Watch.get'), name="Hall"),
            "E0060",
            "entities call each other in a cycle",
        ),
        (
            "@entity",
            room(SIZE) + '@entity service A do\nfn init() = Watch.get(Room.size("a"))\nend',
            "E0058",
            "`init` of an entity cannot wait",
        ),
    ],
)
def test_rule_for_one_kind_of_service_has_one_error(
    check: Check, kind: str, text: str, code: str, expected: str
) -> None:
    assert_rejected(check(text.replace("@KIND", kind)), code, expected)


def test_sharded_state_with_a_watch_cannot_move(check: Check) -> None:
    assert check(HOLDER.replace("@KIND", "@sharded")).codes == ["W0015"]


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize(
    "text",
    [
        main('Watch.get(Room.size("a"), timeout: :infinity) + 1'),
        main('List.map(["a"], Room.size)'),
        main('("a" |> Room.count(as: (1, "ann")), Room.count("b"))', COUNT),
        # The keyword arguments are the map.
        main('Room.find("a", as: 1)', "watch Find(_by :: Map<String, Int>) do |n| n end"),
        # The client function is pure, and does not wait.
        value('Room.value("a")'),
        room(SIZE, 'fn upgrade(_old :: Bool) do\nlet _ = Room.size("a")\n0\nend'),
        room(SIZE) + '@workflow fn run() -> Int do\nlet _ = Room.size("a")\n1\nend',
        room(SIZE) + "fn f(w) when List.length([Room.size(w)]) > 0 = 1\nfn f(_) = 2",
        room(SIZE) + '@step fn read() -> Int = Watch.get(Room.size("a"))',
        room(SIZE, running('Room.size("a")')),
        room(SIZE) + room(running('Watch.get(Room.size("a"))'), name="Hall"),
        room("watch Parsed(text :: String) :: Option<Int> do |n|\nSome(text.to_int()? + n)\nend"),
        room("watch Sign() do |n|\nif n < 0 do\nreturn -1\nend\n1\nend"),
        "service Watch do\ncall Get() do |n| (n, n) end\nend\nfn f(w :: Pid<Watch>) = Watch.get(w)",
        "struct Watch do\nhours :: Int\nend\nfn f(w :: Watch) = w.hours",
    ],
)
def test_valid_program_has_no_diagnostics(check: Check, kind: str, text: str) -> None:
    checked = check(text.replace("@KIND", kind))
    assert checked.codes == [], checked.report()


def test_sharded_key_subscribes_with_a_variant(check: Check) -> None:
    text = EVENT + room(SIZE, EVENTS, running('Watch.subscribe(Room.size("a"), Changed)'))
    assert check(text.replace("@KIND", "@sharded")).codes == []


@pytest.mark.parametrize("kind", KINDS)
def test_use_determines_the_presence_and_the_value(check: Check, kind: str) -> None:
    echo = "watch Echo(limit) do |_, names| List.take(names, limit) end"
    checked = check(main('Room.echo("a", 1, as: 2.5)', echo).replace("@KIND", kind))
    client = checked.typed.interface.services["Room"].clients["echo"]
    assert show_scheme(client.type) == "(String, Int) -> Watch<List<Float>>"
    assert show(client.presence) == "Float"


def test_other_module_cannot_determine_the_presence(check_project: Check) -> None:
    files = f'@ room.mpl\n{room(COUNT)}\n@ main.mpl\nimport Room\nlet w = Room.count("a", as: 1)'
    checked = check_project(files.replace("@KIND", "@sharded"))
    assert [diagnostic.code for diagnostic in checked.diagnostics] == ["E0097"]


@pytest.mark.parametrize(
    ("member", "expected"),
    [
        ("watch Size() -> Int do |n| n end", "`watch Name() :: Type do`"),
        ("watch Size(0) do |n| n end", "the parameters of a watch must be names"),
        ("watch () do |n| n end", "expected a name"),
        ("watch Size()\nn\nend", "expected `do` after `watch`"),
        ("@cluster watch Size() do |n| n end", "`@cluster` is not allowed on a watch"),
    ],
)
def test_malformed_watch_is_one_syntax_error(member: str, expected: str) -> None:
    (problem,) = parse(Source("main.mpl", room(member, SIZE).replace("@KIND", "@sharded")))[1]
    assert expected in " ".join((problem.message, *problem.helps))


def test_watch_is_a_name_inside_a_service(check: Check) -> None:
    text = """
    @sharded service Room do
      fn init(watch :: Int) =
        watch
      watch Size() do |watch|
        watch
      end
    end
    """
    assert check(text).codes == []


def test_documentation_shows_a_watch_with_its_comment(check: Check) -> None:
    checked = check(room(f"## The size.\n{SIZE}").replace("@KIND", "@sharded"))
    (item,) = documented_items(checked.typed)
    assert item.header.endswith("\n  ## The size.\n  watch Size() :: Int")
