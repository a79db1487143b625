"""Layout of definitions and whole files."""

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
    ends_in_comment,
    is_hard,
    row,
)
from meshc.tools.formatter.lists import (
    ARGUMENTS,
    LINES,
    format_list,
)

OFF, ON, SKIP = "# fmt: off", "# fmt: on", "# fmt: skip"
_IMPORTS = frozenset(("import", "from_import"))
_FOREIGN = frozenset(("python_fn", "python_type"))
_HEADER_SPACING = "___..___"
# These decorators stay on the line of the definition or above it, as in the source.
_ON_ANY_LINE = frozenset(("index", "python", "stored"))
_ONE_LINERS = frozenset(("field", "signature", "associated", "associated_type"))


# ------------------------------------------------------------ empty lines


def _is_next_clause(cx: Formatter, before: Node, after: Node) -> bool:
    """Return whether two nodes are clauses of the same function."""
    if not before.expr.name == after.expr.name == "fn_def":
        return False
    return cx.word(before.children[3].start) == cx.word(after.children[3].start)


def _member_blanks(
    cx: Formatter, before: tuple[Node, bool], after: tuple[Node, bool], blank: bool
) -> bool:
    """Return whether an empty line separates two members, as it does multi-line members."""
    (first, long), (second, also_long) = before, after
    if long and also_long:
        return blank or not _is_next_clause(cx, first, second)
    bare = first.expr.name in _ONE_LINERS and second.expr.name in _ONE_LINERS
    return blank and (long or also_long or not bare)


# ------------------------------------------------------------ definitions


def _definition(
    cx: Formatter,
    n: Node,
    spacing: str,
    blanks: Blanks = as_written,
    *,
    start: int = 0,
    more: int = 0,
) -> Part:
    """Lay out a definition: its header, its members, `end`, and any clause after that.

    `spacing` is the `SPACING` pattern of the header, which begins at child node `start`. The
    members are in the next `1 + more` child nodes.
    """
    at = start + len(spacing)
    head = cx.join_with_spacing(n.children[start:at], spacing)
    lines = [line for part in n.children[at : at + 1 + more] for line in part.children]
    end, *rest = n.children[at + 1 + more :]
    inside = format_body(cx, lines, end.start, blanks)
    return cx.with_spaces(row(head, inside, SPREAD, cx.token(end.start)), *rest)


@rule("fn_def")
def _fn_def(cx: Formatter, n: Node) -> Part:
    """Lay out a function. A decorator with options gets its own line if the first is too wide."""
    decorators, *header, body = n.children
    if not decorators.children:
        return cx.join_with_spacing([*header, body], f"{_HEADER_SPACING}_")
    *others, last = decorators.children
    above = [part for decorator in others for part in _decorator(cx, decorator)]
    head, gap = _decorator(cx, last)
    signature, rest = cx.join_with_spacing(header, _HEADER_SPACING), cx.part(body)
    if gap is HARD or not _has_options(last):
        return row(*above, head, gap, row(signature, " ", rest))
    if is_hard(rest):
        return row(*above, Group(row(head, Line(" "), signature), reserve=len(" do")), " ", rest)
    return row(*above, Group(row(head, Line(" "), row(signature, " ", rest))))


def _has_options(decorator: Node) -> bool:
    arguments = decorator.children[2].children
    return bool(arguments) and arguments[0].expr.name == "decorator_options"


def _decorator(cx: Formatter, n: Node) -> tuple[Part, Part]:
    """Return a decorator, and the space or line break after it."""
    is_commented = n.end in cx.comments.above
    gap = cx.text[cx.ends[n.end - 1] : cx.starts[n.end]]
    keeps_line = "\n" in gap and cx.word(n.start + 1) in _ON_ANY_LINE
    part = cx.part(n)
    return part, HARD if is_commented or keeps_line or ends_in_comment(part) else " "


def _decorators(cx: Formatter, decorators: Node) -> list[Part]:
    return [part for decorator in decorators.children for part in _decorator(cx, decorator)]


def _decorated_definition(
    cx: Formatter, n: Node, spacing: str, blanks: Blanks = as_written
) -> Part:
    """Lay out a definition whose first child is its decorators, like `_definition`."""
    return row(*_decorators(cx, n.children[0]), _definition(cx, n, spacing, blanks, start=1))


@rule("member", "variant")
def _member(cx: Formatter, n: Node) -> Part:
    decorators, *rest = n.children
    spacing = "_" if n.expr.name == "member" else "."
    return row(*_decorators(cx, decorators), cx.join_with_spacing(rest, spacing))


@rule("params", "signature_params", "decorator_options", "decorator_names")
def _params(cx: Formatter, n: Node) -> Part:
    return format_list(cx, n, shape=ARGUMENTS)


@rule("deriving")
def _deriving(cx: Formatter, n: Node) -> Part:
    return row(cx.part(n.children[0]), format_list(cx, n, 1))


@rule("name_block")
def _name_block(cx: Formatter, n: Node) -> Part:
    return format_list(cx, n, shape=LINES)


