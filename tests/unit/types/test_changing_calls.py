"""Calls from a handler or a step that change an entity without a fitting `id:` or key."""

import pytest

from meshc.build.pipeline import analyse_program
from meshc.discovery import InputFile, Inputs
from meshc.tools.ide.workspace import Workspace
from tests.support.builds import inputs_of
from tests.unit.types.entity_sources import GET, PUT, Check, entity, running

ADD = "call Add(k :: Int) :: Int do |n| (n + k, n) end"
HELPERS = """
fn add(key) = A.add(key, 1)
fn add_once(key) = A.add(key, 1, id: "i")
fn retry(f) = f()
"""


def calling(code: str) -> str:
    return entity(GET, PUT, ADD) + entity(running(code), name="B") + HELPERS


def errors(check: Check, text: str) -> list[str]:
    return [code for code in check(text).codes if code[0] != "W"]


@pytest.mark.parametrize(
    "code",
    [
        'A.add("k", 1)',
        'A.add("k", 1, timeout: 5)',
        '"k" |> A.add(1)',
        '1 |2> A.add("k")',
        'A.add("k", A.add("k", 1), id: "i")',
        'add("k")',
        'List.map(["k"], add)',
        'List.reduce([1], 0, fn _, k -> A.add("k", k) end)',
        'Service.attempt(fn -> A.add("k", 1) end)',
        'Job.async(fn -> A.add("k", 1) end)',
        'Job.map(["k"], add)',
        'spawn(fn -> add("k") end)',
        'retry(fn -> A.add("k", 1) end)',
        '0\nlet f = A.add\nlet _ = f("k", 1)',
    ],
)
def test_changing_call_is_rejected_in_any_spelling(check: Check, code: str) -> None:
    assert errors(check, calling(code)) == ["E0061"]


@pytest.mark.parametrize(
    "code",
    ['A.get("k")', 'A.put("k", 1)', '"k" |> A.add(1, id: "i")', 'Job.map(["k"], add_once)'],
)
def test_read_cast_and_call_with_id_are_accepted(check: Check, code: str) -> None:
    assert errors(check, calling(code)) == []


@pytest.mark.parametrize(
    ("code", "count"),
    [
        ('A.add("k", 1)', 1),
        ('A.put("k", 1)', 1),
        ('Job.map(["k"], add)', 1),
        ('A.get("k")', 0),
        ('A.put("k", 1, id: "i")', 0),
        ('add_once("k")', 0),
    ],
)
def test_change_without_id_in_a_step_gets_one_warning(check: Check, code: str, count: int) -> None:
    steps = f"@step fn inner() do\nlet _ = {code}\nend\n@step fn outer() = inner()\n"
    assert check(entity(GET, PUT, ADD) + HELPERS + steps).codes == ["W0011"] * count


@pytest.mark.parametrize(
    ("code", "count"),
    [
        ("Workflow.signal(run, go(), 1)", 1),
        ('Workflow.signal(run, go(), 1, id: "i")', 0),
        ('run |> Workflow.signal(go(), 1, id: "i")', 0),
        ('Workflow.start("r", flow)', 0),
        ("Workflow.cancel(run)", 0),
    ],
)
def test_only_a_signal_to_a_run_needs_an_id_in_a_step(check: Check, code: str, count: int) -> None:
    definitions = 'fn go() -> Signal<Int> = Signal.of("go")\n@workflow fn flow() = 1\n'
    step = f"@step fn work(run :: Run<Int>) do\nlet _ = {code}\nend\n"
    assert check(definitions + step).codes == ["W0011"] * count


STREAMING = """
@python("model.stream") fn stream() -> Iter<Int>
@python("model.ask") fn ask(n :: Int) -> Int
fn put(n) = A.put("k", n)
fn now() = Timer.now_ms()
@step fn work(n :: Int, ns :: List<Int>) do
let _ = (n, ns)
CODE
()
end
"""


def advice(check: Check, code: str) -> list[str]:
    """Return the help of each W0011 for a step with this code."""
    found = check(entity(GET, PUT) + STREAMING.replace("CODE", code)).diagnostics
    assert {diagnostic.code for diagnostic in found} <= {"W0011"}
    return [diagnostic.helps[0] for diagnostic in found]


@pytest.mark.parametrize(
    "code",
    [
        'A.put("k", n)',
        "let m = n + ns.length()\nput(m * 2)",
        "A.put(Workflow.id(), 1)",
        'let _ = ask(n)\nn |2> A.put("k")',
        "for _ in ns do put(n) end",
    ],
)
def test_id_is_advised_if_each_attempt_passes_the_same_arguments(check: Check, code: str) -> None:
    (help_,) = advice(check, code)
    assert "`id: " in help_


