"""Structural diff of two values, for assertion failures.

      Order {
        id: 7
        items: [
          … 12 equal
          Item {
            name: "tea"
    -       cents: 400
    +       cents: 450
          }
        ]
      }

Lines with `-` belong to the left value, lines with `+` to the right value, and all others to both.
"""

lazy from collections.abc import Iterator
lazy from difflib import SequenceMatcher
lazy from typing import Any

from meshrt.system.redaction import hide_passwords
from meshrt.system.terminal import escape_controls
from meshrt.testing.exact_printer import format_exactly
from meshrt.testing.failure_printer import format_for_failure
from meshrt.values import Map, Set, Struct, Variant, equal
from meshrt.values.containers import brackets_of, container_of
from meshrt.values.structural import OWN_EQUALITY

__mesh_preemptible__ = True

_SHORT = 40  # Values up to this length need no diff, unless they have field names or keys.
_WIDTH = 100
"""The length of one value in the diff of a failed assertion.

Limit (tools, characters): The value is truncated.
"""

_MAX_LINES = 100
"""The length of the diff of a failed assertion.

Limit (tools, lines): The diff is truncated.
"""

_DEPTH = 30  # Values that are nested more deeply are shown on one line.
_ALIGNED = 500  # Longer lists are compared by index instead of being aligned.


def difference(left: Any, right: Any) -> list[str]:
    """Return the lines of a diff of two values.

    The result is empty if a diff would not help, because the values are short or have no common
    structure.
    """
    if isinstance(left, str) and isinstance(right, str):
        return _of_strings(left, right)
    if not _comparable(left, right):
        return []
    if not _has_names(left) and max(map(len, format_pair(left, right))) <= _SHORT:
        return []
    lines: list[str] = []
    for line in _diff_values("", left, right, 0):
        lines.append(line)
        if len(lines) > _MAX_LINES:
            return [*lines[:_MAX_LINES], "  … and more"]
    return lines


def format_pair(left: Any, right: Any) -> tuple[str, str]:
    """Format two unequal values. If the usual form hides the difference, show all their parts."""
    texts = format_for_failure(left), format_for_failure(right)
    return texts if texts[0] != texts[1] else (format_exactly(left), format_exactly(right))


def redaction_note(left: str, right: str) -> list[str]:
    """Return a line of explanation if redaction hides the only difference between two texts."""
    if left == right or hide_passwords(left) != hide_passwords(right):
        return []
    return ["(the two sides differ only in text that is hidden as a secret)"]


def _of_strings(left: str, right: str) -> list[str]:
    if "\n" in left or "\n" in right:
        return list(_lines_of_strings(left, right, ""))
    if max(len(left), len(right)) <= _SHORT:
        return []
    return list(_pair("", left, right, has_pointer=True))


def _comparable(left: Any, right: Any) -> bool:
    """Return whether both values have the same constructor and can be compared part by part."""
    cls = left.__class__
    if cls is not right.__class__ or cls in OWN_EQUALITY or getattr(cls, "mesh_inspect", None):
        return False
    return brackets_of(left) is not None and brackets_of(right) is not None


def _has_names(value: Any) -> bool:
    """Return whether the representation of a value contains field names or map keys."""
    waiting = [value]
    while waiting:
        value = waiting.pop()
        if isinstance(value, Struct) or (isinstance(value, Map) and value):
            return True
        container = container_of(value.__class__)
        if container is not None:
            waiting += container.parts(value)
    return False


def _diff_values(label: str, left: Any, right: Any, depth: int) -> Iterator[str]:
    """Yield the diff of two values, prefixed with `label`, which is their field name or key."""
    indent = "  " * depth
    if equal(left, right):
        yield f"  {indent}{label}{_text(left)}"
    elif depth >= _DEPTH or not _comparable(left, right):
        yield from _differing(indent + label, left, right)
    else:
        opening, closing = brackets_of(left) or ("", "")
        lines = _parts(left, right, depth + 1)
        first = next(lines, None)
        if first is None:
            # The values differ although no part does, so their equality depends on something else.
            yield from _differing(indent + label, left, right)
            return
        yield f"  {indent}{label}{opening}"
        yield first
        yield from lines
        yield f"  {indent}{closing}"


def _parts(left: Any, right: Any, depth: int) -> Iterator[str]:
    if isinstance(left, Map):
        yield from _entries(left, right, depth)
    elif isinstance(left, Set):
        indent = "  " * depth
        yield from _equals([_text(item) for item in left if item in right], depth)
        yield from (f"- {indent}{_text(item)}" for item in left if item not in right)
        yield from (f"+ {indent}{_text(item)}" for item in right if item not in left)
    elif isinstance(left, Struct | Variant):
        parts_of = left.__class__.mesh_parts
        names = left.mesh_fields if isinstance(left, Struct) else ()
        for number, (x, y) in enumerate(zip(parts_of(left), parts_of(right), strict=True)):
            yield from _diff_values(f"{names[number]}: " if names else "", x, y, depth)
    else:
        yield from _elements(list(left), list(right), depth)


