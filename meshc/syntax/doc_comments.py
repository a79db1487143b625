"""Extraction of doc comments from the gaps between tokens."""

import re

_BLOCK_EDGE = re.compile(r"#=|=#")
_LINE_END = re.compile(r"\r\n?|\n")


def _comment_lines(gap: str) -> list[str]:
    """Return the lines of a gap, stripped of block comments and indentation.

    A gap is the text between two tokens. It contains only whitespace and comments.
    """
    pieces: list[str] = []
    pos = 0
    while pos < len(gap):
        mark = gap.find("#", pos)
        if mark < 0:
            pieces.append(gap[pos:])
            break
        pieces.append(gap[pos:mark])
        if gap.startswith("#=", mark):
            pos = block_comment_end(gap, mark) or len(gap)
        else:
            end = _LINE_END.search(gap, mark)
            pos = end.start() if end else len(gap)
            pieces.append(gap[mark:pos])
    return [line.strip(" \t") for line in _LINE_END.split("".join(pieces))]


def block_comment_end(gap: str, mark: int) -> int | None:
    """Return the offset after the block comment at `mark`, or None if it is open. Comments nest."""
    depth, pos = 1, mark + 2
    while depth:
        m = _BLOCK_EDGE.search(gap, pos)
        if m is None:
            return None
        depth += 1 if m.group() == "#=" else -1
        pos = m.end()
    return pos


def doc_before(gap: str, *, after_token: bool) -> str | None:
    """Return the text of the `##` lines at the end of a gap, or None.

    If `after_token` is true, the first line is skipped, because it belongs to the preceding token.
    """
    lines = _comment_lines(gap)
    if after_token:
        lines = lines[1:]
    doc_lines: list[str] = []
    for line in reversed(lines[:-1]):
        if not line.startswith("##") or line.startswith("##!"):
            break
        doc_lines.append(_text(line, "##"))
    return "\n".join(reversed(doc_lines)) if doc_lines else None


def module_doc(gap: str) -> str | None:
    """Return the text of the `##!` lines at the start of a file, or None."""
    doc_lines = [_text(line, "##!") for line in _comment_lines(gap) if line.startswith("##!")]
    return "\n".join(doc_lines) if doc_lines else None


def _text(line: str, mark: str) -> str:
    return line.removeprefix(mark).removeprefix(" ").rstrip()
