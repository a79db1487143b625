"""Services and actors whose processes each have their own types."""

from collections.abc import Callable
from typing import Any

import pytest

from meshc.source import Source
from meshc.syntax import parse
from meshc.types.terms.print import show_scheme, show_signature

Check = Callable[[str], Any]

INFERRED = """service Cell do
  fn init(value) = value
  call Get() do |value| (value, value) end
  cast Put(next) do |_| next end
  MEMBER
end
"""
DECLARED = (
    INFERRED.replace("Cell", "Cell<T> where T: Eq")
    .replace("(value) =", "(value :: T) =")
    .replace("Get()", "Get() :: T")
)
OTHER = "service Other do\n cast Ping() do |n| n end\nend\n"
TWO = 'let (a, b) = (Cell.start(1), Cell.start("b"))\n'
RECEIVE = "receive do |_| next -> next end"


def program(service: str, body: str, member: str = "", definitions: str = "") -> str:
    return f"{service.replace('MEMBER', member)}{OTHER}{definitions}\nfn main() do\n{body}\n()\nend"


def assert_accepted(checked: Any) -> None:
    assert [code for code in checked.codes if code[0] != "W"] == [], checked.report()


def assert_rejected(checked: Any, text: str = "") -> None:
    assert any(code[0] == "E" for code in checked.codes) and text in checked.report()


@pytest.mark.parametrize("service", [INFERRED, DECLARED], ids=["inferred", "declared"])
class TestBothForms:
    @pytest.mark.parametrize(
        "body",
        [
            'let n :: Int = Cell.get(a)\nCell.put(b, "c")',
            "fn get(cell) = Cell.get(cell)\nlet (n, s) :: (Int, String) = (get(a), get(b))",
            "Service.stop(a)\nb |> Service.stop()\nProcess.monitor(a)\nProcess.monitor(b)",
            "Timer.send_after(a, 1, ())\nTimer.send_after(b, 1, ())\nlink(a)\nlink(b)",
        ],
    )
    def test_each_start_has_its_own_types(self, check: Check, service: str, body: str) -> None:
        assert_accepted(check(program(service, TWO + body)))

    @pytest.mark.parametrize(
        "body",
        [
            'Cell.put(Cell.start(1), "a")',
            'let c = Cell.start([])\nCell.put(c, [1])\nCell.put(c, ["a"])',
            TWO + "let all = [a, b]",
        ],
    )
    def test_uses_of_one_instance_must_agree(self, check: Check, service: str, body: str) -> None:
        assert_rejected(check(program(service, body)), "each `Cell.start` has its own types")

    def test_closure_that_hides_a_pid_is_not_generalized(self, check: Check, service: str) -> None:
        hide = "fn putter() do\nlet c = Cell.start([])\n(fn x -> Cell.put(c, [x]) end)\nend"
        assert_rejected(check(program(service, 'let f = putter()\nf(1)\nf("a")', "", hide)))

    def test_type_arguments_are_invariant(self, check: Check, service: str) -> None:
        body = 'let all = [Cell.start("a"), Cell.start(json { a: 1 })]'
        assert_rejected(check(program(service, body)))

    def test_messages_follow_the_instance(self, check: Check, service: str) -> None:
        assert_accepted(check(program(service, TWO + 'send(a, 2)\nsend(b, "c")', RECEIVE)))
        assert_rejected(check(program(service, TWO + 'send(a, "c")', RECEIVE)), "E0014")

    def test_signature_for_other_nodes_has_no_instance(self, check: Check, service: str) -> None:
        typed = check(program(service, "", "", "fn f(c) = Cell.put(c, 1)")).typed
        (scheme,) = (function.scheme for function in typed.functions if function.name == "f")
        assert show_scheme(scheme) == "(Pid<Cell<Int>>) -> ()"
        assert show_signature(scheme) == "(Pid<()>)"


