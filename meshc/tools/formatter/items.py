"""Documents of definitions, and of a whole file."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from parsimonious.nodes import Node

from meshc.tools.formatter.blocks import Blanks, as_written, format_body, format_do_block, never
from meshc.tools.formatter.context import Formatter, rule
from meshc.tools.formatter.document import (
    BLANK,
    COMMENT,
    HARD,
    SPREAD,
    Comment,
    Group,
    Line,
    Part,
    Raw,
    row,
)
from meshc.tools.formatter.lists import (
    ARGUMENTS,
    LINES,
    format_bracketed,
    format_list,
    list_elements,
)

OFF, ON, SKIP = "# fmt: off", "# fmt: on", "# fmt: skip"
_IMPORTS = frozenset(("import", "from_import"))
_FOREIGN = frozenset(("python_fn", "python_type"))
_ONE_LINERS = frozenset(("field", "signature", "associated", "associated_type"))


# ------------------------------------------------------------ empty lines


def _is_next_clause(cx: Formatter, before: Node, after: Node) -> bool:
    """Whether two functions are clauses of one."""
    if not before.expr.name == after.expr.name == "fn_def":
        return False
    return cx.word(before.children[3].start) == cx.word(after.children[3].start)


def _member_blanks(
    cx: Formatter, before: tuple[Node, bool], after: tuple[Node, bool], blank: bool
) -> bool:
    """Between members of definitions: an empty line between those of several lines."""
    (first, long), (second, also_long) = before, after
    if long and also_long:
        return blank or not _is_next_clause(cx, first, second)
    bare = first.expr.name in _ONE_LINERS and second.expr.name in _ONE_LINERS
    return blank and (long or also_long or not bare)


# ------------------------------------------------------------ definitions


def _definition(
    cx: Formatter, n: Node, spacing: str, blanks: Blanks = as_written, *, more: int = 0
) -> Part:
    """A head with `spacing`, members in lines, `end`, and what may follow that. There are
    `more` parts with members than one."""
    at = len(spacing)
    head = cx.spaced(n.children[:at], spacing)
    lines = [line for part in n.children[at : at + 1 + more] for line in part.children]
    end, *rest = n.children[at + 1 + more :]
    inside = format_body(cx, lines, end.start, blanks)
    return cx.with_blanks(row(head, inside, SPREAD, cx.token(end.start)), *rest)


@rule("params", "signature_params")
def _params(cx: Formatter, n: Node) -> Part:
    return format_list(cx, n, shape=ARGUMENTS)


@rule("type_params", "variant_fields", "for_names", "setup_nothing")
def _type_params(cx: Formatter, n: Node) -> Part:
    return format_list(cx, n)


@rule("deriving")
def _deriving(cx: Formatter, n: Node) -> Part:
    return row(cx.part(n.children[0]), format_list(cx, n, 1))


@rule("name_block")
def _name_block(cx: Formatter, n: Node) -> Part:
    opening, names, closing = n.children
    return format_bracketed(cx, opening, list_elements(cx, names), closing, LINES)


@rule("python_code")
def _python_code(cx: Formatter, n: Node) -> Part:
    *parts, comma, closing = n.children
    if comma.start < comma.end:
        cx.comments.drop(comma.start, closing.start)
    return cx.spaced([*parts, closing], ".")


@rule("python_fn", "python_type")
def _python_fn(cx: Formatter, n: Node) -> Part:
    """On one line if it fits, else the function begins the next one."""
    code, *function = n.children
    spacing = "___.._."[: len(function)]
    return Group(row(cx.part(code), Line(" "), cx.spaced(function, spacing)))


@rule("struct_def", "sum_def")
def _struct_def(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "___._", never)


@rule("interface")
def _interface(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "___._", partial(_member_blanks, cx))


@rule("impl")
def _impl(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "__.__.__", partial(_member_blanks, cx))


@rule("actor")
def _actor(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "__._", partial(_actor_blanks, cx))


def _actor_blanks(
    cx: Formatter, before: tuple[Node, bool], after: tuple[Node, bool], blank: bool
) -> bool:
    """The statements of an actor are those of a function; `terminate` is a member."""
    if "terminate" in (before[0].expr.name, after[0].expr.name):
        return _member_blanks(cx, before, after, blank)
    return blank


@rule("service")
def _service(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "___", partial(_member_blanks, cx))


@rule("handler")
def _handler(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "__.___")


@rule("messages")
def _messages(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "___", never, more=1)


@rule("supervisor")
def _supervisor(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "____", partial(_member_blanks, cx))


@rule("child")
def _child(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "___", never)


@rule("module")
def _module(cx: Formatter, n: Node) -> Part:
    *head, block = n.children
    return row(cx.spaced(head, "___"), " ", format_do_block(cx, block, partial(_member_blanks, cx)))


@rule("test_block")
def _test_block(cx: Formatter, n: Node) -> Part:
    """`test("label") do`, `describe "label" do`"""
    word, label, block = n.children
    blanks = partial(_member_blanks, cx) if cx.word(word.start) == "describe" else as_written
    gap = "" if cx.word(label.start) == "(" else " "
    return row(cx.part(word), gap, cx.part(label), " ", format_do_block(cx, block, blanks))


# ------------------------------------------------------------ files


def format_file(cx: Formatter, nodes: Sequence[Node]) -> Part:
    """A whole file, whose items are `nodes`. What stands between the comments `# fmt: off` and
    `# fmt: on`, and an item before `# fmt: skip`, is copied."""
    parts: list[Part] = []
    off: int | None = None
    before: Node | None = None
    commented = False
    for n in [*nodes, None]:
        index = n.start if n is not None else cx.comments.last
        for comment in cx.comments.above.pop(index, ()):
            if off is not None:
                if comment.text == ON:
                    parts += [BLANK] if parts else []
                    parts.append(Raw(cx.text[off : comment.end]))
                    off, before, commented = None, None, False
                continue
            if comment.text == OFF:
                off = comment.start
                continue
            if parts:
                blank = comment.blank or not (commented or _belong(cx, before, n))
                parts.append(BLANK if blank else HARD)
            parts.append(Comment(comment.text, COMMENT, begins=COMMENT))
            commented = True
        if n is None or off is not None:
            continue
        skipped = _skipped(cx, n)
        part = cx.part(n) if skipped is None else skipped
        if parts:
            blank = index in cx.comments.blank
            if not commented:
                blank = _apart(cx, before, n, blank)
            parts.append(BLANK if blank else HARD)
        parts.append(part)
        before, commented = n, False
    if off is not None:
        parts += [BLANK] if parts else []
        parts.append(Raw(cx.text[off:].rstrip()))
    return row(*parts)


def _skipped(cx: Formatter, n: Node) -> Part | None:
    """An item as it is written, if the comment behind it wants that."""
    for comment in cx.comments.behind.get(n.end - 1, ()):
        if comment.text == SKIP:
            return Raw(cx.text[cx.starts[n.start] : comment.end])
    return None


def _belong(cx: Formatter, before: Node | None, after: Node | None) -> bool:
    """Whether two items of a file need no empty line between them."""
    if before is None or after is None:
        return False
    names = {before.expr.name, after.expr.name}
    return names <= _IMPORTS or names <= _FOREIGN or _is_next_clause(cx, before, after)


def _apart(cx: Formatter, before: Node | None, after: Node, blank: bool) -> bool:
    """Whether there is an empty line between two neighbouring items of a file: always, but
    never between imports, and between clauses of a function, or declarations of Python code,
    only if there was one."""
    if not _belong(cx, before, after):
        return True
    return blank and after.expr.name not in _IMPORTS
