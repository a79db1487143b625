"""Reports of bugs in the compiler. Each test plants a bug as an additional optimizer pass."""

import json
from pathlib import Path

import pytest

from meshc.build.pipeline import analyse_program, compile_program
from meshc.discovery import discover
from meshc.optimize import pipeline
from meshc.optimize.pipeline import ALL_PASSES
from meshc.reporting.reporter import internal_error_text
from meshc.types.untyped_values import has_untyped_values
from meshrt.python.exception_mapping import to_python_exception
from meshrt.system.crash.report import message_of
from meshrt.system.loading.loader import install
from tests.support.planted_pass import run_with_pass

REPORT = "this is a bug in Mesh, please report it"
NO_OPTIMIZE = "compiling with --no-optimize may avoid it"

ACTOR = """\
actor printer() do
  receive do
    text -> println(text <> "!")
  end
end
"""
TYPED = ACTOR + '\nfn main() = send(spawn(printer), "a")\n'


def miscompile(expression: str) -> str:
    """Return a pass that replaces the right operand "!" with a Python expression."""
    return (
        "if isinstance(node, ast.BinOp) and getattr(node.right, 'value', None) == '!': "
        f"node.right = ast.parse('\\n' * (node.lineno - 1) + {expression!r}, mode='eval').body"
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("expression", "exception"),
    [
        ("1", "TypeError: can only concatenate str"),
        ("text.size", "AttributeError: 'str' object has no attribute 'size'"),
        ("text[9]", "IndexError: string index out of range"),
        ("deleted", "NameError: name 'deleted' is not defined"),
    ],
)
def test_miscompiled_typed_program_reports_an_internal_error(
    tmp_path: Path, expression: str, exception: str
) -> None:
    (tmp_path / "main.mpl").write_text(TYPED)
    report = run_with_pass(miscompile(expression), tmp_path, "run", "main.mpl").stderr
    assert report.startswith(f"Mesh panic at main.mpl:3: internal error: {exception}")
    assert report.endswith(f"({REPORT}; {NO_OPTIMIZE})\n")


def test_untyped_pid_in_another_module_explains_a_type_error(tmp_path: Path) -> None:
    (tmp_path / "sender.mpl").write_text(
        "pub fn send_number(typed :: Pid<String>) do\n"
        "  let pid :: Pid = typed\n"
        "  send(pid, 1)\n"
        "end\n"
    )
    (tmp_path / "main.mpl").write_text(
        f"import Sender\n{ACTOR}fn main() = Sender.send_number(spawn(printer))\n"
    )
    report = run_with_pass("pass", tmp_path, "run", ".").stderr
    assert "a value of the wrong type: TypeError: " in report
    assert "untyped Pid" in report
    assert REPORT not in report


@pytest.mark.slow
def test_untyped_values_do_not_explain_a_name_error(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(TYPED + "pub fn tell(pid :: Pid) = send(pid, 1)\n")
    report = run_with_pass(miscompile("deleted"), tmp_path, "run", "main.mpl").stderr
    assert "internal error: NameError" in report


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        (TYPED, False),
        ("fn f(pid :: Pid<Int>) = send(pid, 1)", False),
        ("fn f(pid :: Pid) = send(pid, 1)", True),
        ("fn f(pids :: List<Pid>) = pids", True),
        ("fn f(query :: Ptr) = query", True),
        ("fn f(row :: Map<String, Any>) = row", True),
        ('fn f() = Process.whereis("a")', True),
        ('fn f() = Node.start("a@127.0.0.1:0", "cookie")', True),
        ("fn main() = send(self(), 1)", False),
        ("fn main() = send(Process.self(), 1)", True),
    ],
)
def test_untyped_values_are_detected(tmp_path: Path, source: str, expected: bool) -> None:
    (tmp_path / "main.mpl").write_text(source + "\n")
    (module,) = analyse_program(discover(str(tmp_path)), needs_main=False).modules
    assert has_untyped_values(module) == expected


def message_for(directory: Path, argument: object, disabled: frozenset[str]) -> str:
    """Return the panic message of a compiled function that gets an ill-typed argument."""
    (directory / "main.mpl").write_text('pub fn shout(s :: String) = s <> "!"\nfn main() = ()\n')
    names: dict[str, object] = {}
    exec(compile_program(discover(str(directory)), disabled)[0].codes["mesh.main"], names)
    with pytest.raises(TypeError) as caught:
        names["shout"](argument)
    return message_of(caught.value)


@pytest.fixture
def no_program() -> None:
    """Unload the Mesh modules of earlier tests, which may have untyped values."""
    install({})


