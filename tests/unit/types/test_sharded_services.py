"""Types, compile errors and warnings of sharded services."""

from collections.abc import Callable
from typing import Any

import pytest

from meshc.source import Source
from meshc.syntax import parse
from meshc.tools.ide.doc_items import documented_items

Check = Callable[[str], Any]

GET = "call Get() :: Int do |n| (n, n) end"
ATOMS = "receive do |n|\n:tick -> n\nend"
WATCHER = "actor watcher() do\n{}\nreceive do\nn -> println(String.from(n + 1))\nend\nend\n"


def room(*members: str, init: str = "fn init(_key :: String) = 0", options: str = "") -> str:
    return "\n".join((f"@sharded{options} service Room do", init, *members, "end\n"))


def running(code: str) -> str:
    return f"cast Run() do |n|\nlet _ = {code}\nn\nend"


def main(code: str) -> str:
    return room(GET) + f"fn main() do\nlet _ = {code}\nend\n"


def holding(type_: str) -> str:
    return TYPES + room(init=f"fn init(_key :: Int) -> List<{type_}> = []")


TYPES = """\
type Rule = Fun(Int) -> Bool
struct Alert do
  rule :: Rule
end
struct Box<T> do
  item :: T
end
struct Address<T> do
  pid :: Pid<T>
end
type Chain<A, B> do
  Last(A)
  Swapped(Chain<B, A>)
end
"""
EVENT = "type Event do\nUp(String)\nDown(String)\nend\n"
EVENTS = "receive do |n|\nUp(_) -> n\nDown(_) -> n\nend"
COMPUTED = "Node.subscribe(Up, fn name -> Down(name) end)"
FROM_TEXT = "fn upgrade(old :: String) = old.length()"