@pytest.mark.parametrize(
    ("definitions", "route"),
    [
        ("", "let p :: Pid = c"),
        ("", "let p :: Pid<()> = c"),
        ("", "let p :: Pid<Cell> = c"),
        ("", 'Process.register("c", c)\nlet p = Process.whereis("c")'),
        ("", "let p :: Pid = [Other.start(), c][1]"),
        ("", "let p = [c, Process.self()][0]"),
        ("fn last(x, y) = [x, y][1]", "let p :: Pid = last(Other.start(), c)"),
        ("fn first(x, y) = [x, y][0]", "let p = first(c, Process.self())"),
        ("struct S do\n p :: Pid<Cell>\nend", "let p = S { p: c }.p"),
        (
            'fn n() -> Name<Cell> = Name.of("c")',
            "Name.register(n(), c)\nlet p = Singleton.get(n())",
        ),
        ("", 'let n = Name.of("c")\nName.register(n, c)\nlet p = Singleton.get(n)'),
        (
            "supervisor S do\n child c do\n start: fn -> Cell.start(1) end\n end\nend",
            'let p = Supervisor.child(spawn(S), "c")',
        ),
    ],
)
def test_pids_without_type_arguments_share_one_instance(
    check: Check, definitions: str, route: str
) -> None:
    body = f'let c = Cell.start(1)\nCell.put(Cell.start("other"), "a")\n{route}\n'
    assert_accepted(check(program(INFERRED, body + "Cell.put(p, 2)", "", definitions)))
    assert_rejected(check(program(INFERRED, body + 'Cell.put(p, "a")', "", definitions)))


@pytest.mark.parametrize(
    "member",
    [
        'cast Name() do |s|\nProcess.register("c", self())\ns\nend',
        "cast Copy(other :: Pid<Cell>) do |_| Cell.get(other) end",
    ],
)
def test_service_that_uses_its_own_pid_has_one_instance(check: Check, member: str) -> None:
    assert_rejected(check(program(INFERRED, TWO, member)))
    assert_accepted(check(program(DECLARED, TWO, member)))


def test_timer_to_itself_keeps_a_service_generic(check: Check) -> None:
    member = "cast Later(x) do |s|\nTimer.send_after(self(), 1, x)\ns\nend\n" + RECEIVE
    assert_accepted(check(program(INFERRED, TWO, member)))


def test_second_shared_instance_is_explained(check: Check) -> None:
    body = TWO + 'Process.register("a", a)\nProcess.register("b", b)'
    assert_rejected(check(program(INFERRED, body)), "as in `service Cell<T>`")
    assert_accepted(check(program(DECLARED, body)))


def test_only_a_shared_instance_leaves_the_interface_open(check: Check) -> None:
    assert check(program(DECLARED, TWO)).typed.interface.is_closed
    assert check(program("", "Other.start()")).typed.interface.is_closed
    assert not check(program(INFERRED, TWO)).typed.interface.is_closed


def test_annotation_without_arguments_infers_them(check: Check) -> None:
    get = "fn get(cell :: Pid<Cell>) = Cell.get(cell)"
    assert_accepted(check(program(DECLARED, TWO + 'get(a) + 1\nget(b) <> ""', "", get)))


@pytest.mark.parametrize(
    ("service", "member", "body", "text"),
    [
        (DECLARED, "", "let c :: Pid<Cell<String>> = Cell.start(1)", "expected Pid<Cell<String>>"),
        (DECLARED, "", "let c :: Pid<Cell<Int, Int>> = Cell.start(1)", "takes 1 type argument"),
        (INFERRED, "", "let c :: Pid<Cell<Int>> = Cell.start(1)", "`service Cell<T>`"),
        (DECLARED, "", "Cell.start(fn -> 1 end)", "does not implement Eq"),
        (DECLARED, "cast Reset() do |_| 0 end", "", "expected T, found Int"),
        (DECLARED.replace(" :: T", ""), "", "", "has a type that is not declared"),
        (DECLARED, RECEIVE, 'let c :: Pid<Cell<Int>> = Cell.start(1)\nsend(c, "a")', "E0014"),
        (
            DECLARED,
            "",
            'let n :: Name<Cell<Int>> = Name.of("c")\nName.register(n, Cell.start("a"))',
            "Pid<Cell<String>>",
        ),
    ],
)
def test_declared_type_arguments_are_checked(
    check: Check, service: str, member: str, body: str, text: str
) -> None:
    assert_rejected(check(program(service, body, member)), text)


def test_entity_cannot_have_type_parameters() -> None:
    _, [problem] = parse(Source("main.mpl", "@entity service Cell<T> do\nend"))
    assert "an entity cannot have type parameters" in problem.message


def test_actor_can_declare_type_parameters(check: Check) -> None:
    actor = "actor keep<T>(x :: T) where T: Ord do\nlet y :: T = BODY\nend\n"
    assert_accepted(
        check(actor.replace("BODY", "x") + 'fn f() = (spawn(keep, 1), spawn(keep, ""))')
    )
    assert_rejected(check(actor.replace("BODY", "x") + "fn f() = spawn(keep, :yes)"), "Ord")
    assert_rejected(check(actor.replace("BODY", "1")), "expected T, found Int")
