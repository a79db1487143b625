"""Programs whose source cannot be a formatted file: CRLF newlines, and the deepest nesting."""

import os
from pathlib import Path

import pytest

from meshc.source import Source
from meshc.tools.formatter import format_source
from tests.support import forking

HEREDOCS = Path(__file__).parents[2] / "programs/current/heredoc_ends.mpl"


pytestmark = pytest.mark.slow


def output(directory: Path, source: bytes) -> str:
    """Run a program, and return its output."""
    (directory / "main.mpl").write_bytes(source)
    done = forking.meshc(["run", "main.mpl"], directory, {**os.environ, **forking.NO_CACHE})
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout


def test_heredocs_and_their_patterns_ignore_crlf(tmp_path: Path) -> None:
    source = HEREDOCS.read_bytes().replace(b"\n", b"\r\n")
    assert output(tmp_path, source) == HEREDOCS.with_suffix(".out").read_text()


def test_interpolated_heredoc_ignores_crlf(tmp_path: Path) -> None:
    source = b'fn main() = print(inspect("""\r\n  a ${1}\r\n  b\r\n  """))\r\n'
    assert output(tmp_path, source) == '"a 1\\nb"'


@pytest.mark.parametrize(
    ("opening", "closing", "value"),
    [("(", ")", 1), ("(n + ", ")", 251), ("-(", ")", 1), ("same(", ")", 1)],
)
def test_parentheses_nest_250_deep(tmp_path: Path, opening: str, closing: str, value: int) -> None:
    nested = f"{opening * 250}n{closing * 250}"
    text = f'fn same(n) = n\n\nfn main() do\n  let n = 1\n  println("${{{nested}}}")\nend\n'
    assert output(tmp_path, text.encode()) == f"{value}\n"
    formatted = format_source(Source("main.mpl", text))
    assert formatted is not None
    assert format_source(Source("main.mpl", formatted)) == formatted
