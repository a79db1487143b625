"""Standard library functions as first-class values.

The documentation examples are rewritten to call each function as a value, through a generic wrapper
and in a pipe. The result must be the same as for a direct call.
"""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

import meshrt.std
from meshrt.library.functions import LibraryFunction
from tests.unit.std.library_examples import (
    DEFINITIONS,
    function,
    outcomes,
    plain_entries,
    statements,
)

pytestmark = pytest.mark.slow

meshrt.std.load()

# The result type depends on the index, which must therefore be a literal.
BY_ARGUMENT = frozenset({"Tuple.nth"})
# These examples pass other SQL values than Strings, which only a direct call converts.
CONVERTING = frozenset({"Query.having", "Query.where_between", "Query.where_op", "Sql.value"})


def arity(entry: LibraryFunction) -> int:
    """Return the number of Mesh parameters, excluding the implicit current process."""
    code = entry.function.__code__
    return int(code.co_argcount) - len(entry.function.__defaults__ or ()) - entry.suspends


def variants(entry: LibraryFunction, number: int) -> Iterator[tuple[str, str]]:
    """Yield each alternative definition of `w<number>`, with the example rewritten to call it."""
    name, name_of = entry.name.partition("/")[0], f"w{number}"
    called = re.compile(rf"(?<![\w.]){re.escape(name)}\(")
    if entry.value or not called.search(entry.example):
        return
    params = [f"p{at}" for at in range(arity(entry))]
    listing, rest = ", ".join(params), ", ".join(params[1:])
    example = called.sub(f"{name_of}(", statements(entry))
    yield f"fn {name_of}({listing}) = {name}({listing})\n", example
    if params:
        yield f"fn {name_of}({listing}) = {params[0]} |> {name}({rest})\n", example
    if "/" in entry.name:
        # An arity overload can only be resolved from the arguments of a call.
        return
    if not re.search("FromJson|Concrete", entry.signature):
        # A function with such a bound needs a known result type, which a top-level `let` lacks.
        yield f"let {name_of} = {name}\n", example
    yield f"fn {name_of}(f) = f\n", called.sub(f"{name_of}({name})(", statements(entry))


def test_indirect_calls_match_direct_calls(tmp_path: Path) -> None:
    parts = [DEFINITIONS]
    calls: list[str] = []
    expected: list[str] = []
    for entry in plain_entries():
        if entry.name in BY_ARGUMENT | CONVERTING:
            continue
        for at in range(len(list(variants(entry, 0)))):
            number = len(calls)
            definition, example = list(variants(entry, number))[at]
            parts.append(definition + function(f"e{number}", entry, example))
            calls.append(f'  println("{entry.name} {at} ${{e{number}()}}")\n')
            expected.append(f"{entry.name} {at} Ok(())")
    lines, _ = outcomes(f"{''.join(parts)}fn main() do\n{''.join(calls)}end\n", tmp_path)
    assert lines == expected
    assert len(lines) > 500