@rule("python_code")
def _python_code(cx: Formatter, n: Node) -> Part:
    *parts, comma, closing = n.children
    if comma.start < comma.end:
        cx.comments.drop(comma.start, closing.start)
    return cx.join_with_spacing([*parts, closing], ".")


@rule("python_fn", "python_type")
def _python_fn(cx: Formatter, n: Node) -> Part:
    """Lay out a `@python` declaration, and break after each decorator if it is too wide."""
    others, code, *function = n.children
    decorators = [*others.children, code]
    head = [part for decorator in decorators for part in (cx.part(decorator), Line(" "))]
    spacing = "___.._."[: len(function)]
    return Group(row(*head, cx.join_with_spacing(function, spacing)))


@rule("struct_def", "sum_def")
def _struct_def(cx: Formatter, n: Node) -> Part:
    return _decorated_definition(cx, n, "___._", never)


@rule("interface")
def _interface(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "___._", partial(_member_blanks, cx))


@rule("impl")
def _impl(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "__.__.__", partial(_member_blanks, cx))


@rule("actor")
def _actor(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "__..__", partial(_actor_blanks, cx))


def _actor_blanks(
    cx: Formatter, before: tuple[Node, bool], after: tuple[Node, bool], blank: bool
) -> bool:
    """Preserve empty lines between an actor's statements, and treat `terminate` as a member."""
    if "terminate" in (before[0].expr.name, after[0].expr.name):
        return _member_blanks(cx, before, after, blank)
    return blank


@rule("service")
def _service(cx: Formatter, n: Node) -> Part:
    return _decorated_definition(cx, n, "__.__", partial(_member_blanks, cx))


@rule("handler", "watch")
def _handler(cx: Formatter, n: Node) -> Part:
    return _decorated_definition(cx, n, "__.___")


@rule("service_terminate")
def _service_terminate(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "___")


@rule("messages")
def _messages(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "____", never, more=1)


@rule("supervisor")
def _supervisor(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "___..__", partial(_member_blanks, cx))


@rule("child")
def _child(cx: Formatter, n: Node) -> Part:
    return _definition(cx, n, "___", never)


@rule("module")
def _module(cx: Formatter, n: Node) -> Part:
    *head, block = n.children
    return row(
        cx.join_with_spacing(head, "___"),
        " ",
        format_do_block(cx, block, partial(_member_blanks, cx)),
    )


@rule("test_block")
def _test_block(cx: Formatter, n: Node) -> Part:
    """Lay out `test("label") do … end` or `describe "label" do … end`."""
    word, label, block = n.children
    blanks = partial(_member_blanks, cx) if cx.word(word.start) == "describe" else as_written
    gap = "" if cx.word(label.start) == "(" else " "
    return row(cx.part(word), gap, cx.part(label), " ", format_do_block(cx, block, blanks))


# ------------------------------------------------------------ files


def format_file(cx: Formatter, nodes: Sequence[Node]) -> Part:
    """Lay out a whole file, whose items are `nodes`.

    Source between `# fmt: off` and `# fmt: on` is copied verbatim, as is an item that is followed
    by `# fmt: skip`.
    """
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
                blank = comment.blank or not (commented or _may_be_adjacent(cx, before, n))
                parts.append(BLANK if blank else HARD)
            parts.append(Comment(comment.text, COMMENT, begins=COMMENT))
            commented = True
        if n is None or off is not None:
            continue
        skipped = _skipped_source(cx, n)
        part = cx.part(n) if skipped is None else skipped
        if parts:
            blank = index in cx.comments.blank
            if not commented:
                blank = _needs_empty_line(cx, before, n, blank)
            parts.append(BLANK if blank else HARD)
        parts.append(part)
        before, commented = n, False
    if off is not None:
        parts += [BLANK] if parts else []
        parts.append(Raw(cx.text[off:].rstrip()))
    return row(*parts)


def _skipped_source(cx: Formatter, n: Node) -> Part | None:
    """Return an item's original source if `# fmt: skip` follows it, otherwise None."""
    for comment in cx.comments.trailing.get(n.end - 1, ()):
        if comment.text == SKIP:
            return Raw(cx.text[cx.starts[n.start] : comment.end])
    return None


def _may_be_adjacent(cx: Formatter, before: Node | None, after: Node | None) -> bool:
    """Return whether two top-level items may be adjacent without an empty line."""
    if before is None or after is None:
        return False
    names = {before.expr.name, after.expr.name}
    return names <= _IMPORTS or names <= _FOREIGN or _is_next_clause(cx, before, after)


def _needs_empty_line(cx: Formatter, before: Node | None, after: Node, blank: bool) -> bool:
    """Return whether an empty line separates two adjacent top-level items.

    Imports are never separated. Clauses of one function, and `@python` declarations, are separated
    only if they were in the source. All other items are always separated.
    """
    if not _may_be_adjacent(cx, before, after):
        return True
    return blank and after.expr.name not in _IMPORTS
