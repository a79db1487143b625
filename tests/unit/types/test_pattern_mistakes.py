"""Patterns that match more or less than their author meant (E0010, E0012, E0023, W0001, W0017)."""

from collections.abc import Callable
from typing import Any

import pytest

from meshc.discovery import InputFile, Inputs
from meshc.tools.ide.message_flow import lost_messages
from meshc.tools.ide.workspace import Workspace

Check = Callable[[str], Any]

TYPES = """
struct Room do
  name :: String
  size :: Int
end

type Event do
  Tick
  Expire(Int)
  Done(Result<Int, String>)
end
"""


def reported(check: Check, text: str) -> list[str]:
    """Return the code of each diagnostic, followed by the text that it points at."""
    source = TYPES + text.replace("; ", "\n")
    return [f"{found.code} {source[slice(*found.span)]}" for found in check(source).diagnostics]


# ---------------------------------------------------------------- names that hide the state

ROOM = "fn init(name :: String) = Room { name, size: 0 }"


@pytest.mark.parametrize(
    ("attribute", "member"),
    [
        (
            "",
            "call Join(name :: String) :: Int do |Room { name }|; (Room { name, size: 1 }, 1); end",
        ),
        ("", "cast Join(name :: String) do |Room { name } as room|; room; end"),
        ("", "cast Join(name :: Room) do |Room {} as name|; name; end"),
        ("", "cast Join(name :: String, name :: String) do |room|; room; end"),
        ("", "receive do |Room { name, size }|; (name, 1) -> Room { name, size }; end"),
        ("@entity", "cast Join(name :: Room) do |name|; name; end"),
        ("@sharded", "watch Has(name :: String) :: String do |Room { name }|; name; end"),
    ],
)
def test_member_cannot_bind_a_name_of_the_state_again(
    check: Check, attribute: str, member: str
) -> None:
    assert reported(check, f"{attribute} service S do; {ROOM}; {member}; end") == ["E0023 name"]


def test_actor_cannot_repeat_a_parameter(check: Check) -> None:
    assert reported(check, "actor a(n :: Int, n :: Int) do; (); end") == ["E0023 n"]


# ---------------------------------------------------------------- unreachable arms

RECEIVERS = [
    "fn f() do; receive do; {}; end; end",
    "actor a() do; receive do; {}; end; end",
    "fn main() do; receive do; {}; end; end",
    "service S do; fn init() = (); receive do; {}; end; end",
]


@pytest.mark.parametrize("receiver", RECEIVERS)
@pytest.mark.parametrize(
    ("patterns", "unreachable"),
    [
        (["Expire(n)", "Expire(_)", "_"], "Expire(_)"),
        (["Done(Ok(_))", "Done(Err(_))", "Done(_)", "_"], "Done(_)"),
        (["other", "Tick"], "Tick"),
        (["(n, 1)", "(2, 1) when true"], "(2, 1)"),
        (["_", "other"], "other"),
        (["_", "(:exit, _, _)"], "(:exit, _, _)"),
        (["1", "(:down, r, _, _)", "(:down, _, _, _)"], "(:down, _, _, _)"),
        (["(:nodeup | :nodedown, _)", "(:nodeup, _)"], "(:nodeup, _)"),
        (["1 | (:exit, _, _)", "(:exit, _, _) | 1"], "(:exit, _, _) | 1"),
        (["Expire(n) when n == 1", "Expire(_)", "_"], None),
        (["n when n > 1", "n"], None),
        (["n when n > 1", "n", "(:exit, _, _)", "_"], None),
        (["1", "n", "_"], None),
        (["(1, _, _)", "(_, _, _)", "(:exit, _, _)"], None),
        (["Tick", "Expire(_)", "Done(_)", "other"], None),
        (['(:exit, _, "normal")', "(:exit, _, _)", "(:down, _, _, _)"], None),
        (["1", "1 | (:exit, _, _)"], None),
    ],
)
def test_receive_reports_the_arms_that_no_message_reaches(
    check: Check, receiver: str, patterns: list[str], unreachable: str | None
) -> None:
    arms = "; ".join(f"{pattern} -> ()" for pattern in patterns)
    expected = [] if unreachable is None else [f"W0001 {unreachable}"]
    assert reported(check, receiver.format(arms)) == expected


