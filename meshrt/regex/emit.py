"""Translation of a regex AST to RE2 syntax."""

from meshrt.regex.nodes import Alternate, Assertion, Chars, Concat, Group, Node, Pattern, Repeat

__mesh_preemptible__ = True

_ASSERTIONS = {
    "start": r"\A",
    "end": r"\z",
    "line start": "(?m:^)",
    "line end": "(?m:$)",
    "word": r"\b",
    "not word": r"\B",
    "ascii word": r"\b",
    "not ascii word": r"\B",
}
# RE2's maximum repetition count. A longer repetition is split into several.
_COUNT = 1000
# RE2 syntax longer than this always exceeds the size limit when it is compiled.
_LONGEST = 10 << 20
_COUNT_ENDS = ("*", "+", "?", "}")


class TooLarge(ValueError):
    """A pattern whose compiled form would exceed the size limit."""


def emit(pattern: Pattern, *, unicode: bool) -> str:
    """Return the pattern in RE2 syntax. Raises `TooLarge`.

    Without `unicode`, the result is faster but is correct only for ASCII input.
    """
    return _emit(pattern.root, unicode)


def char_class(node: Chars, unicode: bool) -> str:
    """Return the RE2 syntax for a node that matches one character."""
    if node.text:
        return node.set.ascii
    inside = node.set.unicode if unicode else node.set.ascii
    if not inside:
        return r"[\x{0}-\x{10FFFF}]" if node.negated else r"[^\x{0}-\x{10FFFF}]"
    return f"[{'^' if node.negated else ''}{inside}]"


def _emit(node: Node, unicode: bool) -> str:
    if isinstance(node, Chars):
        text = char_class(node, unicode)
        return f"(?i:{text})" if node.fold else text
    if isinstance(node, Concat):
        return _emit_concat(node, unicode)
    if isinstance(node, Alternate):
        return f"(?:{'|'.join([_emit(choice, unicode) for choice in node.choices])})"
    if isinstance(node, Group):
        return f"({_emit(node.body, unicode)})"
    if isinstance(node, Repeat):
        return _emit_repeat(node, f"(?:{_emit(node.body, unicode)})")
    assert isinstance(node, Assertion)
    return _ASSERTIONS[node.kind]


def _emit_concat(node: Concat, unicode: bool) -> str:
    """Emit a concatenation, grouping adjacent case-insensitive characters under one flag."""
    texts: list[str] = []
    folded: list[str] = []
    for part in node.parts:
        if isinstance(part, Chars) and part.fold:
            folded.append(char_class(part, unicode))
            continue
        if folded:
            texts.append(f"(?i:{''.join(folded)})")
            folded = []
        texts.append(_emit(part, unicode))
    if folded:
        texts.append(f"(?i:{''.join(folded)})")
    return _join_fragments(texts)


def _join_fragments(texts: list[str]) -> str:
    """Concatenate RE2 fragments, adding an empty group `(?:)` after each possible quantifier.

    RE2 would otherwise merge adjacent repetitions such as `a?a?`, which takes quadratic time for a
    long sequence.
    """
    for at in range(len(texts) - 1):
        if texts[at].endswith(_COUNT_ENDS):
            texts[at] += "(?:)"
    return "".join(texts)


def _emit_repeat(node: Repeat, body: str) -> str:
    quantifiers = _quantifiers(node)
    if len(body) * len(quantifiers) > _LONGEST:
        raise TooLarge
    return _join_fragments([body + quantifier for quantifier in quantifiers])


def _quantifiers(node: Repeat) -> list[str]:
    """Return the quantifier for each emitted copy of the repetition's body."""
    lazy = "" if node.greedy else "?"
    min_count, max_count = node.min_count, node.max_count
    if max_count is None and min_count <= 1:
        return [f"{'+' if min_count else '*'}{lazy}"]
    if (min_count, max_count) == (0, 1):
        return [f"?{lazy}"]
    largest = min_count if max_count is None else max_count
    if largest > 20 * _COUNT:
        raise TooLarge
    if largest <= _COUNT:
        return [f"{{{min_count},{'' if max_count is None else max_count}}}{lazy}"]
    quantifiers = [f"{{{count}}}" for count in _chunks(min_count)]
    if max_count is None:
        return [*quantifiers, f"*{lazy}"]
    return quantifiers + [f"{{0,{count}}}{lazy}" for count in _chunks(max_count - min_count)]


def _chunks(count: int) -> list[int]:
    """Split `count` into counts that RE2 accepts."""
    return [_COUNT] * (count // _COUNT) + ([count % _COUNT] if count % _COUNT else [])


def numbering(pattern: Pattern) -> list[int] | None:
    """Return the original number of each capture group in the emitted pattern, in order.

    A group occurs several times if it is inside a repetition that was split. Returns None if every
    group occurs once.
    """
    numbers: list[int] = []
    _number(pattern.root, numbers)
    return numbers if len(numbers) != pattern.groups else None


def _number(node: Node, numbers: list[int]) -> None:
    if isinstance(node, Group):
        numbers.append(node.number)
        _number(node.body, numbers)
    elif isinstance(node, Repeat):
        inside: list[int] = []
        _number(node.body, inside)
        if inside:
            numbers += inside * len(_quantifiers(node))
    elif isinstance(node, Concat | Alternate):
        for part in node.parts if isinstance(node, Concat) else node.choices:
            _number(part, numbers)
