"""The definitions and uses of workflows and steps (E0073 to E0077)."""

from collections.abc import Callable
from pathlib import Path

import pytest

from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.build.pipeline import CompilationFailed
from meshc.discovery import InputFile, Inputs
from meshc.source import Source
from meshc.tools.ide.unused_names import unused_names
from meshc.tools.ide.workspace import Workspace
from meshc.tools.repl.input_parsing import is_complete
from meshc.tools.repl.session import Session
from meshc.types.terms.print import show
from meshc.types.typed import TypedModule

DEFINITIONS = "@workflow fn flow(n :: Int) = n\n@step fn act() = 1\nfn plain() = 1\n"
RUN = 'Workflow.handle("a", flow)'
DUE = "(due :: DateTime) = due"

# Each program has one error, with this code and this part of the message.
REJECTED = {
    "@step(retry: 1) fn f() = 1": "E0073 has no option `retry:`",
    "@workflow(retries: 1) fn f() = 1": "E0073 has no option `retries:`",
    "@step(rate: 1, rate: 1) fn f() = 1": "E0073 is repeated",
    "@step(retries: -1) fn f() = 1": "E0073 at least 0",
    "@step(concurrency: 0) fn f() = 1": "E0073 at least 1",
    "@step(timeout: 9223372036854775807) fn f() = 1": "E0073 at most",
    "@step(timeout: :never) fn f() = 1": "E0073 or `:infinity`",
    "@step(retries: true) fn f() = 1": "E0073 a number of retries",
    "@step(rate: 0.5) fn f() = 1": "E0073 a whole number",
    "@step(interruptible: 1) fn f() = 1": "E0073 `true` or `false`",
    "@step(period: 5) fn f() = 1": "E0073 needs `rate:` or `total_rate:`",
    "@step(per: n) fn f(n :: Int) = n": "E0073 needs `concurrency:` or `rate:`",
    "@step(total_rate: 1) fn f() = 1": "E0073 needs `per:`",
    "@step(rate: 1, per: m) fn f(n :: Int) = n": "E0073 the name of a parameter",
    '@step(rate: 1, per: "n") fn f(n :: Int) = n': "E0073 the name of a parameter",
    "@step(rate: 1, per: n) fn f(n :: Float) = n": "E0073 a `String` or an `Int`",
    '@step(on: "GPU") fn f() = 1': "E0073 must be a role",
    "@step(on: :gpu) fn f() = 1": "E0073 a role in a string",
    "let n = plain()\n@step(retries: n) fn f() = 1": "E0073 must be a constant",
    '@workflow(zone: "UTC") fn f() = 1': "E0073 needs `cron:`",
    "@workflow fn main() = ()": "E0074 on `main`",
    "@step fn f<T>(x :: T) = x": "E0074 on a generic function",
    "fn f() do\n@step fn g() = 1\ng()\nend": "E0074 on a local function",
    "fn f(0) = 1\n@step fn f(n) = n": "E0074 on a later clause",
    "@step fn flow() = 1": "E0074 only one overload of `flow`",
    "@step fn f(x) = x": "E0075 a parameter of `f` is not fully known",
    "@workflow fn f() = Ok(1)": "E0075 the result of `f` is not fully known",
    "@workflow fn f(_pid :: Pid) = 1": "E0075 contains a pid",
    "@step fn f() = fn -> 1 end": "E0075 contains a function",
    'fn of(text) = Signal.of(text)\nfn f() -> Signal<Pid> = of("a")': "E0075 value of a signal",
    "fn f() = flow(1)": "E0076 cannot be used as a function",
    "fn f() = [1].map(flow)": "E0076 cannot be used as a function",
    "fn f() = spawn(flow, 1)": "E0076 cannot be used as a function",
    'fn f() = Node.call("a", flow, 1)': "E0076 cannot be used as a function",
    "@workflow fn f() = flow(1)": "E0076 cannot be used as a function",
    "@workflow fn f() -> Int = f() + 1": "E0076 cannot be used as a function",
    "@workflow fn f() -> List<Int> = 1 :: f()": "E0076 cannot be used as a function",
    "@workflow fn f() -> Int? do\nwhile true do return f() end\nNone\nend": "E0076 cannot be used",
    "@workflow fn f() -> ()!Int do\nif true do f() end\nend": "E0076 cannot be used",
    'fn f() = Workflow.start("a", plain)': "E0076 needs the name of a `@workflow`",
    'fn f() = Workflow.handle("a", act)': "E0076 needs the name of a `@workflow`",
    'fn f(flow) = Workflow.start("a", flow, 1)': "E0076 needs the name of a `@workflow`",
    'fn f() = Workflow.start("a", flow(1))': "E0076 needs the name of a `@workflow`",
    "fn f() = Workflow.start(flow, 1)": "E0076 is the id of the run",
    "fn f() = Test.stub(plain, plain)": "E0076 needs the name of a `@step`",
    f'@workflow(cron: "0 25 * * *") fn f{DUE}': "E0077 bad hour",
    f'@workflow(cron: "0 0 */30 2 1#5") fn f{DUE}': "E0077 never fires",
    f'@workflow(cron: "0 0 * * *", zone: "Mars") fn f{DUE}': "E0077 unknown time zone",
    '@workflow(cron: "0 0 * * *") fn f() = 1': "E0077 must take one `DateTime`",
    '@workflow(cron: "0 0 * * *") fn f(due :: Int) = due': "E0077 must take one `DateTime`",
    'fn f() = Workflow.start("a", flow, "1")': "E0001 expected Int, found String",
    'fn f() -> Run<Bool> = Workflow.start("a", flow, 1)': "E0001 found Run<Int>",
    'fn f() = Workflow.start("a", flow)': "E0003 expected 1 argument",
    'fn f() = Workflow.start("a", flow, 1, after: 1)': "E0059 no option `after:`",
    'fn f() = Workflow.start("a", flow, 1, delay: 1, delay: 2)': "E0059 given twice",
    'fn f() = Workflow.start("a", flow, 1, delay: -1)': "E0073 but it is -1",
    'fn f() = Workflow.start("a", flow, 1, priority: 1000001)': "E0073 from 0 to 1000000",
    'fn f() = Workflow.start("a", flow, 1, priority: "high")': "E0001 expected Int",
    'fn f(x) = Workflow.start("a", flow, 1, tags: %{"a=b" => x})': "E0073 contain `=`",
    'fn f() = Workflow.start("a", flow, 1, tags: ["a"])': "E0001 expected Map<String, String>",
    '@step fn f() -> Int = Workflow.retry("a", delay: -1)': "E0073 but it is -1",
    '@step fn f() -> Int = Workflow.retry("a", delay: 1.5)': "E0001 expected Int",
    '@step fn f() -> Int = Workflow.retry("a", after: 1)': "E0059 no option `after:`",
    "fn f() = Workflow.runs(flow, failed: true)": "E0003 expected 2 arguments, found 1",
    "fn f() = Workflow.count()": "E0003 expected 1 argument",
    "fn f() = Workflow.count(plain)": "E0076 needs the name of a `@workflow`",
    'fn f() = Workflow.count(flow, after_id: "a")': "E0059 no option `after_id:`",
    'fn f() = Workflow.runs(flow, 1, state: "blocked")': "E0001 expected RunState",
    "fn f() = Workflow.runs": "P0002 as a value",
    "@workflow fn f() = Workflow.runs(flow, 1)": "E0082 ",
    "@workflow fn f() = Workflow.count(flow)": "E0082 ",
    f"@workflow fn f() = Workflow.resume({RUN})": "E0082 ",
    "@entity service S do\nfn init() = 0\ncast Go() do |n| n end\nend\n"
    "fn f() = S.go(priority: 1)": "E0059 no option `priority:`",
    'fn f() = Workflow.schedule("a", flow, 1)': "E0077 needs the option `cron:`",
    'fn f(c) = Workflow.schedule("a", flow, 1, c)': "E0077 needs the option `cron:`",
    'fn f(z) = Workflow.schedule("a", flow, 1, cron: "0 25 * * *", zone: z)': "E0077 bad hour",
    'fn f(c) = Workflow.schedule("a", flow, 1, cron: c, zone: "Mars")': "E0077 unknown time zone",
    'fn f(c) = Workflow.schedule("a", flow, "1", cron: c)': "E0001 expected Int",
    'fn f(c) = Workflow.schedule("a", flow, 1, cron: c, delay: 1)': "E0059 no option `delay:`",
    'fn f(c) = Workflow.schedule("a", flow, 1, cron: c, priority: -1)': "E0073 but it is -1",
    'fn f() = Workflow.schedule("a", flow, 1, cron: 5)': "E0001 expected String",
    "fn f(c) = Workflow.schedule(flow, 1, cron: c)": "E0076 is the name of the schedule",
    "fn f() = Workflow.start(flow)": "E0003 at least 2 arguments",
    'fn f() = Test.stub(act, fn -> "a" end)': "E0001 found () -> String",
    f"fn f() = Workflow.await({RUN}, :never)": "E0001 expected Int, found Atom",
    "@workflow fn f() = Workflow.sleep(:infinity)": "E0001 expected Int, found Atom",
    "fn f() = Workflow.start": "P0002 as a value",
    f'fn f() = Workflow.signal({RUN}, Signal.of("a"), 1, id: 1)': "E0001 expected String",
    f'fn f() = Workflow.signal({RUN}, Signal.of("a"), 1, key: "a")': "E0059 no option `key:`",
    'let s = Signal.of("a")': "E0006 the values of this signal",
    'let s = Stream.of("a")': "E0006 the values of this stream",
    'fn f() -> Stream<Pid> = Stream.of("a")': "E0075 value of a stream",
    'fn main() = Workflow.emit(Stream.of("a"), 1)': "E0083 only in a workflow or a step",
}


