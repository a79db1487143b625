"""On-type formatting: re-indent `end` and `else`, even in files with syntax errors."""

from collections.abc import Sequence
from typing import Any

from meshc.source import Source
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import scan
from meshc.syntax.token_kinds import CONTROL_KEYWORDS, NAME
from meshc.tools.lsp.projects import View

CLOSING = ("end", "else")
"""The words to re-indent. `meshc.tools.lsp.protocol` registers their last letters as triggers."""


def reindent_edits(view: View, offset: int) -> list[dict[str, Any]] | None:
    """Return the edit that aligns the `end` or `else` before `offset` with its opening line.

    Return None if the line contains anything else before `offset`, or is already aligned.
    """
    start = view.text.rfind("\n", 0, offset) + 1
    line = view.text[start:offset]
    word = line.lstrip()
    if word not in CLOSING:
        return None
    opener = _open_block(view.text[:start])
    if opener is None:
        return None
    opening = view.text[view.text.rfind("\n", 0, opener) + 1 :]
    indent = opening[: len(opening) - len(opening.lstrip())]
    present = line.removesuffix(word)
    if indent == present:
        return None
    return [view.positions.edit((start, start + len(present)), indent)]


def _open_block(text: str) -> int | None:
    """Return the offset at which the innermost unclosed block starts.

    That is the `fn` of a closure, the keyword before a condition, or else the `do`.
    """
    kinds, starts, _ = scan(text, SyntaxErrors(Source("", text)))
    names = [NAME[kind] for kind in kinds]
    blocks: list[int] = []
    values: list[int] = []
    for at, name in enumerate(names):
        if name in CONTROL_KEYWORDS or (name == "fn" and not _is_named(text, names, starts, at)):
            values.append(starts[at])
        elif name in ("->", "ARROW_NL") and values:
            blocks.append(values.pop())
        elif name in ("do", "DO_TC"):
            blocks.append(values.pop() if values else starts[at])
        elif name == "end" and blocks:
            blocks.pop()
    return blocks[-1] if blocks else None


def _is_named(text: str, names: list[str], starts: Sequence[int], at: int) -> bool:
    """Return whether an `fn` starts a definition like `fn area(…)` rather than a closure."""
    following = names[at + 1 : at + 3]
    return following[:1] == ["ID"] and following[1] in "(<" and text[starts[at + 1]].islower()
