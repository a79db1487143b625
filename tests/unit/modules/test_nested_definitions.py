"""Definitions in blocks get one error each, in every tool (E0092)."""

from collections.abc import Callable

import pytest

from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.diagnostics.diagnostic import Diagnostic
from meshc.discovery import InputFile, Inputs
from meshc.source import Source
from meshc.syntax import parse
from meshc.tools.repl.session import Session

# Each definition, with an expression that uses it.
DEFINITIONS = {
    "struct": ("struct Point do\nx :: Int\nend", "Point { x: 1 }"),
    "sum type": ("type Answer do\nYes\nend", "Yes"),
    "alias": ("type Id = Int", "fn (id :: Id) -> id end"),
    "interface": ("interface Named do\nfn name(self) -> String\nend", "Named.name"),
    "impl": ("impl Named for Int do\nfn name(self) -> Int = 1\nend", "1.name()"),
    "actor": ("actor idle() do\n()\nend", "spawn(idle)"),
    "service": ("service Till do\nfn init() = 0\nend", "Till.start()"),
    "entity": ("@entity service Till do\nfn init() = 0\nend", "Till.keys()"),
    "supervisor": ("supervisor Crew do\nend", "spawn(Crew)"),
    "import": ("from String import trim", 'trim(" ")'),
    "module": ("module Shapes do\npub fn area() = 1\nend", "Shapes.area()"),
}


@pytest.mark.parametrize(("definition", "use"), DEFINITIONS.values(), ids=DEFINITIONS)
def test_definition_in_a_function_parses_and_has_one_error(
    errors_of: Callable[[str], list[Diagnostic]], definition: str, use: str
) -> None:
    text = f"fn f() do\n{definition}\n{use}\nend\n"
    assert parse(Source("main.mpl", text))[1] == []
    (error,) = errors_of(f"@ main.mpl\n{text}")
    assert error.code == "E0092" and error.helps[0].startswith("move ")


@pytest.mark.parametrize("block", ["{}", "setup do\n{}\nend", 'test("c") do\n{}\nend'])
def test_definition_in_a_group_of_tests_has_one_error(block: str) -> None:
    definition, use = DEFINITIONS["struct"]
    tests = f'test("a") do\n{use}\nend\ntest("b") do\n{use}\nend'
    text = f'describe("all") do\n{block.format(definition)}\n{tests}\nend\n'
    file = InputFile("a.test.mpl", "a.test.mpl", text.encode())
    with pytest.raises(CompilationFailed) as failure:
        analyse_program(Inputs(".", True, None, [file]))
    assert [error.code for error in failure.value.diagnostics] == ["E0092"]


@pytest.mark.parametrize(
    "text", ["module A do\nmodule B do\nend\nend", "if true do\ntype Id = Int\nend"]
)
def test_repl_reports_the_same_error(text: str) -> None:
    with pytest.raises(CompilationFailed) as failure:
        Session().parts(Source("<repl>", text))
    assert [error.code for error in failure.value.diagnostics] == ["E0092"]