@pytest.mark.usefixtures("no_program")
def test_unoptimized_code_does_not_suggest_no_optimize(tmp_path: Path) -> None:
    assert message_for(tmp_path, 1, ALL_PASSES).endswith(f"({REPORT})")
    assert NO_OPTIMIZE in message_for(tmp_path, 1, ALL_PASSES - {"ranges"})


@pytest.mark.usefixtures("no_program")
def test_mismatched_arguments_from_python_are_not_an_internal_error(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("pub fn joined(a, b) = a <> b\nfn main() = ()\n")
    names: dict[str, object] = {}
    exec(compile_program(discover(str(tmp_path)))[0].codes["mesh.main"], names)
    with pytest.raises(TypeError) as caught:
        names["joined"]("a", 1)
    message = str(to_python_exception(caught.value))
    assert "Python passes for a type parameter" in message
    assert REPORT not in message


def test_exception_of_python_code_is_not_an_internal_error(tmp_path: Path) -> None:
    class Faulty:
        def __add__(self, other: object) -> object:
            raise TypeError("my own bug")

    message = message_for(tmp_path, Faulty(), frozenset())
    assert message == f"exception in the Python module `{__name__}`: TypeError: my own bug"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("bug", "arguments", "exception"),
    [
        ("raise KeyError('x')", "run main.mpl", "KeyError: 'x'"),
        ("raise KeyError('x')", "build main.mpl --emit python", "KeyError: 'x'"),
        ("raise KeyError('x')", "test -j 2", "KeyError: 'x'"),
        ("raise OSError(9, 'x')", "run main.mpl", "OSError: [Errno 9] x"),
        # Python's `compile()` rejects the AST that this pass leaves.
        ("node.id = None", "run main.mpl", "ValueError"),
    ],
)
def test_crash_of_a_pass_suggests_no_optimize(
    tmp_path: Path, bug: str, arguments: str, exception: str
) -> None:
    (tmp_path / "main.mpl").write_text(TYPED)
    for name in "ab":
        (tmp_path / f"{name}.test.mpl").write_text('test("t") do\n  assert(true)\nend\n')
    done = run_with_pass(bug, tmp_path, *arguments.split())
    assert done.returncode == 1
    assert done.stderr.startswith(f"error: internal compiler error: {exception}")
    assert f"({REPORT}; {NO_OPTIMIZE}; " in done.stderr


def crash_in_second_file(directory: Path, exception: str, *options: str) -> tuple[str, str]:
    """Run three test files in parallel, and return stdout and stderr. Compiling `b` raises."""
    (directory / "main.mpl").write_text(TYPED)
    for name in "abc":
        (directory / f"{name}.test.mpl").write_text(f'test("t") do\n  println("in {name}")\nend\n')
    bug = f"if getattr(node, 'value', None) == 'in b': raise {exception}"
    done = run_with_pass(bug, directory, "test", "-j", "2", *options)
    assert done.returncode == 1
    return done.stdout, done.stderr


@pytest.mark.slow
@pytest.mark.parametrize(
    ("exception", "message", "mode"),
    [
        ("KeyError('x')", "error: internal compiler error: KeyError: 'x'", ""),
        ("KeyError('x')", "Traceback (most recent call last):", "full"),
        ("OSError(24, 'Too many open files')", "error: [Errno 24] Too many open files\n", ""),
    ],
)
def test_crash_of_a_test_worker_is_reported_and_fails_only_its_file(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, exception: str, message: str, mode: str
) -> None:
    monkeypatch.setenv("MESH_CRASH", mode)
    output, errors = crash_in_second_file(tmp_path, exception)
    assert errors.startswith(message)
    assert "ENDED EARLY: b.test.mpl\n  the runner exited with status 1\nc.test.mpl\n" in output
    assert "Files: 1 failed, 2 passed" in output


@pytest.mark.slow
def test_crash_of_a_test_worker_completes_the_events_of_its_file(tmp_path: Path) -> None:
    output, _ = crash_in_second_file(tmp_path, "KeyError('x')", "--json")
    start, last = [json.loads(line) for line in output.splitlines() if "b.test.mpl" in line]
    assert (start["action"], last["action"]) == ("start", "fail")
    assert "the runner exited with status 1" in last["error"]


def test_crash_without_the_optimizer_does_not_suggest_no_optimize(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def crash(*_: object, **__: object) -> None:
        raise KeyError("x")

    monkeypatch.setattr(pipeline, "lower", crash)
    (tmp_path / "main.mpl").write_text(TYPED)
    with pytest.raises(KeyError) as caught:
        compile_program(discover(str(tmp_path)), ALL_PASSES)
    assert NO_OPTIMIZE not in internal_error_text(caught.value)
