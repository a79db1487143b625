"""Documents of definitions, and of a whole file."""

from __future__ import annotations

from collections.abc import Sequence

from parsimonious.nodes import Node

from meshc.tools.formatter.blocks import Blanks, BlockRules, as_written, never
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
from meshc.tools.formatter.lists import ARGUMENTS, LINES
from meshc.tools.formatter.rules import Rules

OFF, ON, SKIP = "# fmt: off", "# fmt: on", "# fmt: skip"
_IMPORTS = frozenset(("import", "from_import"))
_FOREIGN = frozenset(("python_fn", "python_type"))
_ONE_LINERS = frozenset(("field", "signature", "associated", "associated_type"))


class ItemRules(BlockRules):
    """Statements and definitions; the complete set of rules."""

    # ------------------------------------------------------------ empty lines

    def is_next_clause(self, before: Node, after: Node) -> bool:
        """Whether two functions are clauses of one."""
        if not before.expr.name == after.expr.name == "fn_def":
            return False
        return self.word(before.children[3].start) == self.word(after.children[3].start)

    def members(self, before: tuple[Node, bool], after: tuple[Node, bool], blank: bool) -> bool:
        """Between members of definitions: an empty line between those of several lines."""
        (first, long), (second, also_long) = before, after
        if long and also_long:
            return blank or not self.is_next_clause(first, second)
        bare = first.expr.name in _ONE_LINERS and second.expr.name in _ONE_LINERS
        return blank and (long or also_long or not bare)

    # ------------------------------------------------------------ definitions

    def definition(
        self, n: Node, spacing: str, blanks: Blanks = as_written, *, more: int = 0
    ) -> Part:
        """A head with `spacing`, members in lines, `end`, and what may follow that. There are
        `more` parts with members than one."""
        at = len(spacing)
        head = self.spaced(n.children[:at], spacing)
        lines = [line for part in n.children[at : at + 1 + more] for line in part.children]
        end, *rest = n.children[at + 1 + more :]
        inside = self.body(lines, end.start, blanks)
        return self.with_blanks(row(head, inside, SPREAD, self.token(end.start)), *rest)

    def on_params(self, n: Node) -> Part:
        return self.listed(n, shape=ARGUMENTS)

    on_signature_params = on_params

    def on_type_params(self, n: Node) -> Part:
        return self.listed(n)

    on_variant_fields = on_for_names = on_setup_nothing = on_type_params

    def on_deriving(self, n: Node) -> Part:
        return row(self.part(n.children[0]), self.listed(n, 1))

    def on_name_block(self, n: Node) -> Part:
        opening, names, closing = n.children
        return self.bracketed(opening, self.elements(names), closing, LINES)

    def on_python_code(self, n: Node) -> Part:
        *parts, comma, closing = n.children
        if comma.start < comma.end:
            self.comments.drop(comma.start, closing.start)
        return self.spaced([*parts, closing], ".")

    def on_python_fn(self, n: Node) -> Part:
        """On one line if it fits, else the function begins the next one."""
        code, *function = n.children
        spacing = "___.._."[: len(function)]
        return Group(row(self.part(code), Line(" "), self.spaced(function, spacing)))

    on_python_type = on_python_fn

    def on_struct_def(self, n: Node) -> Part:
        return self.definition(n, "___._", never)

    on_sum_def = on_struct_def

    def on_interface(self, n: Node) -> Part:
        return self.definition(n, "___._", self.members)

    def on_impl(self, n: Node) -> Part:
        return self.definition(n, "__.__.__", self.members)

    def on_actor(self, n: Node) -> Part:
        return self.definition(n, "__._", self.actor_lines)

    def actor_lines(self, before: tuple[Node, bool], after: tuple[Node, bool], blank: bool) -> bool:
        """The statements of an actor are those of a function; `terminate` is a member."""
        if "terminate" in (before[0].expr.name, after[0].expr.name):
            return self.members(before, after, blank)
        return blank

    def on_service(self, n: Node) -> Part:
        return self.definition(n, "___", self.members)

    def on_handler(self, n: Node) -> Part:
        return self.definition(n, "__.___")

    def on_messages(self, n: Node) -> Part:
        return self.definition(n, "___", never, more=1)

    def on_supervisor(self, n: Node) -> Part:
        return self.definition(n, "____", self.members)

    def on_child(self, n: Node) -> Part:
        return self.definition(n, "___", never)

    def on_module(self, n: Node) -> Part:
        *head, block = n.children
        return row(self.spaced(head, "___"), " ", self.do_block(block, self.members))

    def on_test_block(self, n: Node) -> Part:
        """`test("label") do`, `describe "label" do`"""
        word, label, block = n.children
        blanks = self.members if self.word(word.start) == "describe" else as_written
        gap = "" if self.word(label.start) == "(" else " "
        return row(self.part(word), gap, self.part(label), " ", self.do_block(block, blanks))

    # ------------------------------------------------------------ files

    def file(self, nodes: Sequence[Node]) -> Part:
        """A whole file, whose items are `nodes`. What stands between the comments `# fmt: off` and
        `# fmt: on`, and an item before `# fmt: skip`, is copied."""
        parts: list[Part] = []
        off: int | None = None
        before: Node | None = None
        commented = False
        for n in [*nodes, None]:
            index = n.start if n is not None else self.comments.last
            for comment in self.comments.above.pop(index, ()):
                if off is not None:
                    if comment.text == ON:
                        parts += [BLANK] if parts else []
                        parts.append(Raw(self.text[off : comment.end]))
                        off, before, commented = None, None, False
                    continue
                if comment.text == OFF:
                    off = comment.start
                    continue
                if parts:
                    blank = comment.blank or not (commented or self.belong(before, n))
                    parts.append(BLANK if blank else HARD)
                parts.append(Comment(comment.text, COMMENT, begins=COMMENT))
                commented = True
            if n is None or off is not None:
                continue
            skipped = self.skipped(n)
            part = self.part(n) if skipped is None else skipped
            if parts:
                blank = index in self.comments.blank
                if not commented:
                    blank = self.apart(before, n, blank)
                parts.append(BLANK if blank else HARD)
            parts.append(part)
            before, commented = n, False
        if off is not None:
            parts += [BLANK] if parts else []
            parts.append(Raw(self.text[off:].rstrip()))
        return row(*parts)

    def skipped(self, n: Node) -> Part | None:
        """An item as it is written, if the comment behind it wants that."""
        for comment in self.comments.behind.get(n.end - 1, ()):
            if comment.text == SKIP:
                return Raw(self.text[self.starts[n.start] : comment.end])
        return None

    def belong(self, before: Node | None, after: Node | None) -> bool:
        """Whether two items of a file need no empty line between them."""
        if before is None or after is None:
            return False
        names = {before.expr.name, after.expr.name}
        return names <= _IMPORTS or names <= _FOREIGN or self.is_next_clause(before, after)

    def apart(self, before: Node | None, after: Node, blank: bool) -> bool:
        """Whether there is an empty line between two neighbouring items of a file: always, but
        never between imports, and between clauses of a function, or declarations of Python code,
        only if there was one."""
        if not self.belong(before, after):
            return True
        return blank and after.expr.name not in _IMPORTS


def _methods() -> None:
    for class_ in reversed(ItemRules.__mro__):
        for name, method in vars(class_).items():
            if name.startswith("on_"):
                Rules.by_name[name.removeprefix("on_")] = method


_methods()
