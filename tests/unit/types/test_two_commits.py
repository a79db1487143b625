"""The warning for a handler that changes its own state, and another entity by a call (W0019)."""

import pytest

from meshc.discovery import InputFile, Inputs
from meshc.tools.ide.workspace import Workspace
from tests.unit.types.entity_sources import GET, PUT, Check, entity

ADD = "call Add(k :: Int) :: Int do |n| (n + k, n) end"
CALL = 'A.add("k", 1, id: "i")'
FUNCTIONS = """
fn add(key) = A.add(key, 1, id: "i")
fn retry(f) = f()
fn same(n) = n
fn pair(reply, n) = (n, reply)
fn keep(n, k) = if k > 0 do keep(n, k - 1) else n end
fn grow(n, k) = if k > 0 do grow(n + 1, k - 1) else n end
fn swap(a, b, k) = if k > 0 do swap(b, a, k - 1) else a end
fn checked(n) = if n < 0 do panic("negative") else n end
fn finish() = Service.delete()
"""
KEEPING = [
    ("0", "(n, n + k)"),
    ("0", "let old = n\nlet n = n + 1\n(old, n)"),
    ("0", "let (reply, state) = (k, n)\n(state, reply)"),
    ("0", "case n do\n0 -> (0, 0)\nm -> (m, 1)\nend"),
    ("0", "case (k, n) do\n(0, m) -> (m, 0)\n(m, _) -> (n, m)\nend"),
    ("Some(0)", "case n do\nNone -> (None, 0)\nSome(m) -> (n, m)\nend"),
    ("0", "if k > 0 do\nreturn (n, 0)\nend\n(n, 1)"),
    ("0", "(same(n), 0)"),
    ("0", "k |> pair(n)"),
    ("0", "(keep(n, k), 0)"),
    ("0", "(checked(n), 0)"),
]
CHANGING = [
    ("0", "(k, n)"),
    ("0", "(0, n)"),
    ("0", "let n = n + 1\n(n, n)"),
    ("0", "let (n, reply) = (k, n)\n(n, reply)"),
    ("0", "case k do\n0 -> (0, 0)\n_ -> (n, 1)\nend"),
    ("Some(0)", "case n do\nNone -> (n, 0)\nSome(m) -> (None, m)\nend"),
    ("0", "for n in [k] do\nreturn (n, 0)\nend\n(n, 0)"),
    ("0", "if k > 0 do\nreturn (n + 1, 0)\nend\n(n, 1)"),
    ("0", "(Math.max(n, k), 0)"),
    ("0", "pair(n, k)"),
    ("0", "(grow(n, k), 0)"),
    ("0", "(swap(n, 0, k), 0)"),
    ("0", "finish()\n(n, 0)"),
]


def with_body(name: str, body: str, initial: str = "0") -> str:
    handler = f"call DoIt(k :: Int) :: Int do |n|\n{body}\nend"
    return entity(handler, name=name, init=f"fn init(_key :: String) = {initial}")


def count(check: Check, *entities: str) -> int:
    codes = check(entity(GET, PUT, ADD) + "".join(entities) + FUNCTIONS).codes
    assert set(codes) <= {"W0019"}
    return len(codes)


@pytest.mark.parametrize(
    ("code", "warnings"),
    [
        (CALL, 1),
        (f"{CALL} + {CALL}", 1),
        ('"k" |> A.add(1, id: "i")', 1),
        ('add("k")', 1),
        ('Job.map(["k"], add)', 1),
        (f"retry(fn -> {CALL} end)", 1),
        (f"Service.attempt(fn -> {CALL} end)", 1),
        ('A.get("k")', 0),
        ('A.get("k", id: "i")', 0),
        ('A.put("k", 1)', 0),
    ],
)
def test_only_a_changing_call_warns_in_any_spelling(check: Check, code: str, warnings: int) -> None:
    assert count(check, with_body("B", f"let _ = {code}\n(n + 1, 0)")) == warnings


@pytest.mark.parametrize(("initial", "body"), KEEPING + CHANGING)
def test_both_handlers_must_change_their_states(check: Check, initial: str, body: str) -> None:
    expected = (initial, body) in CHANGING
    assert count(check, with_body("B", f"let _ = {CALL}\n{body}", initial)) == expected
    caller = with_body("C", '(n + 1, B.do_it("k", 1, id: "i"))')
    assert count(check, with_body("B", body, initial), caller) == expected


@pytest.mark.parametrize("code", ['A.put("k", 1)', CALL])
def test_callee_that_only_passes_a_change_on_counts(check: Check, code: str) -> None:
    relay = with_body("B", f"let _ = {code}\n(n, 0)")
    assert count(check, relay) == 0
    assert count(check, relay, with_body("C", '(n + 1, B.do_it("k", 1, id: "i"))')) == 1


@pytest.mark.parametrize(
    ("body", "warnings"),
    [
        ('if k > 0 do (n, add("k")) else (n + 1, 0) end', 0),
        ('if k > 0 do\nreturn (n + 1, 0)\nend\n(n, add("k"))', 0),
        ('if k > 0 do\nreturn (n, add("k"))\nend\n(n + 1, 0)', 0),
        ('if add("k") > 0 do (n, 0) else (n + 1, 0) end', 1),
        ('let m = if k > 0 do add("k") else 0 end\n(n + 1, m)', 1),
        ('if k > 0 do (n, add("k")) else (n + 1, add("l")) end', 1),
        ('for i in 0..k do\nif i > 0 do\nreturn (n + 1, 0)\nend\nadd("k")\nend\n(n, 0)', 1),
    ],
)
def test_one_run_must_make_both_changes(check: Check, body: str, warnings: int) -> None:
    assert count(check, with_body("B", body)) == warnings


def test_cast_handler_warns_too(check: Check) -> None:
    assert count(check, entity(f"cast Run() do |n| n + {CALL} end", name="B")) == 1
    assert count(check, entity(f"cast Run() do |n|\nlet _ = {CALL}\nn\nend", name="B")) == 0


def test_workflow_can_make_both_changes(check: Check) -> None:
    workflow = '@workflow fn both() -> Int = B.add("k", A.add("k", 1))\n'
    assert count(check, entity(ADD, name="B"), workflow) == 0


def test_call_that_is_an_error_gets_no_warning(check: Check) -> None:
    assert check(entity(ADD) + with_body("B", '(n + 1, A.add("k", 1))')).codes == ["E0061"]
    assert check(entity(ADD, f"cast Run() do |n| n + {CALL} end")).codes == ["E0060"]


def test_editor_follows_edits_of_bodies_in_other_modules() -> None:
    texts = {
        "a.mpl": entity(GET, ADD),
        "helper.mpl": f"from A import A\npub fn ask() = {CALL}\npub fn next(n :: Int) = n + 1\n",
        "main.mpl": "import Helper\nfn main() = 1\n"
        + with_body("B", "(Helper.next(n), Helper.ask())"),
    }
    files = [InputFile(name, name, text.encode()) for name, text in texts.items()]
    workspace = Workspace(Inputs("project", False, None, files))

    def codes_after(name: str, old: str = "", new: str = "") -> list[str]:
        workspace.change(name, name, texts[name].replace(old, new))
        return [each.code for each in workspace.analyses()["main.mpl"].diagnostics]

    assert codes_after("a.mpl") == ["W0019"]
    assert codes_after("a.mpl", "n + k", "n") == []
    assert codes_after("a.mpl") == ["W0019"]
    assert codes_after("helper.mpl", "n + 1", "n") == []
    assert codes_after("helper.mpl") == ["W0019"]