REJECTED = [
    (room(init="fn init(key :: Int) = fn n -> n + key end"), "E0096", "contains a function"),
    (holding("Alert"), "E0096", "a function in `Alert`"),
    (holding("(Int, Map<Int, Option<Rule>>)"), "E0096", "contains a function"),
    (holding("(Box<Int>, Box<Box<Rule>>, Box<Bool>)"), "E0096", "contains a function"),
    (holding("Chain<Int, Rule>"), "E0096", "contains a function"),
    (TYPES + room("receive do |n|\nAlert { rule: _ } -> n\nend"), "E0096", "a message of `Room`"),
    (TYPES + room("fn upgrade(_old :: Alert) = 0"), "E0096", "the old state cannot move"),
    (EVENT + room(running(COMPUTED), EVENTS), "E0096", "only variants to `Node.subscribe`"),
    (
        EVENT + room("fn resume(n) = watch(n)", EVENTS) + f"fn watch(n) do\n{COMPUTED}\nn\nend",
        "E0096",
        "this calls `watch`",
    ),
    (
        room(running('Group.of("g") |> Group.subscribe(tag, tag)'), ATOMS)
        + "fn tag(_pid :: Pid<Int>) = :tick",
        "E0096",
        "only variants to `Group.subscribe`",
    ),
    (room("fn resume() = 0"), "E0096", "`resume` must have one parameter"),
    (room('fn resume(_n) = "a"'), "E0001", "`resume` must return"),
    (room("fn resume(_n :: String) = 0"), "E0001", "the parameter of `resume`"),
    (room("fn resume<T>(n :: T) -> T = n"), "E0001", "expected T, found Int"),
    (room("fn resume(_n) do\nreceive do\nm -> m\nend\nend"), "E0017", "in a service"),
    (room("fn resume(n) do\nsend(self(), 1)\nn\nend", ATOMS), "E0014", "expected Atom"),
    (room("fn resum(n) = n"), "P0001", "rename it to `resume`"),
    ("service A do\nfn resume(n) = n\nend", "P0001", "write `@sharded service A`"),
    ("@entity service A do\nfn resume(n) = n\nend", "P0001", "only a sharded service"),
    ("service A do\nfn upgrade(n :: Bool) = 0\nend", "P0001", "add `@entity` or `@sharded`"),
    (room("fn upgrade(old) = 0"), "E0096", "with a type annotation"),
    (room("fn upgrade(old :: Int) = old"), "E0096", "takes the current state type"),
    (room(FROM_TEXT, "fn upgrade(_old :: Bool) = 0", FROM_TEXT), "E0096", "already defined"),
    (room("fn upgrade(old :: String) = old"), "E0001", "`upgrade` must return"),
    (room(GET, "fn upgrade(old :: String) = Room.get(old)"), "E0058", "of a sharded service"),
    (room("fn upgrade(_old :: Bool) do\nself()\n0\nend"), "E0015", "move this into `resume`"),
    (room("fn upgrade(old :: Pid) do\nlink(old)\n0\nend"), "E0096", "`upgrade` cannot link"),
    (room(options='(unreadable: "drop")'), "E0073", 'must be `"keep"` or `"discard"`'),
    (room(options="(unreadable: :discard)"), "E0073", 'must be `"keep"` or `"discard"`'),
    (room(running("Service.key()"), init=""), "E0059", "sharded service `Room` has no key"),
    (room(running("Service.key() + 1")), "E0001", "String"),
    (room(GET, init="") + 'fn f() = Room.get("a")', "E0003", "`Room` has no key"),
    (room(init="fn init(_key :: Int) = Service.delete()"), "E0059", "only in a handler"),
    (room('terminate do |_n|\nService.cancel("t")\nend'), "E0059", "only in a handler"),
    (f"service A do\n{running('Service.delete()')}\nend", "E0059", "only in a handler"),
    (f"service A do\n{running('Service.key()')}\nend", "E0059", "must be written inside"),
    (main('Room.get("a", after: 5)'), "E0059", "a call to a sharded service has no option"),
    (room(running('Room.run("a", timeout: 5)')), "E0059", "has no option `timeout:`"),
    (room(running('Room.run("a", timer: "t")')), "E0059", "`timer:` needs `after:`"),
    (room(running('Room.run("a", after: 1, timer: "t", id: "x")')), "E0059", "remove `id:`"),
    (room(running('Room.run("a", id: 5)')), "E0001", "a request id must be a string"),
    (
        room(running("0")) + 'fn main() = Room.run("a", after: 1, timer: "t")',
        "E0059",
        "`timer:` is allowed only in a handler of `Room`",
    ),
    (room(init="fn init(_a :: Int, _b :: Int) = 0"), "E0096", "the key is the only parameter"),
    (room(init="fn init(_key :: Float) = 0"), "E0096", "one `String` or `Int`"),
    (room(init="fn init(_key) = 0"), "E0096", "the type is unknown"),
    (room(init="fn init(_key :: Int) = []"), "E0096", "the state of `Room` is not fully known"),
    (room("cast Put(value) do |n| n end"), "E0096", "`value :: …`"),
    (room("call Get() do |n| (n, Ok(n)) end"), "E0096", "the reply of `Get` is not fully"),
    (room("receive do |n|\n[] -> n\n_ -> n\nend"), "E0096", "a message of `Room` is not fully"),
    (room("cast Put(_r :: Regex) do |n| n end"), "E0014", "a parameter of `Put` has type Regex"),
    (room("call Get() do |n| (n, ~r/a/) end"), "E0014", "cannot be sent to another node"),
    (room("cast Put(_i :: Iter<Int>) do |n| n end"), "E0014", "an iterator cannot be sent"),
    (room("cast Keys() do |n| n end"), "E0023", "lists the running keys"),
    (room("cast Monitor() do |n| n end"), "E0023", "monitors a key"),
    (room(options="(idle: 0)"), "E0073", "must be at least 1"),
    (room(options="(idle: 1000000000001)"), "E0073", "must be at most"),
    (room(options="(idle: Timer.now_ms())"), "E0073", "must be a constant"),
    (room(options="(idle: 1, idle: 2)"), "E0073", "is repeated"),
    (room(options='(role: "Game Host")'), "E0073", "`role:` must be a role"),
    (room(options='(rol: "game")'), "E0073", "did you mean `role`"),
    (main('Room.start("a")'), "E0004", "any request starts its key"),
    (main("Room"), "E0004", "is a sharded service, not a value"),
    (main("Room.get(1)"), "E0001", "expected String, found Int"),
    (main("Room.get()"), "E0003", "the first argument is the key"),
    (room() + "supervisor S do\nchild a do\nstart: fn -> Room.start() end\nend\nend", "E0004", ""),
    (room(ATOMS) + "fn f(pid :: Pid<Room>) = send(pid, 1)", "E0014", "handles Atom"),
    (room(GET) + '@workflow fn flow() -> Int = Room.get("a")', "E0082", "uses a service"),
]


