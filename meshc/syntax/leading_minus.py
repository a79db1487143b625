"""The layout of a statement that starts with `-`, but may be meant to continue the line above.

The type checker warns about it (W0005), and the formatter must not hide it.
"""

SUBTRACTION_HELP = "to subtract, put the `-` at the end of the previous line"


def looks_like_subtraction(text: str, previous: int, start: int) -> bool:
    """Return whether a statement starts with a `-` that is indented or followed by a space.

    `start` is the statement's offset in `text`, and `previous` is that of the statement before it.
    """
    if not text.startswith("-", start):
        return False
    line = text.rfind("\n", 0, start)
    is_indented = start - line > previous - text.rfind("\n", 0, previous)
    return line > previous and (is_indented or text.startswith("- ", start))
