"""Effect analysis: suspending functions, brief handlers and portable functions."""

import pytest

from meshc.effects import Effects, analyse, bound_to_processes
from meshc.modules.scope import ModuleScope
from meshc.source import Source
from meshc.syntax import parse
from meshc.types import infer
from meshrt.library.functions import LIBRARY
from meshrt.library.portable_stdlib import PORTABLE_MODULES
from meshrt.std import load


def effects_of(text: str) -> Effects:
    source = Source("test.mpl", text)
    module, problems = parse(source)
    assert problems == []
    typed, findings = infer(ModuleScope("Main", source, module, entry=True), {})
    assert [f for f in findings if f.severity == "error"] == []
    return analyse([typed])


def suspending(text: str) -> set[str]:
    return {u[1] for u in effects_of(text).suspending if isinstance(u, tuple)}


@pytest.mark.parametrize(
    ("text", "names"),
    [
        ("fn f(n) = n + 1\nfn main() do f(1) end", set()),
        ("fn f() = Timer.sleep(1)\nfn g() = f()\nfn main() do 1 end", {"f", "g"}),
        ("actor a() do receive do n -> n end end\nfn main() do spawn(a) end", {"a"}),
        ('actor a() do println("x") end\nfn main() do spawn(a) end', set()),
        # Mutually recursive functions either all suspend or none does.
        (
            "fn f(n) = if n == 0 do Timer.sleep(1) else g(n - 1) end\n"
            "fn g(n) = f(n)\nfn h(n) = if n == 0 do 1 else h(n - 1) end\nfn main() do 1 end",
            {"f", "g"},
        ),
        # Creating a suspending closure does not suspend.
        ("fn f() = fn -> Timer.sleep(1) end\nfn main() do 1 end", set()),
        # A callback of the standard library is part of its caller, and no other call reaches it.
        (
            "fn f(xs :: List<Int>) = xs.map(fn x -> Timer.sleep(x) end)\n"
            "fn run(g) = g(1)\nfn main() do 1 end",
            {"f"},
        ),
        (
            "fn wait(ms) = Timer.sleep(ms)\nfn f(xs :: List<Int>) = xs.map(wait)\n"
            "fn run(g) = g(1)\nfn main() do 1 end",
            {"wait", "f"},
        ),
        # An indirect call cannot reach a function value of another type.
        (
            "fn count(g :: Fun(Int) -> Int) = g(1)\nfn pause(g :: Fun(Int) -> ()) = g(1)\n"
            "fn main() do pause(fn ms -> Timer.sleep(ms) end) end",
            {"pause", "main"},
        ),
        # An indirect call may suspend if any function value of a matching type may.
        (
            "fn run(f) = f()\nfn other(f) = f(1)\nfn main() do run(fn -> Timer.sleep(1) end) end",
            {"run", "main"},
        ),
        # The piped value counts as an argument of the call.
        ("fn f(n) = n |> Timer.sleep\nfn main() do 1 end", {"f"}),
        # Nested functions are analysed separately from the enclosing function.
        (
            "fn f() do\n  fn inner() = Timer.sleep(1)\n  1\nend\n"
            "fn g() do\n  fn inner() = Timer.sleep(1)\n  inner()\nend\nfn main() do 1 end",
            {"g"},
        ),
    ],
)
def test_suspending_functions_are_detected(text: str, names: set[str]) -> None:
    assert suspending(text) == names


@pytest.mark.parametrize(
    ("text", "uses"),
    [
        ('fn main() do println("x") end', False),
        ('fn main() do println("${self()}") end', True),
        ("actor a() do 1 end\nfn main() do 1 end", True),
        ("fn main() do Timer.sleep(1) end", True),
        ("fn main() do println(Node.self()) end", True),
        ("fn main() do List.map([1], fn n -> n end) end", False),
    ],
)
def test_programs_that_need_the_scheduler_are_detected(text: str, uses: bool) -> None:
    assert effects_of(text).uses_processes is uses