@pytest.mark.parametrize(
    "code",
    [
        "put(ask(n))",
        "put(n)\nput(now())",
        "let m = Random.int(0..9)\nput(m + 1)",
        'A.put("k", A.get("k"))',
        "A.put(Crypto.uuid4(), 1)",
        'A.put("k", 1, after: ask(n))',
        "for token in stream() do put(token) end",
        "let _ = stream().map(put).count()",
        'let _ = stream().map(fn token -> A.put("k", token) end).count()',
        "let (m, _) = (ask(n), 0)\nput(m)",
        'let f = A.put\nf("k", ask(n))',
        # None of these arguments identifies the attempt.
        "put(ask(Workflow.attempt_number()))",
        "let time = Timer.now_ms()\nfor _ in ns do put(time) end",
        "for _ in stream() do put(Timer.now_ms()) end",
        'let time = Timer.now_ms()\nfor _ in stream() do println("${time}") end\nput(time)',
    ],
)
def test_id_is_not_advised_if_the_arguments_can_differ(check: Check, code: str) -> None:
    (help_,) = advice(check, code)
    assert "id:" not in help_ and "Workflow.attempt_number()" in help_


@pytest.mark.parametrize(
    "code",
    [
        'A.put("k", Workflow.attempt_number())',
        "let attempt = Workflow.attempt_number()\nfor m in stream() do put(attempt * 100 + m) end",
        "let time = Timer.now_ms()\nfor (_, _) in stream().enumerate() do put(time) end",
        "let mark = Random.int(0..9999)\nlet _ = stream().map(fn _ -> put(mark) end).count()",
    ],
)
def test_request_that_identifies_its_attempt_gets_no_warning(check: Check, code: str) -> None:
    assert advice(check, code) == []


KEY = "Workflow.idempotency_key()"


@pytest.mark.parametrize(
    ("code", "count"),
    [
        ("for n in ns do pay(n) end", 1),
        ("ns.map(pay)", 1),
        (f"let _ = ns |> Job.map(fn _ -> println({KEY}) end)", 1),
        ("pay(0)\nwhile ns.length() > 0 do pay(1) end", 1),
        ("pay_all(ns)", 1),
        ("pay(0)", 0),
        (f"[{KEY}].map(println)", 0),
        ("let _ = Job.async(fn -> pay(0) end)", 0),
        (f"let key = {KEY}\nfor _ in ns do println(key) end", 0),
        ('for n in ns do Workflow.idempotency_key("${n}") end', 0),
        (f'for n in ns do "${{{KEY}}}-${{n}}" end', 0),
        (f'for n in ns do {KEY} <> "${{n}}" end', 0),
        (f'for n in ns do A.add("${{n}}", 1, id: {KEY}) end', 0),
    ],
)
def test_loop_with_one_key_gets_a_warning(check: Check, code: str, count: int) -> None:
    program = f"""
fn pay(_n :: Int) = println({KEY})
fn pay_all(ns :: List<Int>) -> () do
  if ns.length() > 0 do
    pay(ns[0])
    pay_all(ns.drop(1))
  end
end
@step fn work(ns :: List<Int>) do
let _ = ns
{code}
()
end
"""
    assert check(entity(ADD) + program).codes == ["W0013"] * count


def test_change_in_a_later_clause_of_a_step_gets_a_warning(check: Check) -> None:
    step = '@step fn work(0) = 0\nfn work(n) = A.add("k", n)\n'
    assert check(entity(ADD) + step).codes == ["W0011"]


FUNCTIONS = """
struct S do
n :: Int
end
fn same(n) = n
fn next(n) = n + 1
fn step(n) = (n + 1, n)
fn spin(n) = if n > 0 do spin(n) else n end
fn run(n, commit) = if commit do (n + 1, n) else (n, n) end
fn arm() = A.touch("k", after: 1)
fn arm_if(flag) = if flag do A.touch("k", after: 1) end
"""


def callee(initial: str, body: str) -> str:
    """Return a program in which `B` calls a handler with this body."""
    members = f"call DoIt(k :: Int) :: Int do |n|\n{body}\nend", "cast Touch() do |n| n end"
    first = entity(*members, init=f"fn init(_key :: String) = {initial}")
    return first + entity(running('A.do_it("k", 1)'), name="B") + FUNCTIONS


