"""Comparison of a grammar's highlighting with the compiler's tokens."""

from pathlib import Path

from tests.editors.samples import Token, tokens


def misclassified(path: Path, seen: dict[tuple[int, int], str]) -> list[tuple[Token, str | None]]:
    """Return the tokens that an editor misclassifies, each with the kind that it assigned.

    `seen` maps a line and column to the editor's token kind.
    """
    found = []
    for token in tokens(path):
        kind = seen.get((token.line, token.column))
        if kind != token.kind:
            found.append((token, kind))
    return found
