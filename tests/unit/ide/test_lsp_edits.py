"""Positions and renaming in the language server, without a server process."""

from pathlib import Path

import pytest

from meshc.tools.lsp.features.renaming import rename
from meshc.tools.lsp.positions import Positions
from meshc.tools.lsp.projects import Projects
from meshc.tools.lsp.protocol import ResponseError


@pytest.mark.parametrize(("encoding", "column"), [("utf-16", 3), ("utf-8", 6)])
def test_column_counts_the_units_of_the_encoding(encoding: str, column: int) -> None:
    positions = Positions("é\N{GRINNING FACE}xy", encoding)
    assert positions.position(2) == {"line": 0, "character": column}
    assert positions.offset({"line": 0, "character": column}) == 2


@pytest.mark.parametrize("text", ["ab\ncd", "aé\ncd"])
def test_column_past_the_end_stays_in_its_line(text: str) -> None:
    assert Positions(text).offset({"line": 0, "character": 4}) == 2


def test_rename_must_not_capture_another_local(tmp_path: Path) -> None:
    text = "fn f(first :: Int) do\n  let second = 2\n  first + second\nend\n"
    path = tmp_path / "main.mpl"
    path.write_text(text)
    view = Projects().view(path.as_uri())
    assert len(rename(view, text.index("second"), "third")["changes"][path.as_uri()]) == 2
    with pytest.raises(ResponseError, match="`first` is already defined"):
        rename(view, text.index("second"), "first")


def test_rename_must_not_be_shadowed_by_a_later_local(tmp_path: Path) -> None:
    text = "fn f(first :: Int) do\n  let second = 2\n  second\nend\n"
    path = tmp_path / "main.mpl"
    path.write_text(text)
    with pytest.raises(ResponseError, match="`second` is already defined"):
        rename(Projects().view(path.as_uri()), text.index("first"), "second")
