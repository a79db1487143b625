"""The error for a computed `let` that is used at two types, and its advice (E0093)."""

from collections.abc import Callable
from typing import Any

import pytest

Check = Callable[[str], Any]

DEFINITIONS = """
actor printer() do
  receive do message -> println("${message}") end
  printer()
end
actor incrementer() do
  receive do items -> println("${items.map(fn n -> n + 1 end)}") end
end
actor collector() do
  receive do
    (reply, first) -> receive do (_, second) -> send(reply, [first, second]) end
  end
end
fn joiner(separator) = fn left, right -> "${[left, right]}" <> separator end
"""


def program(*statements: str) -> str:
    return "\n".join([DEFINITIONS, "fn main() do", *statements, "end"])


def test_help_for_a_pid_is_an_annotation_that_compiles(check: Check) -> None:
    sends = 'send(pid, 1)\nsend(pid, "a")'
    (error,) = check(program("let pid = spawn(printer)", sends)).diagnostics
    assert error.code == "E0093"
    assert list(error.helps) == [
        "if `pid` needs both types, make it an untyped pid: `let pid :: Pid = …`"
    ]
    assert check(program("let pid :: Pid = spawn(printer)", sends)).codes == []


@pytest.mark.parametrize("actor", ["printer", "incrementer"])
def test_conflict_in_another_pid_is_a_message_type_mismatch(check: Check, actor: str) -> None:
    lets = f"let source = spawn(collector)\nlet sink = spawn({actor})"
    checked = check(program(lets, "send(source, (sink, 1))", 'send(source, (sink, "a"))'))
    assert checked.codes == ["E0014"]
    assert "`source` is Pid<" in checked.report()


@pytest.mark.parametrize("second_use", ['join("a", "b")', 'join("a", 2)'])
def test_error_is_true_whether_or_not_a_function_would_compile(
    check: Check, second_use: str
) -> None:
    error = check(program('let join = joiner(",")', "join(1, 2)", second_use)).diagnostics[0]
    assert error.message == "`join` can have only one type: expected Int, found String"
    (advice,) = error.helps
    assert advice.startswith("if `join` needs both types")
    assert advice.endswith("a function, which computes the value again at each use")
