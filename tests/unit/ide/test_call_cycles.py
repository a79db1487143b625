"""Every spelling of a call gets the same diagnostics from the checks that follow calls."""

import pytest

from meshc.tools.ide.call_deadlocks import call_cycle_hints
from tests.unit.ide.analysed_projects import WorkspaceFactory

HELPERS = """
fn apply(f) = f()
fn apply_second(_first, f) = apply(f)
fn ignore(_f) = 0
fn later(me) = fn -> CALL end
fn lazily(me) = Iter.map([1], fn _ -> CALL end)
fn consume(items) = Iter.count(items)
interface Asks do
  fn ask(self, f :: Fun() -> Int) -> Int
end
impl Asks for Int do
  fn ask(self, f :: Fun() -> Int) -> Int = f()
end
"""
RUNS = [
    "CALL",
    "me |> CALLEE()",
    "me |> CALLEE",
    "List.map([me], fn k -> CALLEE(k) end)",
    "List.map([me], CALLEE)",
    "[me].map(CALLEE)",
    "[me] |> List.map(CALLEE)",
    "CALLEE |2> List.map([me])",
    "Service.attempt(fn -> CALL end)",
    "(fn -> CALL end) |> Service.attempt()",
    'Trace.span("name", fn -> CALL end)',
    "apply(fn -> CALL end)",
    "(fn -> CALL end) |> apply",
    "(fn -> CALL end) |2> apply_second(1)",
    "1.ask(fn -> CALL end)",
    "(fn -> CALL end)()",
    "later(me)()",
    "apply(later(me))",
    "0\nlet f = CALLEE\nlet g = f\nlet _ = g(me)",
    "0\nlet f = if true do fn -> 0 end else fn -> CALL end end\nlet _ = apply(f)",
    "0\nfn first() = second()\nfn second() = CALL\nlet _ = first()",
    "0\nlet run = fn f -> f() end\nlet _ = run(fn -> CALL end)",
    "lazily(me) |> Iter.take(1) |> Iter.count()",
    "consume(lazily(me))",
    "for item in lazily(me) do item end",
]
DOES_NOT_RUN = [
    "CALLEE",
    "fn -> CALL end",
    "ignore(fn -> CALL end)",
    "apply_second(fn -> CALL end, fn -> 0 end)",
    "later(me)",
    "Map.put(Map.new(), 1, fn -> CALL end)",
    "lazily(me) |> Iter.take(1)",
    "Job.async(fn -> CALL end)",
    "0\nlet f = fn -> CALL end\nlet _ = f\nlet f = fn -> 0 end\nlet _ = f()",
    "0\nlet f = fn -> CALL end\nlet _ = List.map([fn -> 0 end], fn f -> f() end)",
    "0\nfn unused() = CALL",
]
HANDLERS = "call Get() :: Int do |n| (n, n) end\ncast Run(me :: %s) do |n|\nlet _ = CODE\nn\nend"
# A program in which running CALL is a mistake, the callee, and the code of the diagnostic.
PROGRAMS = [
    (
        f"@entity service C do\nfn init(_key :: String) = 0\n{HANDLERS % 'String'}\nend",
        "C.get",
        "E0060",
    ),
    (f"service C do\nfn init() = 0\n{HANDLERS % 'Pid<C>'}\nend", "C.get", "H0003"),
    (
        "fn run(me :: Int) do\nlet _ = CODE\n0\nend\nfn get(n :: Int) = n + late\n"
        "let early = run(1)\nlet late = 1",
        "get",
        "E0004",
    ),
]


@pytest.mark.slow
@pytest.mark.parametrize("code", [*RUNS, *DOES_NOT_RUN])
def test_call_is_reported_only_if_it_runs(workspace: WorkspaceFactory, code: str) -> None:
    for program, callee, expected in PROGRAMS:
        text = (HELPERS + program).replace("CODE", code).replace("CALLEE", callee)
        analysis = workspace(text.replace("CALL", f"{callee}(me)")).analysis("main.mpl")
        assert analysis is not None
        reports = [*analysis.diagnostics, *call_cycle_hints(analysis)]
        codes = [report.code for report in reports if report.severity != "warning"]
        assert codes == ([expected] if code in RUNS else []), [r.message for r in reports]


def test_callback_is_followed_through_another_module(workspace: WorkspaceFactory) -> None:
    program = PROGRAMS[0][0].replace("CODE", "Other.apply(fn -> C.get(me) end)")
    project = workspace(f"import Other\n{program}", other="pub fn apply(f) = f()")
    analysis = project.analysis("main.mpl")
    assert analysis is not None
    assert [report.code for report in analysis.diagnostics] == ["E0060"]