def test_variable_that_binds_system_messages_hides_their_arms(check: Check) -> None:
    arms = 'receive do; m -> println("${m}"); (:exit, _, _) -> (); end'
    assert reported(check, f"fn main() do; {arms}; end") == ["W0001 (:exit, _, _)"]
    assert reported(check, f"fn f() do; {arms}; end") == []


@pytest.mark.parametrize("arms", ["[] -> (); Tick -> ()", "Odd([]) -> (); Odd(Tick) -> ()"])
def test_ill_typed_receive_gets_only_its_error(check: Check, arms: str) -> None:
    broken = "type Broken do; Odd(Missing); end; " if "Odd" in arms else ""
    (error,) = reported(check, f"{broken}fn f() do; receive do; {arms}; end; end")
    assert error.startswith("E")


# ---------------------------------------------------------------- messages that a service drops


def service(*members: str) -> str:
    return f"service S do; fn init() = 0; {'; '.join(members)}; end"


def receive(*patterns: str) -> str:
    return f"receive do |state|; {'; '.join(f'{pattern} -> state' for pattern in patterns)}; end"


def running(code: str) -> str:
    return f"cast Run() do |state|; {code}; state; end"


@pytest.mark.parametrize(
    ("patterns", "missing"),
    [
        (["Tick"], "Expire(_), Done(_)"),
        (["Tick | Expire(_)", "Done(Ok(_))", "(:exit, _, _)"], "Done(Err(_))"),
        (["(:timer, Tick | Done(_))"], "(_, Expire(_))"),
        (["Tick", "Expire(n) when n == state", "Done(_)"], None),
        (["Tick", "Expire(1)", "Done(_)"], None),
        (["Tick", "_"], None),
        ([":tick"], None),
        (["(:add, 1)"], None),
        (["(:exit, _, _)"], None),
    ],
)
def test_service_needs_an_arm_for_each_variant(
    check: Check, patterns: list[str], missing: str | None
) -> None:
    found = check(TYPES + service(receive(*patterns)).replace("; ", "\n")).diagnostics
    expected = [] if missing is None else [("E0012", "warning", f"missing: {missing}")]
    assert [(each.code, each.severity, each.label) for each in found] == expected


def test_system_arms_do_not_cover_the_message_of_a_monitor(check: Check) -> None:
    members = running("Process.monitor(Process.self(), Tick)"), receive("(:exit, _, _)")
    assert reported(check, service(*members)) == ["E0012 receive"]


def test_fix_adds_the_missing_arms_of_a_service(check: Check) -> None:
    source = TYPES + service(receive("Tick")).replace("; ", "\n")
    (found,) = check(source).diagnostics
    ((span, text),) = found.fixes[0].edits
    assert check(source[: span.start] + text + source[span.end :]).diagnostics == []


@pytest.mark.parametrize(
    "code",
    [
        "send(self(), Tick)",
        "Timer.send_after(self(), 1, Tick)",
        "Process.self() |> Timer.send_every(1, Tick)",
        "let me = self(); Timer.start(me, 1, Tick)",
        'let group :: Group<Event> = Group.of("news"); Group.join(group, self())',
        "schedule()",
    ],
)
def test_service_without_receive_cannot_address_itself(check: Check, code: str) -> None:
    helper = "fn schedule() = Timer.send_after(self(), 1, Tick); "
    (found,) = reported(check, helper + service(running(code)))
    assert found.startswith("E0012")


