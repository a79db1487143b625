"""Arms without `->` that follow a body of several lines.

    case result do
      Err(error) ->
        println(error)
        Err(0)
      Ok(value)
    end

The grammar ignores indentation, so it reads `Ok(value)` as a third statement. This module makes it
an arm, because it is aligned with the arm above, and the body of that arm is indented further. The
AST builder and the formatter both get their arms here, so they agree.
"""

import re
from collections.abc import Iterator, Sequence

from parsimonious.nodes import Node

from meshc.syntax import grammar
from meshc.syntax.token_kinds import CODE, kind_set

_ID, _DOT, _PARENTHESIS = CODE["ID"], CODE["."], CODE["("]
_IN_BARE_ARM = kind_set("ID INT FLOAT STR ATOM true false nil - . , ( )")
_INDENT = re.compile(r"[ \t]*")


def arms_of_case(text: str, starts: Sequence[int], lines: Node) -> Iterator[Node]:
    """Yield the `arm` and `bare_arm` nodes of a `case`. `starts` has the offset of each token."""
    for line in lines.children:
        if line.expr.name == "arm" and line.children[2].children[1].expr.name == "arm_lines":
            yield from _split(text, starts, line)
        elif line.expr.name != "sep":
            yield line


def _split(text: str, starts: Sequence[int], arm: Node) -> list[Node]:
    """Return `arm` without the last lines of its body that are arms, followed by those arms."""
    first, more = arm.children[2].children[1].children
    margin = _indentation(text, starts[arm.start])
    if _indentation(text, starts[first.start]) <= margin:
        return [arm]
    arms: list[Node] = []
    for line in reversed(more.children):
        if line.expr.name == "sep":
            continue
        is_aligned = _indentation(text, starts[line.start]) == margin
        bare_arm = _as_bare_arm(text, starts, line) if is_aligned else None
        if bare_arm is None:
            break
        arms.append(bare_arm)
    return [_cut(arm, arms[-1].start), *reversed(arms)] if arms else [arm]


def _indentation(text: str, offset: int) -> int:
    start = text.rfind("\n", 0, offset) + 1
    blanks = _INDENT.match(text, start)
    assert blanks is not None
    return blanks.end() - start


def _as_bare_arm(text: str, starts: Sequence[int], statement: Node) -> Node | None:
    """Parse a statement as an arm, if it consists of names, literals and constructors."""
    kinds = statement.full_text
    if kinds[statement.start] == _PARENTHESIS:
        return None
    for at in range(statement.start, statement.end):
        # `log(x)` and `user.name` have the form of a constructor too.
        is_constructor = kinds[at + 1] in (_DOT, _PARENTHESIS) or kinds[at - 1] == _DOT
        if kinds[at] not in _IN_BARE_ARM or (
            kinds[at] == _ID and is_constructor and not text[starts[at]].isupper()
        ):
            return None
    arm = grammar.match(kinds, statement.start, "bare_arm")
    return arm if arm is not None and arm.end == statement.end else None


def _cut(node: Node, end: int) -> Node:
    """Return a parse node without its descendants from the token `end` on."""
    if node.end <= end:
        return node
    children = [_cut(child, end) for child in node.children if child.start < end]
    return Node(node.expr, node.full_text, node.start, end, children)
