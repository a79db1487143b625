"""A fast path that uses Python's `re` for simple patterns on short ASCII input.

A call to RE2 costs 2 µs per match, ten times as much as `re` needs to match a word. However, `re`
backtracks. The fast path is therefore limited to patterns that repeat only single characters,
although any part may be optional. For these, the worst-case number of steps can be computed, and
`re` is used only for inputs that are short enough.
"""

import re
from functools import lru_cache
lazy from typing import Final

from meshrt.regex.emit import emit
from meshrt.regex.nodes import Alternate, Assertion, Chars, Concat, Group, Node, Pattern, Repeat
from meshrt.regex.re2_binding import compile_pattern, search

__mesh_preemptible__ = True

_LENGTHS: Final = (1 << 18, 1 << 16, 1 << 14, 1 << 12, 1024, 512, 256, 192, 128, 96, 64, 48, 32)

# The step limit for worst-case input, which takes a few milliseconds.
_MAX_STEPS: Final = 1_000_000

# The lower step limit for cases that ordinary input may reach: anchored patterns and unclosed
# brackets.
_MAX_TYPICAL_STEPS: Final = 50_000

_ASSERTIONS: Final = {"start": r"\A", "end": r"\Z", "word": r"\b", "ascii word": r"\b"}

_ANY: Final = frozenset(range(128))


class _NotSimple(Exception):
    """Raised for a pattern that must be left to RE2."""


class _Rest:
    """A summary of the rest of a pattern.

    `steps` is its worst-case cost, and `first` has the characters at which it does not fail
    immediately.
    """

    def __init__(self, steps: int, first: frozenset[int] = _ANY) -> None:
        self.steps = steps
        self.first = first


class Simple:
    """An `re` pattern that is equivalent to a Mesh pattern on ASCII input.

    Attributes:
        compiled: The `re` pattern.
        longest: The input length up to which it is always fast.
        longest_closed: The input length up to which it is fast if few brackets are unclosed.
        brackets: The opening and closing characters of alternatives such as `<[^>]*>`.
    """

    def __init__(
        self,
        compiled: re.Pattern[str],
        longest: int,
        longest_closed: int,
        brackets: list[tuple[str, str]],
    ) -> None:
        self.compiled = compiled
        self.longest = longest
        self.longest_closed = longest_closed
        self.brackets = brackets

    def is_quick_for(self, text: str) -> bool:
        """Return whether `re` is fast for an input that is longer than `longest`.

        A closed bracket is matched and never rescanned, whereas each unclosed bracket causes a scan
        of the rest of the input.
        """
        if len(text) > self.longest_closed:
            return False
        steps = 0
        for first, last in self.brackets:
            closed = max(text.rfind(last), 0)
            steps += text.count(first, closed) * (len(text) - closed)
        return steps <= _MAX_TYPICAL_STEPS


def for_lines(pattern: Pattern) -> Simple | None:
    """Return the fast path for `pattern`, or None if it has none."""
    root = pattern.root
    try:
        text = _format_node(root)
    except _NotSimple:
        return None
    # `re` and RE2 disagree about which empty matches count.
    longest = 0 if _may_be_empty(root) or _begins_optional(root) else _longest(root)
    if not longest:
        return None
    choices = root.choices if isinstance(root, Alternate) else [root]
    choice_brackets = [_brackets(choice) for choice in choices]
    others = [choice for choice, pair in zip(choices, choice_brackets, strict=True) if pair is None]
    brackets = [pair for pair in choice_brackets if pair is not None]
    closed = _longest(Alternate(others)) if brackets else 0
    return Simple(re.compile(text, re.ASCII), longest, closed, brackets)


def _longest(node: Node) -> int:
    """Return the maximum input length for which `node` is fast even in the worst case."""
    for length in _LENGTHS:
        steps = _before(node, _Rest(0), length).steps
        if length * steps <= _MAX_STEPS or (_is_anchored(node) and steps <= _MAX_TYPICAL_STEPS):
            return length
    return 0


def _begins_optional(node: Node) -> bool:
    """Return whether `node` begins with an optional group, which `re` would try everywhere."""
    if isinstance(node, Alternate):
        return any(map(_begins_optional, node.choices))
    return any(
        isinstance(p, Repeat) and not isinstance(p.body, Chars) for p in _without_groups(node)[:1]
    )


