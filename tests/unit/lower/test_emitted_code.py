"""Snapshot tests of the generated Python: emitted/NAME.mpl compiles to emitted/NAME.py.txt.

Unreadable generated code is a bug. `MESH_UPDATE=1 pytest tests/unit/lower` regenerates the
snapshots. Review the diff before committing it.
"""

import ast
import dis
import os
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from tests.support.emitted_code import emitted_module

EMITTED = Path(__file__).parent / "emitted"


@pytest.mark.parametrize("program", sorted(EMITTED.glob("*.mpl")), ids=lambda p: p.stem)
def test_emitted_code_matches_the_snapshot(program: Path) -> None:
    tree = emitted_module(program.read_text())
    compile(tree, str(program), "exec")
    text = ast.unparse(ast.fix_missing_locations(tree)) + "\n"
    expected = program.with_suffix(".py.txt")
    if os.environ.get("MESH_UPDATE"):
        expected.write_text(text)
    # Normalize the snapshot, because Python versions differ in how they quote strings.
    assert text == ast.unparse(ast.parse(expected.read_text())) + "\n"


@cache
def emitted_program(program: Path) -> ast.Module:
    return emitted_module(program.read_text())


def test_string_accumulator_is_appended_in_place_in_the_first_call() -> None:
    text = """
fn write(text, n, size) do
  if n == size do text else write("${text}${n}, ", n + 1, size) end
end
"""
    names: dict[str, Any] = {}
    exec(compile(emitted_module(text), "test.mpl", "exec"), names)
    write = names["write"]
    write("", 0, 50)
    used = {i.opname for i in dis.get_instructions(write, adaptive=True)}
    assert "BINARY_OP_INPLACE_ADD_UNICODE" in used


@pytest.mark.slow
def test_every_node_has_a_valid_source_line() -> None:
    for program in EMITTED.glob("*.mpl"):
        lines = program.read_text().count("\n") + 1
        for node in ast.walk(emitted_program(program)):
            if isinstance(node, ast.expr | ast.stmt):
                assert 1 <= node.lineno <= lines, ast.dump(node)


def test_statements_have_the_line_numbers_of_their_source() -> None:
    text = 'fn f(a) do\n  let b = a + 1\n\n  println("${b}")\n  b * 2\nend\n'
    (function,) = [n for n in emitted_module(text).body if isinstance(n, ast.FunctionDef)]
    assert list(dict.fromkeys(statement.lineno for statement in function.body)) == [2, 4, 5]


def test_parameter_of_a_remote_entry_point_does_not_shadow_its_function() -> None:
    module = emitted_module("pub fn arg1(n :: Int) = n\nactor idle() do () end\n")
    assert "lambda me, arg1_2: arg1(arg1_2)" in ast.unparse(module)


@pytest.mark.parametrize(
    ("arm", "has_site"),
    [
        ("Job(_, 1)", True),
        ("Job(_, n) when n % 2 == 0 and not (n > 9)", True),
        ('Job(task, _) when task.name == "a"', True),
        ("Job(_, limit) when limit > 3", True),
        ("Job(_, n) when n > limit", False),
        ("Job(_, n) when is_due(n)", False),
        ("Job(task, _) when task == task", False),
    ],
)
def test_receive_has_a_site_only_if_its_arms_depend_only_on_the_message(
    arm: str, has_site: bool
) -> None:
    text = f"""
struct Task do
  name :: String
end
type Message do
  Job(Task, Int)
  Stop
end
fn is_due(n :: Int) -> Bool = n > 3
actor worker(limit :: Int) do
  receive do
    Stop -> ()
    {arm} -> ()
  end
end
fn main() do
  spawn(worker, 1)
end
"""
    assert ("receive_site" in ast.unparse(emitted_module(text))) == has_site


@pytest.mark.parametrize("listing", ["m.keys()", "m.values()", "m.to_list()", "s.to_list()"])
@pytest.mark.parametrize(
    "read", ["head()", "last()", "at(2)", "take(n)", "reverse().take(n)", "is_empty()", "length()"]
)
def test_read_of_one_end_does_not_list_the_whole_table(listing: str, read: str) -> None:
    text = f"pub fn read(m :: Map<Int, Int>, s :: Set<Int>, n :: Int) = {listing}.{read}"
    code = ast.unparse(emitted_module(text))
    assert not any(whole in code for whole in (".keys()", ".values()", ".pairs()", "to_list"))


def test_decimal_of_a_literal_is_created_once() -> None:
    module = emitted_module("pub fn is_large(d :: Decimal) = d > Decimal.from(500)")
    functions = [node for node in module.body if isinstance(node, ast.FunctionDef)]
    assert "500" in ast.unparse(module)
    assert not any("500" in ast.unparse(function) for function in functions)
