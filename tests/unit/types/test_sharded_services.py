"""Types, compile errors and warnings of sharded services."""

from __future__ import annotations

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


REJECTED = [
    (room(init=""), "E0096", "the key is the only parameter"),
    (room(init="fn init() = 0"), "E0096", "the key is the only parameter"),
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
        room(init="fn init(key :: Int) = (self(), fn n -> n + key end)"),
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


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (room(running("link(spawn(idler))")), "a link does not move"),
        (room(running("Process.link(spawn(idler))")), "a link does not move"),
        (room(running('Node.spawn_link("b", idler)')), "a link does not move"),
        (room(init="fn init(_key :: Int) -> Pid = spawn_link(idler)"), "a link does not move"),
        (
            room("receive do |n|\n:go -> work(n)\nend")
            + "fn work(n) do\nspawn_link(idler)\nn\nend",
            "calls `work`",
        ),
        (room(running("spawn_link(Tree)")) + "supervisor Tree do\nend", "a link does not move"),
        (room(init="fn init(_key :: Int) = ~r/a/"), "restarts from `init`"),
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