@pytest.mark.parametrize(("text", "code", "expected"), REJECTED)
def test_invalid_sharded_service_has_one_error(
    check: Check, text: str, code: str, expected: str
) -> None:
    checked = check(text)
    assert [found for found in checked.codes if found[0] != "W"] == [code], checked.report()
    assert expected in checked.report()


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("@sharded fn f() = 1", "`@sharded` is not allowed on a function"),
        ("@sharded @sharded service A do\nend", "`@sharded` is repeated"),
        ("@sharded @entity service A do\nend", "cannot have both `@entity` and `@sharded`"),
        ("@sharded @cluster service A do\nend", "`@cluster` is not allowed on a service"),
        ("@sharded service A<T> do\nend", "a sharded service cannot have type parameters"),
        ("@sharded(5) service A do\nend", "the options of `@sharded` have names"),
        ("@sharded actor a() do\nend", "`@sharded` must be followed by a service"),
        ("pub @sharded service A do\nend", "services are always visible"),
    ],
)
def test_misplaced_decorator_is_a_syntax_error(text: str, expected: str) -> None:
    (problem,) = parse(Source("main.mpl", text))[1]
    assert expected in " ".join((problem.message, *problem.helps))


@pytest.mark.parametrize(
    "text",
    [
        main("List.map(Room.keys(), Room.get)"),
        main('"a" |> Room.get(timeout: 5)'),
        room(init="fn init(key) = key + 1"),
        room(init="fn init(key :: Int) = (self(), key)"),
        holding("(Pid<Rule>, Address<Alert>, Box<Address<Rule>>)"),
        room(FROM_TEXT, "fn upgrade(_old :: Pid<Int>) = 0", options='(unreadable: "keep")'),
        room("fn resume(0) = 1", 'fn resume(n) do\nTimer.sleep(1)\nRoom.get("a") + n\nend', GET),
        room('fn resume(n) do\nRoom.monitor("a", :tick)\nsend(self(), :tick)\nn\nend', ATOMS),
        EVENT + room("fn resume(n) do\nNode.subscribe(Up, Event.Down)\nn\nend", EVENTS),
        # The subscriber is another process.
        EVENT
        + f"service Child do\nfn init() do\n{COMPUTED}\n0\nend\n{EVENTS}\nend\n"
        + room(running("Process.link(Child.start())"), "fn resume(n) = n"),
        # `resume` is inferred after a function that only it calls.
        room("fn resume(n) = same(n)") + 'fn same(x) = x\nfn text() = same("a")',
        room("cast Start() do |n| n end", running('Room.start("a")')),
        room("cast Start() do |n| n end", running("Service.stop(self())")),
        room("receive do |n|\n(:down, _, _, _) -> n\nend"),
        room(running("spawn(fn -> Process.link(Process.self()) end)")),
        "let minute = 60 * 1000\n" + room(options='(idle: minute, role: "game")'),
        # The service and another process monitor keys with different message types.
        room(
            running('Room.monitor("a", :tick)'),
            running("spawn(watcher)").replace("Run", "Go"),
            ATOMS,
        )
        + WATCHER.format('Room.monitor("a", 1)'),
    ],
)
def test_valid_sharded_service_has_no_diagnostics(check: Check, text: str) -> None:
    checked = check(text)
    assert checked.codes == [], checked.report()


