"""Formatting as edits of the lines that change, so that cursor and folds stay."""

from __future__ import annotations

from typing import Any

from meshc.tools.formatter import edits
from meshc.tools.lsp.projects import View


def formatted(view: View) -> list[dict[str, Any]] | None:
    """The edits that format a file; None if it does not parse, or is formatted already."""
    found = edits(view.analysis.source)
    return [
        {
            "range": {
                "start": {"line": edit.first, "character": 0},
                "end": {"line": edit.last, "character": 0},
            },
            "newText": edit.text,
        }
        for edit in found or ()
    ] or None