@pytest.mark.parametrize(
    ("handler", "brief", "with_endless"),
    [
        ('call Act(a) do |n| (n, "${a}") end', True, False),
        ('call Act(a :: Box) do |n| (n, "${a}") end', True, False),
        ('call Act(a :: List<Box>) do |n| (n, "${a}") end', True, False),
        ("call Act(a, b) do |n| (n, a == b) end", True, False),
        ("call Act(a) do |n| (n, List.length([a])) end", True, False),
        ('call Act(a :: Int) do |n| (n + a, "${a} ${n}") end', True, True),
        ('call Act(a :: String) do |n| (n, a == "x") end', True, True),
    ],
)
def test_trait_methods_called_by_the_stdlib_affect_whether_a_handler_is_brief(
    handler: str, brief: bool, with_endless: bool
) -> None:
    for body, expected in (("7", brief), ("spin(self.n)", with_endless)):
        effects = effects_of(f"""
struct Box do
  n :: Int
end deriving(Debug)
fn spin(n :: Int) -> Int = spin(n + 1)
impl Display for Box do
  fn to_string(self) -> String do "${{{body}}}" end
end
service T do
  {handler}
end
fn main() do T.start() end
""")
        assert bool(effects.inline_handlers) is expected, body


@pytest.mark.parametrize(
    ("body", "brief"),
    [
        ("(n, n + 1)", True),
        ('if n > 0 do (n, helper(n)) else (0, String.length("${n}")) end', True),
        ("case [1] do\n [] -> (n, 0)\n x :: _ -> (n, x)\n end", True),
        ("let pid = self()\n send(pid, 1)\n (n, 0)", True),
        ("for i in 0..3 do i end\n (n, 0)", False),
        ("while false do 1 end\n (n, 0)", False),
        ("Timer.sleep(1)\n (n, 0)", False),
        ("(n, endless(n))", False),
        ("(n, mutual(n))", False),
        ("(n, loops(n))", False),
        ("(n, List.length(List.map([1], fn x -> x end)))", False),
        ("(n, List.length(List.map([1], helper)))", False),
        ("let f = helper\n (n, f(n))", False),
        ("(n, S.get(S.start()))", False),
        ("link(self())\n (n, 0)", False),
        ('Process.exit(self(), "x")\n (n, 0)', False),
    ],
)
def test_handler_is_brief_only_if_it_cannot_loop_or_suspend(body: str, brief: bool) -> None:
    effects = effects_of(f"""
fn helper(n :: Int) -> Int = n * 2
fn endless(n :: Int) -> Int = if n == 0 do 0 else endless(n - 1) end
fn mutual(n :: Int) -> Int = if n == 0 do 0 else other(n - 1) end
fn other(n :: Int) -> Int = mutual(n)
fn loops(n :: Int) -> Int do
  for i in 0..n do i end
  n
end
service S do
  call Get() :: Int do |n|
    (n, n)
  end
end
service T do
  call Act() :: Int do |n|
    {body}
  end
end
fn main() do T.start() end
""")
    names = {handler.name for handler in effects.inline_handlers}
    assert names == ({"Get", "Act"} if brief else {"Get"})


def portable(text: str) -> set[str]:
    """Add a `main` that starts a job, and return the names of the other portable functions."""
    found = effects_of(
        f'{text}\nfn main() do\n  println("${{Job.await(Job.async(fn -> 1 end))}}")\nend'
    )
    assert found.portable
    return {u[1] for u in found.portable if isinstance(u, tuple) and u[1] != "main"}


