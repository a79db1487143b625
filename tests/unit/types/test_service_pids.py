"""Programs that mix the pids of different services, with and without annotations."""

from collections.abc import Callable
from typing import Any

import pytest

Check = Callable[[str], Any]

SERVICES = """
service A do
  cast Ping() do |n| n end
end
service B do
  cast Ping() do |n| n end
end
"""
GENERICS = {
    "Box": "struct Box<T> do\n a :: T\n b :: T\nend",
    "Both": "type Two<T> do\n Both(T, T)\nend",
    "pair": "fn pair(x, y) = [x, y]",
    "each": "fn each(x, f, y) = [f(x), f(y)]",
    "tell": "fn tell<T>(to :: Pid<T>, x :: T) = send(to, x)",
}
REGISTRY = """service R do
  fn init() = []
  cast Add(PARAM) do |all| List.append(all, p) end
end"""


def program(definitions: str, body: str) -> str:
    used = [text for name, text in GENERICS.items() if name in definitions + body]
    main = f"fn main() do\nlet (a, b) = (A.start(), B.start())\n{body}\nend"
    return "\n".join([SERVICES, *used, definitions, main])


def errors(checked: Any) -> list[Any]:
    return [found for found in checked.diagnostics if found.severity == "error"]


ANNOTATED = [
    ("", "let x :: List<PID> = pair(a, b)\nB.ping(x[1])"),
    ("", "let x :: Box<PID> = Box { a: a, b: b }\nB.ping(%{x | a: b}.a)"),
    ("", "let x :: Two<PID> = Both(a, b)"),
    ("", 'let x :: Map<String, List<(Int, PID?)>> = %{"a" => [(1, Some(a)), (2, Some(b))]}'),
    ("", "let x :: PID = List.reduce([a, b], a, fn acc, p -> p end)"),
    ("", "let x :: PID = [a, b] |> List.reduce(a, fn acc, p -> p end)"),
    ("", "let x :: PID = [a, b].reduce(a, fn acc, p -> p end)"),
    ("", "B.ping(List.reduce([a, b], a, fn acc :: PID, p -> p end))"),
    ("", "B.ping(List.reduce([a, b], a, fn acc, p :: PID -> p end))"),
    ("", "let x :: List<PID> = List.reduce([b], [a], fn acc, p -> List.append(acc, p) end)"),
    ("", "let x :: PID = b\nB.ping([a, x][1])\nB.ping(pair(a, x)[1])\nB.ping([a].append(x)[1])"),
    ("", "let x :: PID = b\nB.ping(if true do a else x end)\nB.ping(Box { a: a, b: x }.b)"),
    ("", "let x :: List<Fun(PID) -> ()> = [A.ping, B.ping]\nx[1](b)"),
    ("", "let x :: List<Fun() -> PID> = [A.start, B.start]\nB.ping(x[1]())"),
    ("", "each(a, fn p :: PID -> 1 end, b)"),
    ("", 'Process.register("a", a)\nGlobal.register("b", b)\nB.ping(Global.whereis("b"))'),
    ("", 'let x :: PID = Process.whereis("b")\nB.ping([a, x][1])'),
    ("fn last(x :: PID, y) = y", "B.ping(List.reduce([a, b], a, last))"),
    ("fn add(x) -> List<PID> = [x, A.start()]", "B.ping(add(b)[0])"),
    ("fn pick(0) -> PID = A.start()\nfn pick(_) = B.start()", "B.ping(pick(1))"),
    ("fn pick(c) -> PID? do\nif c do return Some(A.start()) end\nSome(B.start())\nend", ""),
    ("struct S do\n all :: List<PID>\nend", "B.ping(S { all: pair(a, b) }.all[1])"),
    (
        "fn put<T>(box :: Box<T>, x :: T) = %{box | b: x}",
        "let x :: Box<PID> = put(Box { a: a, b: a }, b)",
    ),
    (REGISTRY.replace("PARAM", "p :: PID"), "let r = R.start()\nR.add(r, a)\nR.add(r, b)"),
    (
        "actor w(all :: List<PID>) do\n w(all)\nend",
        'spawn(w, pair(a, b))\nNode.spawn("n@h", w, pair(a, b))',
    ),
    (
        "actor w() do\n receive do p -> w() end\nend",
        "let to :: Pid<PID> = spawn(w)\nsend(to, a)\ntell(to, b)",
    ),
    (
        "supervisor S(p :: PID) do\n child c do\n start: fn -> pair(p, p)[0] end\n end\nend",
        "spawn(S, a)\nspawn(S, b)",
    ),
]


@pytest.mark.parametrize("pid", ["Pid", pytest.param("Pid<()>", marks=pytest.mark.slow)])
@pytest.mark.parametrize(("definitions", "body"), ANNOTATED)
def test_annotated_pids_can_mix(check: Check, definitions: str, body: str, pid: str) -> None:
    checked = check(program(definitions, body).replace("PID", pid))
    assert errors(checked) == [], checked.report()


