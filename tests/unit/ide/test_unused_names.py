"""Hints about unused names, and the catalogue examples of all hints."""

import pytest

from meshc.tools.ide.call_deadlocks import call_cycle_hints
from meshc.tools.ide.message_flow import lost_messages
from meshc.tools.ide.unused_names import unused_names
from tests.unit.diagnostics.examples import example_files
from tests.unit.ide.analysed_projects import WorkspaceFactory

OTHER = "pub type Colour do\n  Red\n  Blue\nend\n\npub fn one() = 1\n\npub fn two() = 2\n"


@pytest.mark.parametrize(
    ("main", "unused"),
    [
        ('fn main() do\n  let a = 1\n  println("")\nend', ["a"]),
        ('fn main() do\n  let _a = 1\n  println("")\nend', []),
        ('fn main() = println(case "a" do "" -> "b"; text end)', []),
        ('fn f() = 1\n\nfn main() = println("")', ["f"]),
        ('pub fn f() = 1\n\nfn main() = println("")', []),
        ('fn main() do\n  List.each([1], fn n -> println("") end)\nend', ["n"]),
        ('fn f(n) = 1\n\nfn main() = println("${f(2)}")', []),
        ('from Other import one, two\n\nfn main() = println("${one()}")', ["two"]),
        ('import Other\n\nfn main() = println("${Other.one()}")', []),
        ('import Other\n\nfn main() = println("")', ["Other"]),
        ('from Other import Colour\n\nfn main() = println("${Red == Blue}")', []),
        (
            "service S do\n  call Get() :: Int do |n, reply|\n    n\n  end\nend\n\n"
            'fn main() = println("${S.get(S.start())}")',
            ["reply"],
        ),
        # The code lost to a syntax error might have used the name.
        ("fn main() do\n  let a = 1\n  println(\nend", []),
    ],
)
def test_unused_name_gets_a_hint(workspace: WorkspaceFactory, main: str, unused: list[str]) -> None:
    analysis = workspace(main, other=OTHER).analysis("main.mpl")
    assert analysis is not None
    found = unused_names(analysis)
    assert [analysis.source.text[slice(*hint.span)] for hint in found] == unused
    assert all(hint.severity == "hint" for hint in found)


@pytest.mark.parametrize("code", ["H0001", "H0002", "H0003"])
@pytest.mark.parametrize("example", ["Wrong", "Right"])
def test_catalogue_examples_get_the_documented_hints(
    workspace: WorkspaceFactory, code: str, example: str
) -> None:
    files = example_files(code, example)
    analysis = workspace(files["main.mpl"]).analysis("main.mpl")
    assert analysis is not None
    assert analysis.diagnostics == []
    found = [*unused_names(analysis), *lost_messages(analysis), *call_cycle_hints(analysis)]
    assert [hint.code for hint in found] == ([code] if example == "Wrong" else [])