def _brackets(node: Node) -> tuple[str, str] | None:
    """Return the opening and closing characters of a node such as `<[^>]*>`, or None."""
    match _without_groups(node):
        case [
            Chars() as first,
            Repeat(body=Chars() as inside, min_count=0 | 1, max_count=None),
            Chars() as last,
        ]:
            opening, closing = _codes(first), _codes(last)
            if len(opening) == len(closing) == 1 and _codes(inside) == _ANY - closing:
                return chr(*opening), chr(*closing)
    return None


def _without_groups(node: Node) -> list[Node]:
    """Flatten concatenations and groups into a list of nodes."""
    match node:
        case Concat():
            return [inner for part in node.parts for inner in _without_groups(part)]
        case Group():
            return _without_groups(node.body)
    return [node]


def _format_node(node: Node) -> str:
    match node:
        case Chars() if codes := _codes(node):
            firsts = sorted([code for code in codes if code - 1 not in codes])
            lasts = sorted([code for code in codes if code + 1 not in codes])
            runs = [
                f"\\x{a:02x}" if a == b else f"\\x{a:02x}-\\x{b:02x}"
                for a, b in zip(firsts, lasts, strict=True)
            ]
            return f"[{''.join(runs)}]"
        case Concat():
            return "".join([_format_node(part) for part in node.parts])
        case Alternate():
            return f"(?:{'|'.join([_format_node(choice) for choice in node.choices])})"
        case Group():
            return f"({_format_node(node.body)})"
        case Repeat(body=Chars()):
            max_count = "" if node.max_count is None else node.max_count
            lazy = "" if node.greedy else "?"
            return f"{_format_node(node.body)}{{{node.min_count},{max_count}}}{lazy}"
        case Repeat(min_count=0, max_count=1) if not _may_be_empty(node.body):
            return f"(?:{_format_node(node.body)}){'?' if node.greedy else '??'}"
        case Assertion() if node.kind in _ASSERTIONS:
            return _ASSERTIONS[node.kind]
    raise _NotSimple


def _before(node: Node, rest: _Rest, length: int) -> _Rest:
    """Return the summary of `node` followed by `rest`, for an input of `length` characters."""
    match node:
        case Chars():
            return _Rest(1 + rest.steps, _codes(node))
        case Concat():
            for part in reversed(node.parts):
                rest = _before(part, rest, length)
            return rest
        case Alternate():
            return _Rest(sum([1 + _before(choice, rest, length).steps for choice in node.choices]))
        case Group():
            return _before(node.body, rest, length)
        case Repeat(body=Chars() as body):
            codes = _codes(body)
            if not rest.steps:
                # Nothing after the repetition can fail, so it never backtracks.
                return _Rest(node.min_count + 1, codes if node.min_count else _ANY)
            max_count = length if node.max_count is None else min(node.max_count, length)
            tries = 1 if codes.isdisjoint(rest.first) else max(max_count - node.min_count, 0) + 1
            return _Rest(max_count + tries * rest.steps, codes if node.min_count else _ANY)
        case Repeat():
            return _Rest(1 + _before(node.body, rest, length).steps + rest.steps)
    return _Rest(1 + rest.steps)


def _is_anchored(node: Node) -> bool:
    """Return whether `node` can match only at the start of the input."""
    match node:
        case Concat(parts=[first, *_]) | Group(body=first):
            return _is_anchored(first)
    return isinstance(node, Assertion) and node.kind == "start"


def _may_be_empty(node: Node) -> bool:
    match node:
        case Concat():
            return all(map(_may_be_empty, node.parts))
        case Alternate():
            return any(map(_may_be_empty, node.choices))
        case Group():
            return _may_be_empty(node.body)
        case Repeat():
            return not node.min_count
    return not isinstance(node, Chars)


@lru_cache(1_000)
def _codes(node: Chars) -> frozenset[int]:
    """Return the ASCII codes that `node` matches. RE2 computes them, so that both engines agree."""
    compiled = compile_pattern(
        emit(Pattern(Repeat(node, 1, None, True), 0, {}, False), unicode=False)
    )
    codes: list[int] = []
    stop = 0
    while spans := search(compiled, bytes(range(128)), stop):
        start, stop = spans[0]
        codes += range(start, stop)
    return frozenset(codes)
