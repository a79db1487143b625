"""Type checking continues after syntax errors, without cascading diagnostics."""

from pathlib import Path

import pytest

from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.discovery import discover


def errors(directory: Path, **files: str) -> list[str]:
    for name, text in files.items():
        (directory / f"{name}.mpl").write_text(text)
    with pytest.raises(CompilationFailed) as failed:
        analyse_program(discover(str(directory)))
    return [
        f"{d.code} {d.source.path.rpartition('/')[2]}:{d.source.position(d.span.start)[0]}"
        for d in failed.value.diagnostics
    ]


def test_syntax_errors_and_type_errors_are_both_reported(tmp_path: Path) -> None:
    main = 'fn f() = [1,, 2]\n\nfn main() do\n  println(1 + "a")\nend\n'
    assert errors(tmp_path, main=main) == ["P0001 main.mpl:1", "E0001 main.mpl:4"]


@pytest.mark.parametrize(
    "main",
    [
        # A function is defined even if its body or its header has an error.
        "fn f(a) do\n  a.\nend\n\nfn main() = println(f(1))",
        "fn f(a :: ) = a\n\nfn main() = println(f(1))",
        "fn f(a do\n  a\nend\n\nfn main() = println(f(1))",
        # A variable is bound even if its binding has an error.
        "fn main() do\n  let n = * 2\n  println(n)\nend",
        'fn main() do\n  n = 2\n  println("${n}")\nend',
        # Code lost to a syntax error is not also reported as missing.
        'fn f(n :: Int) -> String do\n  case n do\n    1 -> "a"\n    _ ->\n  end\nend\n\n'
        "fn main() = println(f(1))",
        'type T do\n  A(\n  B\nend\n\nfn main() do\n  case A do\n    B -> println("")\n  end\nend',
    ],
)
def test_one_syntax_error_causes_one_diagnostic(tmp_path: Path, main: str) -> None:
    assert [error[:5] for error in errors(tmp_path, main=main)] == ["P0001"]


def test_names_can_be_imported_from_a_module_with_syntax_errors(tmp_path: Path) -> None:
    found = errors(
        tmp_path,
        main="from Other import f, g\n\nfn main() = println(f(1) <> g(1))",
        other="pub fn g(a) do\n  a.\nend\n\npub fn f(a do\n  a\nend\n",
    )
    assert found == ["P0001 other.mpl:3", "P0001 other.mpl:5"]