@pytest.mark.parametrize(
    "mixed",
    [
        "Box { a: a, b: b }.a",
        "pair(a, b)[0]",
        "pair([a], [b, a])[0][0]",
        "case Both(a, b) do Both(x, _) -> x end",
        'Map.get(Map.put(%{"a" => a}, "b", b), "b")',
        "[a, b].append(a)[0]",
        "Map.values(x: a, y: b)[0]",
        "(fn x, y -> [x, y] end)(a, a).append(b)[0]",
    ],
)
def test_generic_code_records_both_services(check: Check, mixed: str) -> None:
    [error] = errors(check(program("", f"let p = {mixed}\nA.ping(p)")))
    assert error.message == "expected Pid<A>, found Pid<A | B>"


def test_mixing_leaves_other_positions_alone(check: Check) -> None:
    body = "let (_, p) = [(a, a), (b, a)][0]\nA.ping(p)\npair(a, b)\nA.ping(a)"
    assert errors(check(program("", body))) == []


@pytest.mark.parametrize(
    ("definitions", "body"),
    [
        ("fn id(x) = x", "A.ping(id(b))"),
        ("", "each(a, A.ping, b)"),
        ("", "each(a, fn p -> A.ping(p) end, b)"),
        ("fn both(x, y, f) = [f(x), f(y)]", "both(a, b, A.ping)"),
        ("fn both(f, x, y) = [f(x), f(y)]", "both(A.ping, a, b)"),
        ("", "let f = fn p -> A.ping(p) end\nf(b)"),
        ("", "let f = fn -> b end\nA.ping(f())"),
        ("", "[b].map(fn p -> A.ping(p) end)"),
        ("", "let x :: Box<Pid<A>> = Box { a: a, b: b }"),
        ("fn ping(box) = A.ping(box.b)", "ping(Box { a: a, b: b })"),
        (
            "fn second(x, y) = pair(x, y)[1].a",
            "A.ping(second(Box { a: a, b: a }, Box { a: b, b: b }))",
        ),
        ("actor w() do\n receive do p -> A.ping(p) end\nend", "tell(spawn(w), b)"),
        ("actor w(p) do\n A.ping(p)\nend", 'Node.spawn("n@h", w, b)'),
        (
            "struct Job<T> do\n run :: Fun(T) -> ()\n on :: T\nend",
            "Job { run: A.ping, on: b }",
        ),
    ],
)
def test_wrong_service_is_rejected(check: Check, definitions: str, body: str) -> None:
    [error] = errors(check(program(definitions, body)))
    assert "these pids belong to different services" in error.helps[0]


@pytest.mark.parametrize(
    ("definitions", "body", "before", "advice", "after"),
    [
        ("", "List.reduce([a, b], a, fn HERE -> p end)", "acc, p", "acc :: Pid, p :: Pid", "{}"),
        (
            REGISTRY.replace("PARAM", "HERE"),
            "let r = R.start()\nR.add(r, a)\nR.add(r, b)",
            "p",
            "p :: Pid",
            "{}",
        ),
        ("fn add(HERE) = List.append(xs, A.start())", "add([b])", "xs", "xs :: List<Pid>", "{}"),
        (
            "fn f(to, b :: Pid<B>) do\nsend(to, A.start())\nHERE\nend",
            "",
            "send(to, b)",
            "let value :: Pid = b",
            "{}\nsend(to, value)",
        ),
        ("fn f(0) HERE = [A.start()]\nfn f(_) = [B.start()]", "", "", "-> List<Pid>", "{}"),
        (
            "",
            'let all = %{"a" => a, "b" => b}\nHERE',
            'A.ping(Map.get(all, "a"))',
            'let value :: Pid = Map.get(all, "a")',
            "{}\nA.ping(value)",
        ),
        (
            "",
            "HERE",
            "List.map([a, b], A.ping)",
            "let value :: Fun(Pid) -> () = A.ping",
            "{}\nList.map([a, b], value)",
        ),
    ],
)
def test_suggested_annotation_compiles(
    check: Check, definitions: str, body: str, before: str, advice: str, after: str
) -> None:
    text = program(definitions, body)
    [error] = errors(check(text.replace("HERE", before)))
    assert error.helps[0].endswith(f"`{advice}`")
    assert errors(check(text.replace("HERE", after.format(advice)))) == []


def test_services_are_checked_across_modules(check_project: Check) -> None:
    checked = check_project(
        f"@ shop.mpl\n{SERVICES}\npub fn a() = A.start()\npub fn b() = B.start()\n"
        "pub fn pair(x, y) = [x, y]\npub fn ping(p) = A.ping(p)\n"
        "@ main.mpl\nfrom Shop import a, b, pair, ping\nfn main() do\n"
        "let all :: List<Pid> = pair(a(), b())\nping(all[0])\n"
        "ping(pair(a(), b())[0])\nping(b())\nend"
    )
    assert [error.message for error in errors(checked)] == [
        "expected Pid<A>, found Pid<A | B>",
        "expected Pid<A>, found Pid<B>",
    ]