@pytest.mark.parametrize(
    ("text", "names"),
    [
        ("fn f(n) = n + 1\nfn g(n) = f(n) * 2", {"f", "g"}),
        ('fn f() = println("x")\nfn g() = f()\nfn h() = 1', {"h"}),
        # Referring to `println` prints nothing, but the function value might be called later.
        ("fn f() = println\nfn g() = fn n -> println(n) end\nfn h() = fn n -> n end", {"h"}),
        ("fn f(xs) = List.map(xs, println)\nfn g(xs) = List.map(xs, Int.to_string)", {"g"}),
        ('fn f() = File.read("x")\nfn g() = File.write("x", "")', {"f"}),
        (
            "fn f() = DateTime.utc_now()\nfn g() = Timer.sleep(1)\nfn h() = Random.int(0..2)",
            {"f", "h"},
        ),
        ("fn f(pid :: Pid) = send(pid, 1)\nfn g() = Process.self()\nfn h(n) = exit(n)", set()),
        # A function argument is checked when it is passed, not where it is called.
        ("fn f(g, n) = g(n)", {"f"}),
        # Mutual recursion.
        ("fn f(n) = if n == 0 do 0 else g(n - 1) end\nfn g(n) = f(n)", {"f", "g"}),
        ("fn f(n) = if n == 0 do exit(0) else g(n - 1) end\nfn g(n) = f(n)", set()),
        # The standard library may call `to_string` wherever a value of this type can occur.
        (
            "struct A do\n  n :: Int\nend\n"
            "impl Display for A do\n  fn to_string(self) do\n"
            '    println("seen")\n    "A"\n  end\nend\n'
            'fn f(x) = "${x}"\nfn g(n :: Int) = n + 1',
            {"g"},
        ),
    ],
)
def test_portable_functions_are_detected(text: str, names: set[str]) -> None:
    assert portable(text) == names


@pytest.mark.parametrize(
    ("text", "names"),
    [
        ('fn f(n) = n + 1\nfn g(n) = println("${f(n)}")', set()),
        ("fn f(pid :: Pid) = send(pid, 1)\nfn g() = f(Process.self())\nfn h(n) = n", {"f", "g"}),
        ("fn f() = Timer.sleep(1)\nfn g(n) = n", {"f"}),
        # Code that refers to a function may also call it.
        (
            "fn f(n) = Timer.sleep(n)\nfn g(xs) = List.map(xs, f)\nfn h(xs) = List.length(xs)",
            {"f", "g"},
        ),
        # An indirect call may reach any function value of the same arity.
        ("fn f() = fn n -> Timer.sleep(n) end\nfn g(h) = h(1)\nfn i(h) = h(1, 2)", {"f", "g"}),
    ],
)
def test_functions_that_need_a_process_are_detected(text: str, names: set[str]) -> None:
    effects = effects_of(text)
    found = bound_to_processes(list(effects.modules.values()), effects)
    assert {unit[1] for unit in found if isinstance(unit, tuple)} == names


def test_portability_is_not_analysed_without_jobs() -> None:
    assert effects_of("fn f(n) = n + 1\nfn main() do f(1) end").portable == set()


# The modules that depend on the main OS process: they print, wait, use connections or exit.
LOCAL_MODULES = frozenset(
    {
        *("Command", "Continuity", "Entity", "Expr", "Global", "Group", "HTTP", "Http", "IO"),
        *("Job", "Lease", "Log", "Migration", "Name", "Node", "Orm", "Pg", "Pool", "Process"),
        *("Query", "Repo", "Request", "Response", "Service", "Sqlite", "Supervisor", "Test"),
        *("Health", "Metric", "Signal", "Sim", "Singleton", "Stream", "Timer", "Trace"),
        *("Channel", "Monotonic", "Tcp", "Watch", "Workflow", "Ws", "WsClient"),
    }
)


def test_every_stdlib_module_is_either_portable_or_local() -> None:
    load()
    # Exclude the module that benchmarks register when other tests import them.
    own = [
        name for name, function in LIBRARY.items() if function.python_module.startswith("meshrt.")
    ]
    modules = {name.rpartition(".")[0] for name in own} - {""}
    assert modules == PORTABLE_MODULES | LOCAL_MODULES
    assert not PORTABLE_MODULES & LOCAL_MODULES