@pytest.mark.parametrize(
    "code",
    [
        "S.run(self())",
        'send(Process.whereis("log"), self())',
        "spawn(fn do; send(self(), 1); receive do n -> n + 1 end; end)",
    ],
)
def test_service_without_receive_can_use_its_pid_otherwise(check: Check, code: str) -> None:
    assert reported(check, service(running(code))) == []


@pytest.mark.parametrize("start", ["spawn", "Process.spawn_link", "let _ = Job.async"])
def test_spawned_closure_cannot_send_itself_a_message_that_it_never_receives(
    check: Check, start: str
) -> None:
    def warnings(rest: str) -> list[str]:
        return reported(check, f"fn f(next) do; {start}(fn do; send(self(), 1); {rest} end); end")

    assert warnings("") == ["E0012 self()"]
    assert warnings("receive do 1 -> () end; ") == []
    assert warnings("next(); ") == []


def test_init_that_runs_in_the_caller_can_address_the_caller(check: Check) -> None:
    assert reported(check, "service S do; fn init() = send(Process.self(), 1); end") == []


@pytest.mark.parametrize(
    ("message", "pattern", "is_dropped"),
    [
        (":expire", ":tick", True),
        (":expire", ":tick | :expire", False),
        (":expire", "other", False),
        ('"tock"', '"tick"', True),
        ("(:expire, state)", "(:tick, _)", True),
        ("(:tick, state)", "(:tick, 1)", False),
        ("state", "(:exit, _, _)", True),
        ("state", "1", False),
    ],
)
def test_service_needs_an_arm_for_a_literal_that_it_sends_itself(
    check: Check, message: str, pattern: str, is_dropped: bool
) -> None:
    sending = f"send(self(), {message})"
    found = reported(check, service(running(sending), receive(pattern)))
    assert found == ([f"E0012 {sending}"] if is_dropped else [])


# ---------------------------------------------------------------- variables meant as comparisons


def in_function(code: str) -> str:
    return f"let limit = 3; fn f(id :: Int, name :: String, room :: Room) do; {code}; end"


@pytest.mark.parametrize(
    ("code", "name"),
    [
        ("receive do; (:down, id, _, _) -> 1; end", "id"),
        ("case Some(1) do; Some(id) -> 1; _ -> 2; end", "id"),
        ("case [1] do; [id] -> do; let id = 2; id; end; _ -> 2; end", "id"),
        ("case room do; Room { name, size: 1 } -> 1; _ -> 2; end", "name"),
        ("case (1, 2) do; (limit, 2) -> 1; _ -> 2; end", "limit"),
        ("fn (id, 1) -> true | (_, _) -> false end", "id"),
        ("fn g(id, 1) = true; fn g(_, _) = false; g(1, 2)", "id"),
        ('receive do; (id, 1) -> "${id}"; end', "id"),
        ('let ref = 1; receive do; (:down, ref, _, _) -> "${ref}"; end', "ref"),
        ("case Some(1) do; Some(n) -> n; null -> 0; end", "null"),
        ("case 1 do; undefined -> 0; end", "undefined"),
    ],
)
def test_unread_variable_that_looks_like_a_comparison_is_reported(
    check: Check, code: str, name: str
) -> None:
    assert reported(check, in_function(code)) == [f"W0017 {name}"]


@pytest.mark.parametrize(
    "code",
    [
        'case Some(1) do; Some(id) -> "${id}"; _ -> "${id}"; end',
        "case Some(id) do; Some(id) when id > 1 -> 1; _ -> 2; end",
        "case Err(1) do; Err(e) -> case Err(e) do; Err(e) -> 1; _ -> 2; end; _ -> 3; end",
        "case Some(name) do; Some(name) -> Room { name, size: 1 }; _ -> room; end",
        "case Some(1) do; Some(unused) -> 1; _ -> 2; end",
        "case Some(1) do; Some(name) -> 1; _ -> 2; end",
        "let _n = 1; case Some(1) do; Some(_n) -> 1; _ -> 2; end",
        "fn g() = 1; receive do; g -> 1; end",
        "[1].map(fn id -> 0 end)",
        "fn g(0, id) = 0; fn g(n, id) = n + id; g(1, 2)",
    ],
)
def test_ordinary_shadowing_is_not_reported(check: Check, code: str) -> None:
    assert reported(check, in_function(code)) == []