@pytest.mark.parametrize(
    ("initial", "body"),
    [
        ("0", "(k, n)"),
        ("0", "(-n, n)"),
        ("0", "let n = n + 1\n(n, n)"),
        ("0", "let result = (n * 2, n)\nresult"),
        ("0", "if k > n do (n, 0) else (n - k, 1) end"),
        ("0", "if k > 0 do\nreturn (n + 1, 0)\nend\n(n, n)"),
        ("0", "(if k > 0 do n + 1 else n end, 0)"),
        ("0", "(n |> next, n)"),
        ("0", "step(n)"),
        ("S { n: 0 }", "(%{n | n: k}, 0)"),
        ("Some(0)", "(Some(k), 0)"),
        ("[0]", "([k], 0)"),
        ("[0]", "(n.append(k), 0)"),
        ("%{0 => 0}", "(n |> Map.put(k, k), 0)"),
        ("0", 'A.touch("k")\n(n, n)'),
        ("0", "arm()\n(n, n)"),
        ("0", "if k > 0 do\nService.delete()\nend\n(n, n)"),
        ("0", 'Service.cancel("t")\n(n, n)'),
        ("0", 'Group.publish(Group.of("g"), k)\n(n, n)'),
    ],
)
def test_evident_change_is_rejected(check: Check, initial: str, body: str) -> None:
    assert errors(check, callee(initial, body)) == ["E0061"]


@pytest.mark.parametrize(
    ("initial", "body"),
    [
        ("0", "(n, n + k)"),
        ("0", "let k = n\n(k, k + 1)"),
        ("0", "let old = n\nlet n = n + 1\n(old, n)"),
        ("0", "if k > 0 do\nlet n = n + 1\nprintln(n.to_string())\nend\n(n, 0)"),
        ("0", "let (k, _) = (n, 1)\n(k, 0)"),
        ("0", "case n do\n0 -> (0, 0)\n-1 -> (-1, 0)\nk -> (k, 1)\nend"),
        ("0", "for k in [n] do\nreturn (k, 0)\nend\n(n, 0)"),
        ("0", "let f = fn x do\nreturn (x + 1, 0)\nend\n(n, Tuple.first(f(n)))"),
        ("[0]", "if n == [] do ([], 0) else (n, 1) end"),
        ("0", "(Math.max(n, 0), 0)"),
        ("0", "(same(n), 0)"),
        ("0", "(spin(n), 0)"),
        ("0", "run(n, false)"),
        ("0", "arm_if(false)\n(n, n)"),
        ("0", 'Job.async(fn -> A.touch("k") end)\n(n, n)'),
    ],
)
def test_handler_that_may_only_read_is_accepted(check: Check, initial: str, body: str) -> None:
    assert errors(check, callee(initial, body)) == []


def test_id_that_is_an_entry_of_a_map_argument_does_not_count(check: Check) -> None:
    tag = "call Tag(_tags :: Map<String, String>) :: Int do |n| (n + 1, n) end"
    caller = entity(running('A.tag("k", id: "i")'), name="B")
    assert errors(check, entity(tag) + caller) == ["E0061"]


def test_call_that_breaks_another_rule_has_only_that_error(check: Check) -> None:
    assert errors(check, entity(ADD, running('A.add("k", 1)'))) == ["E0060"]
    caller = entity(name="B", init='fn init() = A.add("k", 1)')
    assert errors(check, entity(ADD) + caller) == ["E0058"]


def test_workspace_follows_edits_of_bodies_in_other_modules() -> None:
    texts = {
        "a.mpl": entity(GET, ADD),
        "helper.mpl": 'from A import A\npub fn ask() = A.get("k")\n',
        "main.mpl": "import Helper\n" + entity(running("Helper.ask()"), name="B") + "fn main() = 1",
    }
    files = [InputFile(name, name, text.encode()) for name, text in texts.items()]
    workspace = Workspace(Inputs("project", False, None, files))

    def labels_after(name: str, old: str = "", new: str = "") -> list[str]:
        workspace.change(name, name, texts[name].replace(old, new))
        found = workspace.analyses()["main.mpl"].diagnostics
        return [f"{label.source.path}: {label.text}" for each in found for label in each.labels]

    assert labels_after("a.mpl") == []
    assert labels_after("a.mpl", "(n, n)", "(n + 1, n)") == [
        "helper.mpl: this call has no `id:`",
        "a.mpl: `Get` returns a new state here",
    ]
    assert labels_after("a.mpl") == []
    assert labels_after("helper.mpl", 'get("k")', 'add("k", 1)') != []


@pytest.mark.parametrize(
    ("value", "unrepeatable"),
    [("Crypto.uuid4()", ("init",)), ("now()", ("init",)), ("Crypto.sha256(key)", ())],
)
def test_init_that_is_random_or_reads_the_clock_is_unrepeatable(
    value: str, unrepeatable: tuple[str, ...]
) -> None:
    source = f"""
fn now() = DateTime.utc_now()
@entity service Session do
  fn init(key :: String) = (key, {value})
  cast Keep() do |state| state end
end
fn main() = ()
"""
    (service,) = analyse_program(inputs_of({"main": source})).modules[-1].services
    assert service.entity is not None and service.entity.unrepeatable == unrepeatable