@pytest.mark.parametrize(
    ("text", "is_valid"),
    [
        (WATCHER.format("MONITOR(TARGET, 1)"), True),
        (WATCHER.format("TARGET |> MONITOR(1)"), True),
        (WATCHER.format("MONITOR(TARGET, :gone)"), False),
        (WATCHER.format('watch("gone")') + "fn watch(m) = MONITOR(TARGET, m)", False),
        (
            WATCHER.format("let f = fn -> MONITOR(TARGET, 1) end\nspawn(listener, f)")
            + 'actor listener(f) do\nf()\nreceive do\ns -> println(s <> "")\nend\nend',
            False,
        ),
        (f"service Plain do\n{running('MONITOR(TARGET, 1)')}\nend", False),
        (f"@entity service Stored do\n{running('MONITOR(TARGET, 1)')}\nend", False),
        ("fn apply(f :: Fun(KEY, Int) -> Int) = f\nfn f() = apply(MONITOR)", False),
        ("actor a() do\nMONITOR(TARGET, Iter.from([1]))\nend", True),
    ],
)
def test_monitor_is_checked_like_a_monitor_of_a_pid(
    check: Check, text: str, is_valid: bool
) -> None:
    def codes(monitor: str, target: str, key: str) -> list[str]:
        code = text.replace("MONITOR", monitor).replace("TARGET", target).replace("KEY", key)
        return [found for found in check(room() + code).codes if found[0] != "W"]

    expected = codes("Process.monitor", "Process.self()", "Pid")
    assert codes("Room.monitor", '"a"', "String") == expected
    assert (expected == []) == is_valid


IDLER = "actor idler() do\nreceive do\n:stop -> ()\nend\nend\n"
CHILDREN = IDLER + "service Dice do\nfn init() = 0\nend\nsupervisor Tree do\nend\n"
WORK = "fn work(n) do\nspawn_link(idler)\nn\nend\n"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (room(running("link(spawn(idler))")), "a linked process stops"),
        (room(running("Process.link(spawn(idler))")), "a linked process stops"),
        (room(running('Node.spawn_link("b", idler)')), "a linked process stops"),
        (room(init="fn init(_key :: Int) -> Pid = spawn_link(idler)"), "a linked process stops"),
        (room("receive do |n|\n:go -> work(n)\nend") + WORK, "calls `work`"),
        (room(running("spawn_link(Tree)")), "`Room` has no `resume`"),
        (room(running("spawn(Tree)")), "this supervisor does not move"),
        (room(init="fn init(_key :: Int) = (Dice.start(), 0)"), "this service does not move"),
        (room(running("Process.link(Dice.start())")), "fn resume(game) = %{game | dice: linked_"),
    ],
)
def test_child_process_has_a_warning_unless_there_is_resume(
    check: Check, text: str, expected: str
) -> None:
    checked = check(CHILDREN + text)
    assert checked.codes == ["W0015"], checked.report()
    assert expected in checked.report()
    with_resume = text.replace("service Room do", "service Room do\nfn resume(state) = state")
    assert check(CHILDREN + with_resume).codes == []


@pytest.mark.parametrize(
    "code",
    [
        "spawn(idler)",
        "spawn(fn -> Dice.start() end)",
        "Job.async(fn -> 1 end)",
        'Singleton.start(Name.of("dice"), fn -> Dice.start() end)',
    ],
)
def test_process_that_needs_no_resume_has_no_warning(check: Check, code: str) -> None:
    checked = check(CHILDREN + room(running(code)))
    assert checked.codes == [], checked.report()


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (room(init="fn init(_key :: Int) = ~r/a/"), "loses its state"),
        (room("fn resume(r) = r", init="fn init(_key :: Int) = ~r/a/"), "in a linked service"),
        (
            room(running("Timer.send_after(self(), 1, ~r/a/)"), "receive do |n|\n_ -> n\nend"),
            "a message of `Room` cannot move",
        ),
    ],
)
def test_part_that_cannot_move_has_a_warning(check: Check, text: str, expected: str) -> None:
    checked = check(IDLER + text)
    assert checked.codes == ["W0015"], checked.report()
    assert expected in checked.report()


def test_other_modules_pass_the_key(check_project: Check) -> None:
    project = check_project(
        f"@ rooms.mpl\n{room(GET)}@ main.mpl\nimport Rooms\n"
        "fn get(key) = Rooms.Room.get(key, timeout: 5)\nfn keys() = Room.keys()\n"
    )
    assert project.report() == ""
    assert project.schemes() == {"get": "(String) -> Int", "keys": "() -> List<String>"}


def test_documentation_shows_the_options_and_the_key(check: Check) -> None:
    checked = check('@stored("Old.Hall")\n' + room(GET, options="(idle: 2 * 30)"))
    (item,) = documented_items(checked.typed)
    assert item[1].splitlines() == [
        '@stored("Old.Hall") @sharded(idle: 60) service Room',
        "  fn init(key :: String)",
        "  call Get() :: Int",
    ]