def _entries(left: Map, right: Map, depth: int) -> Iterator[str]:
    indent = "  " * depth
    equals = []
    diff_lines = []
    for key, value in left.pairs():
        if key not in right:
            diff_lines.append(f"- {indent}{_text(key)} => {_text(value)}")
        elif equal(value, right[key]):
            equals.append(f"{_text(key)} => {_text(value)}")
        else:
            diff_lines += _diff_values(f"{_text(key)} => ", value, right[key], depth)
    yield from _equals(equals, depth)
    yield from diff_lines
    for key, value in right.pairs():
        if key not in left:
            yield f"+ {indent}{_text(key)} => {_text(value)}"


def _elements(left: list[Any], right: list[Any], depth: int) -> Iterator[str]:
    indent = "  " * depth
    for lefts, rights in _align_runs(left, right):
        both = min(len(lefts), len(rights))
        equals: list[str] = []
        for x, y in zip(lefts, rights, strict=False):
            if equal(x, y):
                equals.append(_text(x))
                continue
            yield from _equals(equals, depth)
            equals = []
            yield from _diff_values("", x, y, depth)
        yield from _equals(equals, depth)
        yield from (f"- {indent}{_text(item)}" for item in lefts[both:])
        yield from (f"+ {indent}{_text(item)}" for item in rights[both:])


def _align_runs(left: list[Any], right: list[Any]) -> Iterator[tuple[list[Any], list[Any]]]:
    """Yield corresponding runs of two lists, so that one insertion does not shift all later
    items.
    """
    if len(left) == len(right) or max(len(left), len(right)) > _ALIGNED:
        yield left, right
        return
    texts = [*map(format_exactly, left)], [*map(format_exactly, right)]
    matcher = SequenceMatcher(None, *texts, autojunk=False)
    for _, start, stop, start_there, stop_there in matcher.get_opcodes():
        yield left[start:stop], right[start_there:stop_there]


def _equals(texts: list[str], depth: int) -> Iterator[str]:
    """Yield one line that summarizes a run of equal elements."""
    if texts:
        yield f"  {'  ' * depth}{texts[0] if len(texts) == 1 else f'… {len(texts)} equal'}"


def _differing(before: str, left: Any, right: Any) -> Iterator[str]:
    """Yield the diff of two values that are not compared part by part."""
    if not isinstance(left, str) or not isinstance(right, str):
        yield from _pair(before, *format_pair(left, right))
    elif "\n" in left or "\n" in right:
        yield f"  {before}"
        yield from _lines_of_strings(left, right, " " * (len(before) - len(before.lstrip()) + 2))
    else:
        is_long = max(len(left), len(right)) > _SHORT
        yield from _pair(before, *format_pair(left, right), has_pointer=is_long)


def _pair(before: str, left: str, right: str, *, has_pointer: bool = False) -> Iterator[str]:
    """Yield two strings, and with `has_pointer` a caret under the first character that differs."""
    start = _start(left, right)
    yield f"- {before}{_cut(left, start)}"
    yield f"+ {before}{_cut(right, start)}"
    if has_pointer:
        # The test runner prints control characters as escapes, which are wider.
        width = len(escape_controls(before + left[start : _common(left, right)]))
        yield " " * (2 + width + (1 if start else 0)) + "^"
    yield from redaction_note(left, right)


def _lines_of_strings(left: str, right: str, indent: str) -> Iterator[str]:
    for lefts, rights in _align_runs(left.split("\n"), right.split("\n")):
        for x, y in zip(lefts, rights, strict=False):
            if x == y:
                yield f"  {indent}{_cut(x)}"
            else:
                yield from _pair(indent, x, y)
        both = min(len(lefts), len(rights))
        yield from (f"- {indent}{_cut(line)}" for line in lefts[both:])
        yield from (f"+ {indent}{_cut(line)}" for line in rights[both:])


def _common(left: str, right: str) -> int:
    """Return the length of the common prefix of two strings."""
    for at, (x, y) in enumerate(zip(left, right, strict=False)):
        if x != y:
            return at
    return min(len(left), len(right))


def _start(left: str, right: str) -> int:
    """Return the index from which to show two long strings so that the first difference is
    visible.
    """
    same = _common(left, right)
    return same - _WIDTH // 4 if same > _WIDTH // 2 and max(len(left), len(right)) > _WIDTH else 0


def _text(value: Any) -> str:
    return _cut(format_for_failure(value, limit=_WIDTH).replace("\n", "\\n"))


def _cut(text: str, start: int = 0) -> str:
    before = "…" if start else ""
    # The test runner could not recognize a URL that is cut. The caret needs the same length.
    text = hide_passwords(text, keep_length=True)[start:]
    return before + (text if len(text) <= _WIDTH else text[: _WIDTH - 1] + "…")