def test_arm_that_hides_the_state_is_reported_once(check: Check) -> None:
    text = "service S do; fn init() = 0; receive do |epoch|; (epoch, 1) -> 0; end; end"
    assert reported(check, text) == ["E0023 epoch"]


@pytest.mark.parametrize(
    "code",
    [
        'fn f(n) = case (n, "/") do; (NOT_FOUND, "/") -> 1; _ -> 2; end',
        "fn f(n) = case n do; Some([NOT_FOUND]) -> 1; _ -> 2; end",
        "fn f() = receive do; NOT_FOUND -> 1; 200 -> 2; end",
        "fn f(NOT_FOUND) = 1; fn f(_) = 2",
        "fn f() = fn (NOT_FOUND, 1) -> 1 | (_, _) -> 2 end",
    ],
)
@pytest.mark.parametrize("constant", ["", "let NOT_FOUND = 404; "])
def test_uppercase_name_in_a_branch_must_be_a_variant(
    check: Check, constant: str, code: str
) -> None:
    assert reported(check, constant + code) == ["E0010 NOT_FOUND"]


def test_destructuring_can_define_a_constant_but_not_hide_one(check: Check) -> None:
    constants = "let (LOW, HIGH) = (1, 9); "
    assert reported(check, constants + "fn f(WIDTH) = LOW + WIDTH") == []
    assert reported(check, constants + "fn f(p) do; let (LOW, n) = p; n; end") == ["E0010 LOW"]


@pytest.mark.parametrize(
    ("value", "pattern", "help_"),
    [
        ("1", "FIRST", "`value when value == FIRST`"),
        ("Tick", "FIRST", "`value when value == FIRST`"),
        ("1", "first", "`value when value == first`"),
        ("true", "True", "write `true`"),
        ("1", "null", "`None`"),
    ],
)
def test_help_shows_the_remedy(check: Check, value: str, pattern: str, help_: str) -> None:
    constants = f"let FIRST = {value}\nlet first = {value}\n"
    (found,) = check(f"{TYPES}{constants}fn f() = case {value} do {pattern} -> 1 end").diagnostics
    assert help_ in found.helps[0]


# ---------------------------------------------------------------- test files and editors


def workspace_of(text: str, path: str = "main.mpl") -> Workspace:
    return Workspace(Inputs("project", False, None, [InputFile(path, path, text.encode())], path))


def test_assert_receive_reports_a_hidden_variable_once() -> None:
    text = 'test("t") do\n  let id = 1\n  assert_receive (id, 1)\nend\n'
    (analysis,) = workspace_of(text, "a.test.mpl").analyses().values()
    assert [found.code for found in analysis.diagnostics] == ["E0091"]


def test_editor_notices_a_new_top_level_let_that_a_pattern_hides() -> None:
    text = "fn f(n :: Int?) = case n do\n  Some(limit) -> 1\n  _ -> 2\nend\n\nfn main() = ()\n\n"
    workspace = workspace_of(text + "let other = 1\n")
    for name, codes in (("other", []), ("limit", ["W0017"]), ("other", [])):
        workspace.change("main.mpl", "main.mpl", f"{text}let {name} = 1\n")
        assert [found.code for found in workspace.analyses()["main.mpl"].diagnostics] == codes


def test_missing_arm_of_a_service_gets_no_additional_hint() -> None:
    text = f"{TYPES}{service(receive('Tick'))}; fn main() = send(S.start(), Expire(1))"
    analysis = workspace_of(text.replace("; ", "\n")).analyses()["main.mpl"]
    found = [*analysis.diagnostics, *lost_messages(analysis)]
    assert [each.code for each in found] == ["E0012"]
