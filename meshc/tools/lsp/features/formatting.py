"""Document formatting. Only changed lines are edited, which preserves the cursor and folds."""

from typing import Any

from meshc.tools.formatter import edits
from meshc.tools.lsp.projects import View


def formatting_edits(view: View) -> list[dict[str, Any]] | None:
    """Return the edits that format a file, or None if it is formatted or has syntax errors."""
    line_edits = edits(view.analysis.source)
    return [
        {
            "range": {
                "start": {"line": edit.first, "character": 0},
                "end": {"line": edit.last, "character": 0},
            },
            "newText": edit.text,
        }
        for edit in line_edits or ()
    ] or None
