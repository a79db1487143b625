"""Split source text into tokens, one character at a time."""

from collections.abc import Callable


def skip(text: str, at: int, keep: Callable[[str], bool]) -> int:
    while at < len(text) and keep(text[at]):
        at += 1
    return at


def run(n: int) -> str:
    text = "total = price * 120 + (tax - 7); " * n
    at, tokens = 0, []
    while at < len(text):
        c = text[at]
        if c.isspace():
            at += 1
            continue
        if c.isdigit():
            stop = skip(text, at, str.isdigit)
        elif c.isalpha():
            stop = skip(text, at, str.isalpha)
        else:
            stop = at + 1
        tokens.append(text[at:stop])
        at = stop
    return f"{len(tokens)} {tokens[-1]}"