@pytest.mark.parametrize("text", REJECTED)
def test_invalid_definition_or_use_has_one_error(check: Callable, text: str) -> None:
    code, _, message = REJECTED[text].partition(" ")
    (error,) = [d for d in check(DEFINITIONS + text).diagnostics if d.severity == "error"]
    assert error.code == code
    assert message in error.message


def test_typed_module_lists_workflows_steps_and_signals(check: Callable) -> None:
    checked = check(
        "let SECOND = 1000\n"
        "@step(timeout: 2 * SECOND - 1, interruptible: false) fn a(_run :: Run<Int>) = 1\n"
        "fn a() = 2\n"
        '@step(timeout: :infinity) fn b() = panic("no")\n'
        '@workflow(cron: "0 14 * * *") fn c(due :: DateTime) = c(due)\n'
        'fn approval() -> Signal<Bool> = "approval" |> Signal.of\n'
        "fn named(text) -> Signal<Int> = Signal.of(text)\n"
    )
    assert checked.report() == ""
    typed: TypedModule = checked.typed
    assert [(f.stored_name, f.options) for f in (*typed.steps, *typed.workflows)] == [
        ("Main.a", {"timeout": 1999, "interruptible": False}),
        ("Main.b", {"timeout": None}),
        ("Main.c", {"cron": "0 14 * * *"}),
    ]
    assert show(typed.workflows[0].type) == "(DateTime) -> ()"
    assert [(signal.text, show(signal.type)) for signal in typed.signals] == [("approval", "Bool")]


def inputs_of(files: dict[str, str]) -> Inputs:
    return Inputs(
        "", False, None, [InputFile(p, p, text.encode()) for p, text in sorted(files.items())]
    )


PROJECT = {
    "jobs.mpl": "@workflow pub fn job() = 1\npub fn plain() = 1\n",
    "main.mpl": "import Jobs\nstruct Note do\n text :: String\nend\n"
    'fn note() -> Signal<Note> = Signal.of("note")\n@workflow fn local() = 1\n'
    'fn main() do\n Workflow.start("a", Jobs.job)\n Workflow.start("a", local)\n'
    " Jobs.plain()\nend\n",
}
EDITS = [
    ("jobs.mpl", "@workflow ", "", ["E0076"]),
    ("jobs.mpl", "pub fn plain", "@workflow pub fn plain", ["E0076"]),
    ("main.mpl", "@workflow ", "", ["E0076"]),
    ("main.mpl", "text :: String", "text :: Pid", ["E0075"]),
    ("main.mpl", "local() = 1", "local() = 2", []),
]


@pytest.mark.slow
def test_build_cache_and_workspace_notice_a_changed_decorator(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    workspace = Workspace(inputs_of(PROJECT))

    def check(path: str, text: str, expected: list[str]) -> None:
        built = []
        try:
            Build(inputs_of({**PROJECT, path: text}), ModuleStore()).check()
        except CompilationFailed as failure:
            built = failure.diagnostics
        workspace.change(path, path, text)
        main = workspace.analyses()["main.mpl"]
        assert [d.code for d in built] == [d.code for d in main.diagnostics] == expected
        assert [signal.text for signal in main.typed.signals] == ["note"]

    for path, old, new, codes in EDITS:
        check(path, PROJECT[path], [])
        check(path, PROJECT[path].replace(old, new, 1), codes)
        workspace.change(path, path, PROJECT[path])


def test_unused_step_gets_a_hint_but_a_workflow_and_an_option_do_not() -> None:
    text = "let N = 1\n@step(retries: N) fn idle() = 1\n@workflow fn old() = 1\nfn main() = ()"
    analysis = Workspace(inputs_of({"main.mpl": text})).analyses()["main.mpl"]
    assert [text[slice(*hint.span)] for hint in unused_names(analysis)] == ["idle"]


def test_repl_accepts_a_step_and_rejects_a_workflow() -> None:
    session = Session()

    def enter(text: str) -> None:
        source = Source("<repl>", text)
        session.accept(session.prepare(source, *session.parts(source)))

    assert not is_complete("@step(retries: 1, rate: 2)\n")
    enter("@step(retries: 1, rate: 2)\nfn act() = 1")
    enter("act() + 1")
    with pytest.raises(CompilationFailed) as failure:
        enter("@workflow fn flow() = act()")
    assert [error.code for error in failure.value.diagnostics] == ["E0074"]
